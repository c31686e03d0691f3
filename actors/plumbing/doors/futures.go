package doors

import (
	"errors"
	"math"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// A FutureReport is a request that the door answers itself.
type FutureReport struct{ Answered, Late uint32 }

const futureReportName = "active.futures"

// Carried implements process.Carried.
func (r FutureReport) Carried() (as string, body any) {
	return futureReportName, wrapperspb.UInt64(uint64(r.Answered)<<32 | uint64(r.Late))
}

func init() {
	process.CarryAs(futureReportName, func(body any) any {
		both, _ := body.(*wrapperspb.UInt64Value)
		return FutureReport{Answered: uint32(both.GetValue() >> 32), Late: uint32(both.GetValue() & math.MaxUint32)}
	})
}

var errFutureLate = errors.New("the actor has not answered a RequestFuture within its timeout, or has sent it to the dead letters")

// addTo counts the outcomes in a tally, which may be nil.
func (r FutureReport) addTo(tally *outcome.Tally) {
	if tally != nil {
		tally.AddMany(int(r.Answered), outcome.Answered, "", nil)
		tally.AddMany(int(r.Late), outcome.Unanswered, "", errFutureLate)
	}
}
