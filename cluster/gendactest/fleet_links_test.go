package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// thinLinks returns the links between thin members.
func thinLinks(c *Cluster) (links []string) {
	all := c.Members()
	for i, a := range all {
		for _, b := range all[:i] {
			if a.links != nil && b.links != nil && c.run.net.peer(a, b.Name()) != nil {
				links = append(links, a.Name()+"-"+b.Name())
			}
		}
	}
	return links
}

// A chatter makes numbered calls between members, with pauses in which their links end. No call may be handled twice, and none that has
// failed as unsent may be handled at all.
type chatter struct {
	mu      sync.Mutex
	handled map[int64]int
	unsent  []int64
	last    int64
	echoes  map[*Member]*actor.PID
}

func (c *chatter) begin() { *c = chatter{handled: map[int64]int{}, echoes: map[*Member]*actor.PID{}} }

func (c *chatter) call(ctx context.Context, from *Member) {
	all := slices.DeleteFunc((&Cluster{run: from.run}).Members(), func(m *Member) bool { return m.links == nil })
	if len(all) == 0 {
		return
	}
	c.mu.Lock()
	c.last++
	number, to := c.last, all[c.last/3%int64(len(all))]
	if c.echoes[to] == nil {
		c.echoes[to] = to.system.Root.Spawn(actor.PropsFromFunc(c.echo))
	}
	echo := actor.NewPID(to.system.Address(), c.echoes[to].GetId())
	c.mu.Unlock()
	_, err := process.Call[*wrapperspb.Int64Value](ctx, from.system, echo, wrapperspb.Int64(number))
	if _, is := errors.AsType[*process.UnsentError](err); is {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.unsent = append(c.unsent, number)
	}
}

func (c *chatter) echo(ctx actor.Context) {
	if request, is := ctx.Message().(*process.Request); is {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.handled[request.Body.(*wrapperspb.Int64Value).GetValue()]++
		process.Respond(request.From, request.Body, nil)
	}
}

func (c *chatter) holds(*Cluster) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for number, times := range c.handled {
		if isUnsent := slices.Contains(c.unsent, number); times > 1 || isUnsent {
			return fmt.Errorf("call %d was handled %d times; it has failed as unsent: %v", number, times, isUnsent)
		}
	}
	return nil
}

func (c *chatter) options() []Option {
	return []Option{Load(300*time.Millisecond, c.call), Invariant("calls", c.holds)}
}

func TestThinMembersAreLinkedOnlyWhileTheyUseEachOther(t *testing.T) {
	passes(t, thinShop, "", atRest(func(c *Cluster) error {
		if links := thinLinks(c); len(links) > 0 {
			return fmt.Errorf("before any use there are the links %q", links)
		}
		till, err := c.named("web1").Active("till")
		if err != nil {
			return err
		}
		for round := range 3 {
			if _, err := active.Call[*wrapperspb.BoolValue](context.Background(), till.AtOnce(), wrapperspb.String("sale")); err != nil {
				return fmt.Errorf("call %d: %w", round, err)
			}
			during := thinLinks(c)
			if actorstest.Sleep(3 * idleLink); len(during) != 1 || len(thinLinks(c)) > 0 {
				return fmt.Errorf("call %d has made the links %q, and left %q", round, during, thinLinks(c))
			}
		}
		return nil
	}))
}

// TestAFirstCallToALostMemberGoesToItsSuccessor has no link whose end could tell the caller of the loss.
func TestAFirstCallToALostMemberGoesToItsSuccessor(t *testing.T) {
	for how, within := range map[exit]time.Duration{provenDead: time.Second, poweredOff: time.Minute} {
		passes(t, thinShop, "", atRest(func(c *Cluster) error {
			till, err := c.named("web1").Active("till")
			if err != nil {
				return err
			}
			c.named(till.Activation().Member).die(how)
			ctx, cancel := context.WithTimeout(context.Background(), within)
			defer cancel()
			_, err = active.Call[*wrapperspb.BoolValue](ctx, till, wrapperspb.String("sale"))
			return err
		}))
	}
}

func TestACallThatWasSentToALostMachineEndsWithTheFailover(t *testing.T) {
	passes(t, thinShop, "", atRest(func(c *Cluster) error {
		till, err := c.named("web1").Active("till")
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if _, err := active.Call[*wrapperspb.BoolValue](ctx, till, wrapperspb.String("sale")); err != nil { // makes the link
			return err
		}
		defer scene{Cluster: c}.silence(till.Activation().Member)()
		began := time.Now()
		_, err = active.Call[*wrapperspb.BoolValue](ctx, till, wrapperspb.String("sale"))
		if took := time.Since(began); !errors.Is(err, active.ErrUncertain) || took > 4*time.Second { // start_after is 3.25 s
			return fmt.Errorf("after %v: %v", took, err)
		}
		_, err = active.Call[*wrapperspb.BoolValue](ctx, till, wrapperspb.String("sale"))
		return err
	}))
}
