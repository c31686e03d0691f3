package platform_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/program"
)

func TestLeaderBehaviours(t *testing.T) {
	long.Test(t)
	ways := []way{
		{name: "replicated", recommended: true, inapplicable: notForReplicated, declare: replicatedRelease},
		{name: "callbacks", inapplicable: notForCallbacks, declare: callbacksRelease},
		{name: "child", inapplicable: notForCallbacks, declare: childRelease},
		{name: "opened", inapplicable: notForOpened, declare: openedRelease},
	}
	for i := range ways {
		ways[i].onServers, ways[i].mend = true, restartFailedReplicas
	}
	playColumn(t, ways...)
}

func notForReplicated(r row, _ moment) string {
	return map[row]string{
		neverReplies: "the function replies by returning, and a caller that it leaves waiting may rightly wait for ever",
		cannotStart:  "no code of the user's runs at the start",
		cannotStop:   "no code of the user's runs at the stop",
	}[r]
}

func notForCallbacks(r row, _ moment) string {
	return map[row]string{
		changesType: "callbacks store bytes",
		slow:        "a callback must not block; the way replicated plays late answers",
	}[r]
}

func notForOpened(r row, m moment) string {
	if r == cannotStart {
		return "the program gets that error itself"
	}
	return notForCallbacks(r, m)
}

// restartFailedReplicas follows the advice of group-stuck and group-failing.
func restartFailedReplicas(c *cell) {
	for _, p := range c.Running() {
		if part := p.Groups.Parts()[group]; part.Stuck != nil || part.Err != nil {
			c.stop(p.Name)
			c.start(p.Name, former)
		}
	}
}

// onLeaderWrite is onWrite for code that must not block.
func (c *code) onLeaderWrite(id string) error {
	switch {
	case c.does(busy), c.does(slow):
		return nil
	case c.does(providerDown):
		return errProviderDown
	}
	return c.onWrite(id)
}

type ledgerRequest struct {
	ID     string
	Late   bool   // a timer answers
	Answer uint64 // in that timer's request
}

func replicatedRelease(c *code) release {
	if c.does(changesType) {
		return replicatedLedger[int8](c)
	}
	return replicatedLedger[int](c)
}

// replicatedLedger changes its state before it misbehaves, so that replicas agree whenever they apply an entry.
func replicatedLedger[Count int | int8](c *code) release {
	kind := replicated.OfEntries(group, func(e *replicated.Entry[ledgerRequest, bool], ledger *map[string]Count, r ledgerRequest) (bool, error) {
		if r.ID == "" {
			return e.Answer(r.Answer, true, nil), nil
		}
		(*ledger)[r.ID]++
		if r.Late {
			e.Wait(ledgerRequest{})
			e.After(strconv.FormatUint(e.Index, 10), slowCall, ledgerRequest{Answer: e.Index})
		}
		return true, c.onLeaderWrite(r.ID)
	})
	return release{
		program: program.Program{Leaders: program.Leaders{kind}},
		write: func(ctx context.Context, from platform.Process, id string) error {
			_, err := kind.Call(ctx, from.System, ledgerRequest{ID: id, Late: c.does(slow)})
			return err
		},
		read: func(ctx context.Context, from platform.Process) (map[string]int, error) {
			counts := map[string]int{}
			return counts, kind.Read(ctx, from.System, copyTo[Count](counts))
		},
	}
}

func copyTo[Count int | int8](counts map[string]int) func(*map[string]Count) {
	return func(ledger *map[string]Count) {
		for id, count := range *ledger {
			counts[id] = int(count)
		}
	}
}

// A ledgerBehaviour misbehaves as the leader.
type ledgerBehaviour struct {
	genleader.Defaults
	code   *code
	ledger map[string]int
	muted  []genleader.From // the callers that got no reply
	hasRun bool             // false for the instance that Kind.Check makes
}

func newLedgerBehaviour(c *code) genleader.Behaviour {
	return &ledgerBehaviour{code: c, ledger: map[string]int{}}
}

func (b *ledgerBehaviour) HandleLeaderCall(_ *genleader.Election, from genleader.From, id []byte) genleader.Answer {
	switch err := b.code.onLeaderWrite(string(id)); {
	case errors.Is(err, errNoReply):
		b.muted = append(b.muted, from)
		return genleader.NoReply()
	case err != nil:
		return genleader.Reply([]byte(err.Error()))
	}
	return genleader.Broadcast(id)
}

