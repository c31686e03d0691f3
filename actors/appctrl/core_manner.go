package appctrl

import (
	"time"

	"github.com/gendac/gendac/actors/app"
)

// A manner says how much patience the end of a role gets.
type manner uint8

const (
	abruptly    manner = iota // after a failure, or without the lease
	afterCheck                // an application without actors has failed its check; a tree bounds such a stop itself
	inGoodOrder               // the instance is healthy
	draining                  // the instance is healthy, and its activation ends for good: the work under way comes first
)

// mannerOf returns the manner of a stop that begins in a state.
func mannerOf(s *state, by exit, isPlanned, isUnwell bool) manner {
	serves := s.Phase == Running && s.Role == app.Active && !s.Calling // only the end of its Context may end a callback
	switch {
	case isUnwell:
		return afterCheck
	case !isPlanned:
		return abruptly
	case serves && s.Epoch <= s.Spent && by == byStop:
		return draining
	}
	return inGoodOrder
}

// timeout bounds the whole stop.
func (m manner) timeout(l *Limits) time.Duration {
	if m == afterCheck && l.Patient {
		return unwellStopTimeout
	}
	return l.StopTimeout
}
