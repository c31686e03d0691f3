package doors

import (
	"errors"
	"strings"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// A FailureReport tells a door of a call that has failed on the caller's side, because its request could not be sent or its reply could not
// be used. So the call counts as its caller has seen it. The instance does not get the report.
type FailureReport struct {
	Why         string
	WasAnswered bool // the door has counted the call as a success
}

const failureName, badReplyName = "active.failure", "active.bad-reply"

// Carried implements process.Carried.
func (r FailureReport) Carried() (as string, body any) {
	body = wrapperspb.String(strings.ToValidUTF8(r.Why, "?"))
	if r.WasAnswered {
		return badReplyName, body
	}
	return failureName, body
}

func init() {
	for _, name := range []string{failureName, badReplyName} {
		process.CarryAs(name, func(body any) any {
			why, _ := body.(*wrapperspb.StringValue)
			return FailureReport{Why: why.GetValue(), WasAnswered: name == badReplyName}
		})
	}
}

// addTo counts the failure in a tally, which may be nil.
func (r FailureReport) addTo(tally *outcome.Tally) {
	if tally == nil {
		return
	}
	if r.WasAnswered {
		tally.Retract()
	}
	tally.Add(outcome.Broken, "", errors.New(r.Why))
}
