package genleader

import (
	"context"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
)

// Standing is the former name of MemberStatus.
//
// Deprecated: Use MemberStatus.
type Standing = MemberStatus

// Resting is the former name of Hibernating.
//
// Deprecated: Use Hibernating.
type Resting = Hibernating

type termKey struct{}

// InTerm restricts the leader calls made with the returned context to one term in which this member leads.
//
// Deprecated: Use Bounds.Term, or gdict.Dict.InTerm.
func InTerm(ctx context.Context, term uint64) context.Context {
	return context.WithValue(ctx, termKey{}, term)
}

func (b Bounds) term(ctx context.Context) uint64 {
	if b.Term != 0 {
		return b.Term
	}
	term, _ := ctx.Value(termKey{}).(uint64)
	return term
}

func (cfg *Config) tellDeprecated(e Event) {
	if changed, is := e.(ViewChanged); is && cfg.ViewChanged != nil {
		cfg.ViewChanged(changed.View)
	}
	if ended, is := e.(LeaseEnded); is && cfg.LeaseEnded != nil {
		cfg.LeaseEnded(ended.Term)
	}
}

func (v View) withDeprecated() View {
	v.Standings = v.Members
	return v
}

func (i Inspection) withDeprecated() Inspection {
	i.View, i.Resting = i.View.withDeprecated(), i.Hibernating
	return i
}

// deprecatedFields are read-only copies of what a Group had while it embedded its Config. Use Group.Config instead.
type deprecatedFields struct {
	Self                                Member
	Timing                              Timing
	Candidates                          []string
	Expect, MaxVoters                   int
	ForgetAfter, PreferAfter            time.Duration
	Witness, Leases                     bool
	Cluster                             string
	Behaviour                           Behaviour
	Send                                func(to string, frame []byte) error
	ViewChanged                         func(View)
	LeaseEnded                          func(lease.Term)
	Event                               func(Event)
	LogBytes, LogEntries, SnapshotBytes int
	Seed                                uint64
	Logger                              *slog.Logger
	Storage                             Storage
}

func (cfg *Config) deprecated() deprecatedFields {
	return deprecatedFields{
		cfg.Self, cfg.Timing, cfg.Candidates, cfg.Expect, cfg.MaxVoters, cfg.ForgetAfter, cfg.PreferAfter, cfg.Witness, cfg.Leases, cfg.Cluster,
		cfg.Behaviour, cfg.Send, cfg.ViewChanged, cfg.LeaseEnded, cfg.Event, cfg.LogBytes, cfg.LogEntries, cfg.SnapshotBytes, cfg.Seed, cfg.Logger, cfg.Storage,
	}
}
