package usergroups

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/gdict"
)

func TestAGroupWaitsForTheEndOfItsFormerActor(t *testing.T) {
	for formerLasts, starts := range map[time.Duration]bool{time.Second: true, 2 * startWithin: false} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			tree, err := supervisor.StartWait(t.Context(), system.Root, supervisor.Spec{}, "groups")
			if err != nil {
				t.Fatal(err)
			}
			defer system.Root.Stop(tree)
			idle := supervisor.Child{ID: "tills", Props: actor.PropsFromFunc(func(actor.Context) {}), Restart: supervisor.Temporary}
			former, formerErr := supervisor.StartChild(t.Context(), system, tree, idle)
			group, groupErr := genleader.New(system, genleader.Config{
				Self: genleader.Member{Name: "solo", Incarnation: 1}, Candidates: []string{"solo"}, Behaviour: gdict.New().Behaviour(),
				Send: func(string, []byte) error { return nil },
			})
			if err := errors.Join(formerErr, groupErr); err != nil {
				t.Fatal(err)
			}
			defer time.AfterFunc(formerLasts, func() { system.Root.Stop(former) }).Stop()

			s := &Set{cfg: Config{System: system}, tree: tree}
			err = s.supervise("tills", group)
			if err != nil {
				group.Abandon()
			}
			if (err == nil) != starts {
				t.Errorf("beside an actor that lasts %v: %v", formerLasts, err)
			}
		})
	}
}
