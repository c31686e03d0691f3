package genleader

import (
	"context"
	"errors"
	"log/slog"
	"time"
)

// LeaderCast sends the leader a request, and does not wait. The request outlasts a change of leader as a call does, and keeps its order among
// the calls and casts of its goroutine. It is lost if there is no leader for five seconds, and while too many wait. A member without a
// replica also loses it if the leader crashes.
func (g *Group) LeaderCast(request []byte) { g.castFor(Member{}, request) }

// castFor makes a leader cast for a thin caller, or with the zero Member for this one.
func (g *Group) castFor(thinCaller Member, request []byte) {
	switch err := g.admits(request); {
	case err != nil:
		g.cfg.Logger.Warn("dropped a cast", slog.Any("err", err))
	case g.hasGone() || !g.inbox.take(len(request)):
	case g.remote != nil:
		g.remote.cast(request)
	default:
		isRelayed := thinCaller != Member{}
		if isRelayed {
			g.relayedCasts.Add(1)
		}
		cast := called{seq: g.seq.Add(1), cast: true, request: request, deadline: time.Now().Add(g.CallTimeout())}
		if !g.arrive(arrival{called: cast, thinCaller: thinCaller}) {
			g.inbox.give(len(request))
			g.castEnded(isRelayed, nil)
		}
	}
}

// castEnded takes the outcome of a cast, and counts one that was dropped.
func (g *Group) castEnded(isRelayed bool, err error) {
	if isRelayed {
		g.relayedCasts.Add(-1)
	}
	if errors.Is(err, ErrNoLeader) || errors.Is(err, ErrOverloaded) {
		g.inbox.dropped.Add(1)
	}
}

// awaitRelayedCasts returns when no cast of a thin member is on its way from this member to another leader. What a thin member sends to
// that leader afterwards overtakes none of them.
func (g *Group) awaitRelayedCasts(ctx context.Context) {
	pollUntil(ctx, func() bool { return g.relayedCasts.Load() == 0 || g.View().Phase == Leading || g.hasGone() })
}
