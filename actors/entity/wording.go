package entity

import (
	"errors"
	"strings"

	"github.com/gendac/gendac/actors/active"
)

// A worded error matches its sentinels, and does not repeat their texts.
type worded struct {
	text      string
	sentinels []error
}

func (e *worded) Error() string   { return e.text }
func (e *worded) Unwrap() []error { return e.sentinels }

const outcomeIsUnknown = "the outcome is unknown: "

// unknownOutcome returns an error that matches active.ErrUncertain alone. That sentinel is genleader's, and its own text blames Raft
// whatever has failed. So the text is also removed from why, which may come from a member of any release.
func unknownOutcome(why string) error {
	why = strings.ReplaceAll(why, active.ErrUncertain.Error()+": ", "")
	why = strings.ReplaceAll(why, ": "+active.ErrUncertain.Error(), "")
	return &worded{outcomeIsUnknown + strings.TrimPrefix(why, outcomeIsUnknown), []error{active.ErrUncertain}}
}

// gaveUp returns the error of a call that makes no further attempt. It matches active.ErrNobody and cause, but no sentinel of the last
// attempt. Its text says that nobody is active at most once, and not of an attempt that an entity may have handled.
func gaveUp(last, cause error, mayBeHandled bool) error {
	text := last.Error() + ": " + cause.Error()
	if !mayBeHandled && !errors.Is(last, active.ErrNobody) {
		text = active.ErrNobody.Error() + ": " + text
	}
	return &worded{text, []error{active.ErrNobody, cause}}
}
