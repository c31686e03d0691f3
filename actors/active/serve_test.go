package active_test

import (
	"errors"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
)

// direct answers every call with its own name.
type direct string

func (d direct) HandleEncoded(from process.From, _ process.Encoded) bool {
	return process.Respond(from, wrapperspb.String(string(d)), nil)
}

func TestAHandlerServesOnlyWhileItsRoleIsHeld(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		expect := func(when, want string) {
			t.Helper()
			reply, err := target.CallEncoded(t.Context(), process.EncodedCall{})
			msg, _ := reply.Decode()
			got, _ := msg.(*wrapperspb.StringValue)
			if got.GetValue() != want || errors.Is(err, active.ErrNobody) != (want == "") {
				t.Errorf("%s: got %v, %v, want %q", when, got, err, want)
			}
		}
		expect("without an activation", "")
		stop := doors.Serve(c.system, "till/app", 1, direct("handler"))
		c.choose(&activation{epoch: 1})
		expect("before the door is open", "")
		a := c.activate(1, func(_ *activation, call *process.Request) {
			process.Respond(call.From, wrapperspb.String("mailbox"), nil)
		})
		expect("with the role", "handler")
		stop()
		expect("after stop", "mailbox")
		stop = doors.Serve(c.system, "till/app", 1, direct("another"))
		expect("served again", "another")
		a.Store(true)
		expect("after the lease", "")
		a.shut()
		stop()
		doors.Serve(c.system, "till/app", 1, direct("late"))()
		if _, left := c.system.ProcessRegistry.GetLocal(doors.ID("till/app", 1)); left {
			t.Error("a door is left")
		}
	})
}

func TestErrorsOfCallsCrossMembers(t *testing.T) {
	for _, sentinel := range []error{active.ErrNobody, active.ErrUncertain} {
		if got := process.UnmarshalError(process.MarshalError(errors.Join(errors.New("inner"), sentinel))); !errors.Is(got, sentinel) {
			t.Errorf("%v is lost", sentinel)
		}
	}
}