func (b *ledgerBehaviour) FromLeader(_ *genleader.Election, id []byte) []byte {
	b.ledger[string(id)]++
	b.hasRun = true
	return nil
}

func (b *ledgerBehaviour) HandleCall(*genleader.Election, any) (any, error) {
	return maps.Clone(b.ledger), nil
}

func (b *ledgerBehaviour) Snapshot() (genleader.Image, error) {
	data, err := json.Marshal(b.ledger)
	return bytes.NewReader(data), err
}

func (b *ledgerBehaviour) Restore(r io.Reader) (func(), error) {
	var ledger map[string]int
	err := json.NewDecoder(r).Decode(&ledger)
	return func() { b.ledger = ledger }, errors.Join(err, b.code.onStart())
}

func (b *ledgerBehaviour) Terminate(error) {
	if b.hasRun {
		b.code.onStop()
	}
}

func callbacksRelease(c *code) release {
	kind := genleader.Of(group, func() genleader.Behaviour { return newLedgerBehaviour(c) })
	return groupRelease(program.Leaders{kind}, func(ctx context.Context, from platform.Process) (*genleader.Group, error) {
		return kind.Group(ctx, from.System)
	})
}

// otherLeaders is for a program that does not declare the ledger, since a program needs some group.
var otherLeaders = program.Leaders{genleader.Of("other", func() genleader.Behaviour { return genleader.Stateless{} })}

// childRelease has a supervisor of its own keep the group open.
func childRelease(c *code) release {
	r := callbacksRelease(c)
	tree := supervisor.Props(supervisor.Spec{Children: []supervisor.Child{r.program.Leaders[0].Declared().Child()}})
	r.program.Leaders, r.run = otherLeaders, func(p platform.Process) { p.System.Root.Spawn(tree) }
	return r
}

var errNotOpen = errors.New("the program has not opened the group")

// nodeGroup is Node.Group.
func nodeGroup(p platform.Process) func(string, genleader.Config) (*genleader.Group, error) {
	return func(name string, cfg genleader.Config) (*genleader.Group, error) {
		return p.Groups.Open(name, cfg, func(*genleader.Group) {})
	}
}

func openedRelease(c *code) release {
	var opened atomic.Pointer[genleader.Group]
	r := groupRelease(otherLeaders, func(context.Context, platform.Process) (*genleader.Group, error) {
		if g := opened.Load(); g != nil {
			return g, nil
		}
		return nil, errNotOpen
	})
	r.run = func(p platform.Process) {
		g, _ := nodeGroup(p)(group, genleader.Config{Behaviour: newLedgerBehaviour(c)}) // after an error, all calls fail
		opened.Store(g)
	}
	return r
}

func groupRelease(declared program.Leaders, find func(context.Context, platform.Process) (*genleader.Group, error)) release {
	write := func(ctx context.Context, from platform.Process, id string) error {
		g, err := find(ctx, from)
		if err != nil {
			return err
		}
		refusal, err := g.LeaderCall(ctx, []byte(id))
		if len(refusal) > 0 {
			return errors.New(string(refusal))
		}
		return err
	}
	read := func(ctx context.Context, from platform.Process) (map[string]int, error) {
		g, err := find(ctx, from)
		if err == nil {
			err = g.CatchUp(ctx)
		}
		if err != nil {
			return nil, err
		}
		reply, err := g.Call(ctx, nil)
		ledger, _ := reply.(map[string]int)
		return ledger, err
	}
	return release{program: program.Program{Leaders: declared}, write: write, read: read}
}

// An emptyQueue has no job for its callers.
type emptyQueue struct {
	genleader.Stateless
	answer  genleader.Answer
	waiting []genleader.From
}

func (q *emptyQueue) HandleLeaderCall(_ *genleader.Election, from genleader.From, _ []byte) genleader.Answer {
	q.waiting = append(q.waiting, from)
	return q.answer
}

