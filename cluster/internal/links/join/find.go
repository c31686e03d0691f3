package join

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
)

const (
	askWithin   = 5 * time.Second        // for one member to answer, and for discovery to say who is there
	shortPause  = 250 * time.Millisecond // between two rounds at first; it doubles
	longPause   = 2 * time.Second        // between two rounds at last
	remindEvery = 10 * time.Second       // what is waited for is logged again
)

// An Asker puts a question to the member at an address: see remoting.Asker.
type Asker interface {
	Ask(ctx context.Context, addr, kind string, about []byte) (from string, answer []byte, err error)
}

// Config says who looks for a specification, and where.
type Config struct {
	Cluster, Name string        // of this member
	Type          string        // the open type of this process; empty for a named member
	Within        time.Duration // how long to ask if nothing was kept
	Asker         Asker
	Addrs         []string                                       // of members, host:port
	List          func(context.Context) ([]member.Member, error) // says where more of them are; nil: nothing does
	File          string                                         // that Keep has written; "" or one that is not there: nothing was kept
	Logger        *slog.Logger
}

// seeks is what a specification has to have for this process: its name, or its open type.
func (c Config) seeks() string {
	if c.Type != "" {
		return typeMark + c.Type
	}
	return c.Name
}

// Find returns the specification to start with: see the package. It asks all addresses at once: those of Config, those of List, and
// those of the members in the file. If something was kept it asks once, which takes at most 10 s; else again and again.
//
// Errors: ErrNotMember, ErrRefused, ErrNoSpecification, a *disk.CorruptError for the file, or why ctx has ended.
func Find(ctx context.Context, cfg Config) (*store.Specification, error) {
	own, err := kept(cfg.File, cfg.Cluster, cfg.seeks())
	if err != nil {
		return nil, err
	}
	if len(cfg.Addrs) == 0 && cfg.List == nil && own == nil {
		return nil, fmt.Errorf("%w: none was kept, and there is nobody to ask: give the specification, or the address of a member", ErrNoSpecification)
	}
	bounded, cancel := context.WithTimeout(ctx, cfg.Within)
	defer cancel()
	s := &search{Config: cfg, own: own, until: time.Now().Add(cfg.Within)}
	for pause := shortPause; ; pause = min(2*pause, longPause) {
		found, err := s.round(bounded)
		switch {
		case errors.Is(err, ErrNotMember) && cfg.Type != "":
			return nil, fmt.Errorf("%w: cluster %s has no open type %q under member_types", ErrNotMember, cfg.Cluster, cfg.Type)
		case err != nil:
			return nil, fmt.Errorf("%w (cluster %s, member %s)", err, cfg.Cluster, cfg.Name)
		case found != nil:
			s.tell(found)
			return found.spec, nil
		}
		s.remind()
		select {
		case <-time.After(pause):
		case <-bounded.Done():
		}
		if ctx.Err() != nil {
			return nil, fmt.Errorf("join: stopped looking for the specification: %w", context.Cause(ctx))
		}
		if bounded.Err() != nil {
			return nil, fmt.Errorf("%w of cluster %s with member %s within %v: %s", ErrNoSpecification, cfg.Cluster, cfg.Name, cfg.Within, reasons(s.heard, own))
		}
	}
}

// A search is a Find under way.
type search struct {
	Config
	own      *offer
	until    time.Time
	heard    []word // in this round, or the last
	reminded time.Time
}

// round asks everybody once, and returns as soon as it is decided what follows.
func (s *search) round(ctx context.Context) (*offer, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.heard = nil
	addrs := s.addrs(ctx)
	if s.reminded.IsZero() {
		s.Logger.Info("asks for the specification", slog.Any("members", addrs))
	}
	words := make(chan word, len(addrs))
	for _, addr := range addrs {
		go func() { words <- s.ask(ctx, addr) }()
	}
	var found *offer
	var err error
	for range addrs { // also when it is decided: what was asked ends first
		w := <-words
		if found != nil || err != nil {
			continue
		}
		s.heard = append(s.heard, w)
		if found, err = decide(s.heard, s.own, false); found != nil || err != nil {
			cancel()
		}
	}
	if found != nil || err != nil {
		return found, err
	}
	return decide(s.heard, s.own, true)
}

// addrs are all addresses at which a member may be. That discovery does not answer is a word of its own.
func (s *search) addrs(ctx context.Context) []string {
	addrs := slices.Clone(s.Addrs)
	if s.List != nil {
		ctx, cancel := context.WithTimeout(ctx, askWithin)
		defer cancel()
		members, err := s.List(ctx)
		if err != nil {
			s.heard = append(s.heard, word{err: err})
		}
		for _, m := range members {
			if m.Name != s.Name {
				addrs = append(addrs, m.Addr)
			}
		}
	}
	if s.own != nil && s.own.spec != nil {
		for name, m := range s.own.spec.Spec.Members {
			if name != s.Name && m.Addr != "" {
				addrs = append(addrs, m.Addr)
			}
		}
	}
	slices.Sort(addrs)
	return slices.Compact(addrs)
}

func (s *search) ask(ctx context.Context, addr string) word {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	kind, about := Question, []byte(nil)
	if s.Type != "" {
		kind, about = OpenQuestion, []byte(s.Type)
	}
	from, answer, err := s.Asker.Ask(ctx, addr, kind, about)
	var o *offer
	if err == nil {
		o, err = readReply(answer, from, s.Cluster, s.seeks())
	}
	refusals := []error{remoting.ErrOtherCluster, remoting.ErrForbidden, keyring.ErrUntrusted, ErrRefused}
	lasts := slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) })
	return word{addr, o, err, lasts}
}

// remind says in the log what this member waits for, at first and then once in a while.
func (s *search) remind() {
	if now := time.Now(); now.Sub(s.reminded) >= remindEvery {
		s.reminded = now
		s.Logger.Warn("waits for a member to send the specification", slog.String("reason", reasons(s.heard, s.own)), slog.Time("until", s.until))
	}
}

// tell says in the log what this member starts with, and who was no help.
func (s *search) tell(found *offer) {
	for _, w := range s.heard {
		if w.lasted {
			s.Logger.Warn("refused while asking for the specification", slog.String("addr", w.addr), slog.Any("err", w.err))
		}
	}
	version := slog.String("version", found.version.String())
	if found.from != "" {
		s.Logger.Info("starts with the specification of another member", version, slog.String("member", found.from))
		return
	}
	reason := "the other members have an older specification"
	if !slices.ContainsFunc(s.heard, func(w word) bool { return w.offer != nil }) {
		reason = reasons(s.heard, nil)
	}
	s.Logger.Warn("starts with the specification that it has kept", version, slog.String("reason", reason))
}
