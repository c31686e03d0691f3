package app_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled actor looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{}

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }
func (journaled) Receive(actor.Context)        {}

func TestAPersistentActorDoesNotStartUnderItsGroupsName(t *testing.T) {
	book := actor.PropsFromProducer(func() actor.Actor { return journaled{} })
	named := supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: book}}})
	unnamed := actor.PropsFromFunc(func(c actor.Context) { // no journal can depend on that name
		if _, starts := c.Message().(*actor.Started); starts {
			c.Spawn(book)
		}
	})
	const refusal = "its journal goes by its name"
	for tree, second := range map[*actor.Props]string{book: refusal, named: refusal, unnamed: "<nil>"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			held := lease.New(func() time.Duration { return 0 }, time.Hour)
			term := held.Extend(time.Now(), time.Now().Add(time.Hour))
			for _, c := range []struct{ instance, want string }{{"east/till", "<nil>"}, {"west/till", second}} {
				ctx, leave := app.Enter(app.Entry{Instance: c.instance, Role: app.Active, Epoch: 1, Lease: held, Term: term, System: system})
				defer leave()
				if err := app.Props("till", tree)().Start(ctx, app.Start{Role: app.Active, Epoch: 1}); !strings.Contains(fmt.Sprint(err), c.want) {
					t.Errorf("%s: %v, want %s", c.instance, err, c.want)
				}
			}
		})
	}
}
