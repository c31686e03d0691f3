package agent

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
)

// listControllers asks an agent for the controllers that live.
type listControllers struct{}

// Journal yields what the controllers of an agent's instances did lately, one instance after the other, by name: of all, or of
// those that are named. Each controller is asked when its turn comes. An error is about one of them, or about the agent.
func Journal(ctx context.Context, system *actor.ActorSystem, agent *actor.PID, instances ...model.Instance) iter.Seq2[appctrl.Entry, error] {
	return func(yield func(appctrl.Entry, error) bool) {
		controllers, err := process.Call[map[model.Instance]*actor.PID](ctx, system, agent, listControllers{})
		if err != nil {
			yield(appctrl.Entry{}, err)
			return
		}
		for _, instance := range slices.SortedFunc(maps.Keys(controllers), model.Instance.Compare) {
			if len(instances) > 0 && !slices.Contains(instances, instance) {
				continue
			}
			entries, err := appctrl.Journal(ctx, system, controllers[instance])
			if err != nil && !yield(appctrl.Entry{Instance: instance.String()}, err) {
				return
			}
			for _, e := range entries {
				if !yield(e, nil) {
					return
				}
			}
		}
	}
}
