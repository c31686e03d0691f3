package genleader

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/farerror"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	findWithin = time.Second            // for a member to say whether it leads
	findPause  = 50 * time.Millisecond  // between two searches for a leader
	doubtAfter = 200 * time.Millisecond // without an answer, before the other servers are asked whether one of them leads
)

// A route takes requests to the leader of a group on another member. It sends a request only to a member that has said that it leads, so a
// call without a leader fails with ErrNoLeader. It repeats a call or cast only if that was not done for certain.
type route struct {
	host      *Host
	group     string
	leader    atomic.Pointer[foundLeader]
	searching chan struct{} // holds a token during a search, which all callers share

	hasCallbacks atomic.Bool // the behaviour is not from package replicated, so it may return Wait
}

// A foundLeader is a member that has said that it leads.
type foundLeader struct {
	name     string
	doubting chan struct{} // holds a token while one of the waiting requests looks for a successor; guards isLost
	isLost   bool          // it is silent, and another member leads
}

func leaderNamed(name string) *foundLeader {
	return &foundLeader{name: name, doubting: make(chan struct{}, 1)}
}

func (h *Host) routeTo(group string) *route {
	r, _ := h.routes.LoadOrStore(group, &route{host: h, group: group, searching: make(chan struct{}, 1)})
	return r.(*route)
}

// send returns the leader's answer. The context must have a deadline.
func (r *route) send(ctx context.Context, verb wire.Relay_Verb, has uint64, requests ...[]byte) (*wire.Relayed, error) {
	return r.sendUnder(ctx, 0, verb, has, requests...)
}

// sendUnder is send for a call that is bound to a session.
func (r *route) sendUnder(ctx context.Context, session uint64, verb wire.Relay_Verb, has uint64, requests ...[]byte) (*wire.Relayed, error) {
	deadline, _ := ctx.Deadline()
	self := r.host.cfg.Self()
	for isRepeated := false; ; isRepeated = true {
		leader, err := r.awaitLeader(ctx)
		if err != nil {
			return nil, err
		}
		answer, err := r.ask(ctx, leader, &wire.Relay{
			Group: []byte(r.group), Verb: verb, Has: has, Requests: requests, Session: session,
			Caller: &wire.Identity{Name: self.Name, Incarnation: self.Incarnation}, Within: int64(time.Until(deadline)),
		})
		if answer.GetLeads() {
			return answer, farerror.Unpack(answer.GetFailure())
		}
		r.leader.CompareAndSwap(leader, nil)
		if _, isOverdue := errors.AsType[overdueError](err); isOverdue {
			return nil, withCause(err, endedBy(ctx, deadline))
		}
		if len(requests) > 0 && verb != wire.Relay_CONSULT && mayHaveArrived(err) {
			return nil, withCause(ErrUncertain, endedBy(ctx, deadline))
		}
		if isRepeated { // a search finds a leader that refuses again and again, such as one that is leaving
			sleep(ctx, findPause)
		}
	}
}

func (r *route) ask(ctx context.Context, leader *foundLeader, request *wire.Relay) (*wire.Relayed, error) {
	if request.GetVerb() == wire.Relay_CALL && r.hasCallbacks.Load() {
		return askWithOvertime(ctx, func(ctx context.Context) (*wire.Relayed, error) { return r.askUntilLost(ctx, leader, request) })
	}
	return r.askUntilLost(ctx, leader, request)
}

// askUntilLost waits for a leader's answer until that member is lost. Its link may last much longer than its leadership.
func (r *route) askUntilLost(ctx context.Context, leader *foundLeader, request *wire.Relay) (*wire.Relayed, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	doubt := time.AfterFunc(doubtAfter, func() {
		r.awaitLoss(ctx, leader)
		cancel()
	})
	defer doubt.Stop()
	return askHost[*wire.Relayed](ctx, r.host, leader.name, request)
}

// awaitLoss returns when a leader is lost, or ctx ends. New requests go to a successor at once. A former leader that answers is not lost,
// since it will tell the outcome of its calls.
func (r *route) awaitLoss(ctx context.Context, leader *foundLeader) {
	select {
	case leader.doubting <- struct{}{}:
		defer func() { <-leader.doubting }()
	case <-ctx.Done():
		return
	}
	for !leader.isLost && ctx.Err() == nil {
		others := slices.DeleteFunc(slices.Clone(r.host.cfg.Servers(r.group)), func(name string) bool { return name == leader.name })
		if successor := r.search(ctx, others); successor != "" {
			r.leader.CompareAndSwap(leader, leaderNamed(successor))
			if _, err := r.leads(ctx, leader.name); err != nil {
				leader.isLost = ctx.Err() == nil
				return
			}
		}
		select {
		case <-time.After(doubtAfter):
		case <-ctx.Done():
		}
	}
}

// leads asks a member whether it leads.
func (r *route) leads(ctx context.Context, member string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, findWithin)
	defer cancel()
	answer, err := askHost[*wire.Relayed](ctx, r.host, member, &wire.Relay{Group: []byte(r.group)})
	return answer.GetLeads(), err
}

func mayHaveArrived(err error) bool {
	_, unsent := errors.AsType[*process.UnsentError](err)
	return err != nil && !unsent && !errors.Is(err, ErrUnreachable) && !errors.Is(err, process.ErrNoProc)
}

func (r *route) awaitLeader(ctx context.Context) (*foundLeader, error) {
	if leader := r.leader.Load(); leader != nil && ctx.Err() == nil {
		return leader, nil
	}
	select {
	case r.searching <- struct{}{}:
		defer func() { <-r.searching }()
	case <-ctx.Done():
	}
	for ctx.Err() == nil {
		if leader := r.leader.Load(); leader != nil {
			return leader, nil
		}
		if leader := r.search(ctx, r.host.cfg.Servers(r.group)); leader != "" {
			r.leader.Store(leaderNamed(leader))
			continue
		}
		select {
		case <-time.After(findPause):
		case <-ctx.Done():
		case <-r.host.life.Done():
			return nil, ErrStopped
		}
	}
	return nil, withCause(ErrNoLeader, context.Cause(ctx))
}

// search asks servers at once, and returns the first that leads, or nothing.
func (r *route) search(ctx context.Context, servers []string) string {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	found := make(chan string, len(servers))
	for _, name := range servers {
		go func() {
			if leads, _ := r.leads(ctx, name); !leads { // silence is a no
				name = ""
			}
			found <- name
		}()
	}
	for range servers {
		if leader := <-found; leader != "" {
			return leader
		}
	}
	return ""
}

// Backup returns an image of a group for Seed, and an index that no broadcast in it is above. Unlike Group.Snapshot, the image has the
// version of the behaviour and the processes that it knows. It is of this member's replica, or with fromLeader of the leader's.
func (h *Host) Backup(ctx context.Context, group string, fromLeader bool) (_ Image, index uint64, _ error) {
	ctx, cancel := withPatience(ctx)
	defer cancel()
	if fromLeader {
		answer, err := h.routeTo(group).send(ctx, wire.Relay_BACKUP, 0)
		return bytes.NewReader(answer.GetData()), answer.GetIndex(), err
	}
	g := h.cfg.Find(group)
	if g == nil {
		return nil, 0, fmt.Errorf("%w: %q is not open", ErrStopped, group)
	}
	taken, err := g.capture(ctx)
	return taken, taken.index, cmp.Or(err, taken.loss)
}
