package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/model"
)

func askOf(p platform.Process, w model.Wish) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	w.By = operatorName
	_, err := p.Control().Ask(ctx, w)
	return err
}

// A request may be lost with the leader, but then its caller is told. A drain that was stored is carried out.
func TestADrainOutlivesItsLeaderOrItsCallerIsTold(t *testing.T) {
	for after := time.Millisecond; after <= 12*time.Millisecond; after += 2 * time.Millisecond {
		t.Run(fmt.Sprint(after), func(t *testing.T) {
			withRestarter(t, "a1: {}, b1: {}, c1: {}", func(r restarter) {
				active := func() string { return r.Running()[0].Status().Groups[0].Active }
				follower := slices.DeleteFunc(r.all(), func(name string) bool { return name == r.leader()[0] || name == active() })[0]
				if err := askOf(r.Running()[0], model.Wish{What: model.Move, Unit: model.Unit{Group: "db"}, Member: follower}); err != nil {
					t.Error(err)
				}
				time.Sleep(5 * time.Second)
				drained, leader := active(), r.leader()[0]
				if drained == leader {
					t.Error("the leader's loss alone would move the unit")
					return
				}
				via := r.Running()[slices.IndexFunc(r.Running(), func(p platform.Process) bool { return p.Name == drained })]
				answer := make(chan error, 1)
				go func() { answer <- askOf(via, model.Wish{What: model.Drain, Member: drained}) }()
				time.Sleep(after)
				r.restart(r.PowerOff, 20*time.Second, leader)
				err, isStored := <-answer, len(via.Control().Wishes()) == 2 // with the move
				if isStored && (active() == drained || active() == "") {
					t.Errorf("%s is drained, and the active is on %q", drained, active())
				}
				if !isStored && !errors.Is(err, admin.ErrUncertain) && !errors.Is(err, admin.ErrNoLeader) {
					t.Errorf("the drain is lost, and its caller got %v", err)
				}
			})
		})
	}
}
