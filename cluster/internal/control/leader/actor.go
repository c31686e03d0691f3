package leader

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/gdict"
)

// writeTimeout bounds one write, unless the lease is longer. Its outcome is in the dictionary, so an unknown one does no harm.
const writeTimeout = 2 * time.Second

// A Config describes the actor that plans while its member leads.
type Config struct {
	Own     *store.Specification  // for a dictionary that has none
	Dict    *gdict.Dict           // for writes
	Records *store.Cache          // of Dict
	View    func() genleader.View // tests hold the actor up in it
	// Withhold has the group give these members no leases, for as long as this member leads in that term; nil: it cannot.
	Withhold func(term uint64, members []genleader.Member)
	// ProvenEnd is genleader.Group.ProvenEnd; nil: the proofs in members' records are not used.
	ProvenEnd func(genleader.Member)
	// FenceReadsGroup says whether a command depends on its group. Groups share the runs of any other; nil: of all.
	FenceReadsGroup func(command []string) bool
	// Fence runs a group's command against a lost member, and returns once nothing of it can act for the group. It has to end with ctx.
	Fence     func(ctx context.Context, f planner.Fence, command []string) error
	Placement map[string]placement.Func // that groups may name
	Started   func(self *actor.PID)     // called first
	Observe   func(Turn)                // called in the actor's turn while it leads; must not block; nil ignores
	Logger    *slog.Logger
	Recheck   bool // see planner.Planner.Recheck
}

// Look makes the actor look at the group's view. Send it when the view has changed.
type Look struct{}

// Props spawns the actor. It takes Look.
func (cfg Config) Props() *actor.Props {
	return process.Props(func(ctx actor.Context) process.Machine[*leader, event, effect] {
		h := &shell{Config: cfg, self: ctx.Self(), system: ctx.ActorSystem(), cancel: func() {}, fences: map[uint64]context.CancelFunc{}}
		h.feed = cfg.Records.Feed(store.Everything, func() { h.system.Root.Send(h.self, Look{}) })
		cfg.Started(ctx.Self())
		state := newLeader(cfg.Own)
		state.rechecks = cfg.Recheck
		state.places, h.state = ranking.Bounded(cfg.Placement), state
		return process.Machine[*leader, event, effect]{
			State: state, Step: observed(cfg.Observe), Lift: h.lift, Perform: h.perform, Terminate: h.terminate,
			Status: func() any {
				return fmt.Sprintf("leads in term %d, %d orders wait to be written", state.term, len(state.queue.of))
			},
		}
	})
}

type shell struct {
	Config
	self   *actor.PID
	system *actor.ActorSystem
	feed   *store.Feed
	state  *leader
	cancel func() // the timer

	fences map[uint64]context.CancelFunc // of the commands under way, by run
}

func (h *shell) lift(ctx actor.Context) (event, bool) {
	switch msg := ctx.Message().(type) {
	case *actor.Started, Look:
		return h.look(nil), true
	case fenced:
		h.endFence(msg.run)
		return h.look(msg), true
	case written, woken:
		return h.look(msg), true
	case *process.Request:
		if _, is := msg.Body.(countAlarms); is {
			process.Respond(msg.From, h.state.countAlarms(), nil)
		}
		return event{}, false
	default:
		return event{}, false
	}
}

// look reads the time first, then the group's view, and then the dictionary: see lookAt. A leader's records are at least as new as
// the view.
func (h *shell) look(what any) event {
	now := time.Now()
	view := h.View()
	if view.Phase == genleader.Leading {
		h.Records.CatchUp()
	}
	ev := lookAt(now, view, h.feed.Take())
	ev.what, ev.listedAfter = what, h.View().Members
	ev.facts.ClockOffset = clustertime.Of(h.system).At(now).Sub(now)
	return ev
}

func (h *shell) perform(ctx actor.Context, e effect) {
	switch e := e.(type) {
	case write:
		go h.write(e)
	case wake:
		h.cancel()
		h.cancel = process.After(ctx, time.Until(e.at), woken{})
	case withhold:
		h.withhold(e)
	case provenEnd:
		if h.ProvenEnd != nil {
			h.ProvenEnd(genleader.Member(e.member))
		}
	case fence:
		wanted, cancel := context.WithCancel(context.Background())
		h.fences[e.run] = cancel
		go h.fence(wanted, e)
	case cancelFence:
		h.Logger.Warn("a fence command is cancelled", slog.String("reason", e.why))
		h.endFence(e.run)
	case complain:
		h.Logger.Warn("a write failed", slog.String("reason", e.what))
	case overlooked:
		h.Logger.Warn("the planner has overlooked a unit, which is a bug in gendac", slog.String("unit", e.units[0].String()), slog.Int("items", len(e.units)))
	case dropHandover:
		h.Logger.Warn("a handover is dropped: no successor runs with it", slog.String("unit", e.Unit.String()), slog.String("what", e.What), slog.String("reason", e.Why))
	case note:
		for _, s := range e.steps {
			h.Logger.Info("planned", slog.String("unit", s.Unit.String()), slog.String("what", s.What), slog.String("reason", s.Why))
		}
		if e.more > 0 {
			h.Logger.Info("planned more", slog.Int("items", e.more))
		}
	}
}

func (h *shell) withhold(e withhold) {
	var members []genleader.Member
	for _, member := range e.members {
		members = append(members, genleader.Member(member))
	}
	h.Logger.Warn("leases are withheld from members that do not say that they have stopped", slog.Any("members", members))
	if h.Withhold != nil {
		h.Withhold(e.term, members)
	}
}

// write runs in a goroutine of its own; its only result is the written event.
func (h *shell) write(w write) {
	within := writeTimeout
	if s := h.Records.Specification(); s != nil { // a write takes as many trips as a renewal
		within = max(within, s.Spec.Timing.Lease.Std())
	}
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	h.system.Root.Send(h.self, written{gen: w.gen, outcomes: store.Write(ctx, h.Dict.InTerm(w.term), w.records)})
}

// fence runs in a goroutine of its own; its only result is the fenced event. A leader that is cut off takes all others for lost. So a
// majority has to confirm first that this member still leads.
func (h *shell) fence(ctx context.Context, f fence) {
	ctx, cancel := context.WithDeadline(ctx, f.until)
	defer cancel()
	if f.pause > 0 {
		select {
		case <-time.After(f.pause):
		case <-ctx.Done():
			h.system.Root.Send(h.self, fenced{fence: f.Fence, run: f.run, why: ctx.Err().Error()})
			return
		}
	}
	_, err := h.Dict.InTerm(f.term).Erase(ctx, store.Nothing)
	if err == nil {
		h.Logger.Warn("fence", slog.String("group", f.Group), slog.String("member", f.Member.String()), slog.Any("command", f.command))
		err = h.Fence(ctx, f.Fence, f.command)
	}
	end := fenced{fence: f.Fence, run: f.run, forGroup: h.FenceReadsGroup != nil && h.FenceReadsGroup(f.command)}
	if err != nil {
		end.why = err.Error()
	}
	h.system.Root.Send(h.self, end)
}

func (h *shell) endFence(run uint64) {
	if cancel := h.fences[run]; cancel != nil {
		cancel()
		delete(h.fences, run)
	}
}

func (h *shell) terminate(error) {
	for run := range h.fences {
		h.endFence(run)
	}
	h.feed.Close()
}