func TestCallersThatWaitInVainRaiseNoAlarmAndHoldNoRelease(t *testing.T) {
	long.Test(t)
	queue := genleader.Of(group+"-queue", func() genleader.Behaviour { return &emptyQueue{answer: genleader.Wait()} })
	lock := replicated.OfEntries(group+"-lock", func(e *replicated.Entry[bool, bool], _ *int, hasGivenUp bool) (bool, error) {
		if !hasGivenUp {
			e.Wait(true)
		}
		return false, nil
	})
	waiting := way{declare: func(*code) release {
		return release{
			program: program.Program{Leaders: program.Leaders{queue, lock}},
			write: func(ctx context.Context, from platform.Process, _ string) error {
				half, cancel := context.WithTimeout(ctx, callTime/2)
				defer cancel()
				_, _ = queue.Call(half, from.System, nil)
				_, _ = lock.Call(ctx, from.System, false)
				return errRejected
			},
			read: func(context.Context, platform.Process) (map[string]int, error) { return nil, nil },
		}
	}}
	playCell(t, waiting, ownScene, rollout, func(c *cell) {
		c.pass(20 * time.Second)
		c.want(len(c.alarms()) == 0, "waiting callers have raised an alarm")
		stalled := c.rollOut(next, rolloutOrder[:4])
		c.want(stalled == nil, "the release is held back: %v", stalled)
	})
}

func TestAQueueWithoutWaitHasOnlyANoticeAndIsNotHeldBack(t *testing.T) {
	long.Test(t)
	for name, inNext := range map[string]genleader.Answer{"unchanged": genleader.NoReply(), "corrected": genleader.Wait()} {
		waiting := way{declare: func(c *code) release {
			answer := genleader.NoReply()
			if c.revision == next {
				answer = inNext
			}
			queue := genleader.Of(group, func() genleader.Behaviour { return &emptyQueue{answer: answer} })
			return release{
				program: program.Program{Leaders: program.Leaders{queue}},
				write: func(ctx context.Context, from platform.Process, _ string) error {
					if c.cell.isActing.Load() {
						_, _ = queue.Call(ctx, from.System, nil)
					}
					return errRejected
				},
				read: func(context.Context, platform.Process) (map[string]int, error) { return nil, nil },
			}
		}}
		t.Run(name, func(t *testing.T) {
			playCell(t, waiting, ownScene, rollout, func(c *cell) {
				c.isActing.Store(true)
				c.pass(40 * time.Second)
				c.want(len(c.alarms()) == 0 && hasNoticeOfNoReply(c.Running()[0]), "want only a notice, got %v", c.alarms())
				stalled := c.rollOut(next, slices.Concat(workers[:1], servers, workers[1:]))
				c.want(stalled == nil, "the release is held back: %v", stalled)
			})
		})
	}
}

// A forgetfulLeader answers only every so many calls, or with zero none. It refuses the others.
type forgetfulLeader struct {
	genleader.Stateless
	every int
}

func (l *forgetfulLeader) HandleLeaderCall(e *genleader.Election, from genleader.From, request []byte) genleader.Answer {
	if l.every > 0 && request[0]%byte(l.every) == 0 {
		return genleader.Reply(nil)
	}
	return l.Stateless.HandleLeaderCall(e, from, request)
}

func TestALeaderThatIsWorseThanAFailingOneStalls(t *testing.T) {
	long.Test(t)
	worsening := way{declare: func(c *code) release {
		kind := genleader.Of(group, func() genleader.Behaviour { return &forgetfulLeader{every: map[revision]int{former: 3}[c.revision]} })
		var calls atomic.Uint32
		return release{
			program: program.Program{Leaders: program.Leaders{kind}},
			write: func(ctx context.Context, from platform.Process, _ string) error {
				if c.cell.isActing.Load() {
					_, _ = kind.Call(ctx, from.System, []byte{byte(calls.Add(1))})
				}
				return errRejected
			},
			read: func(context.Context, platform.Process) (map[string]int, error) { return nil, nil },
		}
	}}
	playCell(t, worsening, ownScene, rollout, func(c *cell) {
		c.isActing.Store(true)
		c.pass(40 * time.Second)
		stalled := c.rollOut(next, rolloutOrder[:1])
		c.want(stalled != nil, "the first server has passed")
		c.stop(rolloutOrder[0])
		c.start(rolloutOrder[0], former)
	})
}
