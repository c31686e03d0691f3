package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"
)

const (
	staleFor   = 25 * time.Second // replication is broken before the primary is lost
	watchedFor = 30 * time.Second // for a promotion of the stale replica: longer than Patroni's ttl
)

// An event is what the client has seen of the repeats of one.
type event struct {
	outages []time.Duration
	lost    int
}

// A series is what one system has shown.
type series struct {
	machineLost, switchover event
	upgrade, stale          verdict
}

// A verdict is empty for what has not run.
type verdict struct {
	text string
	met  bool
}

func (r *series) measure(ctx context.Context, s *site, repeats int) (err error) {
	for range repeats {
		if err := errors.Join(
			r.machineLost.observe(ctx, s, "machine lost", s.lose, s.restore),
			r.switchover.observe(ctx, s, "switchover", func(from string) error { return s.switchover(ctx, s, from) }, func(string) error { return nil }),
		); err != nil {
			return err
		}
	}
	if g, ours := s.system.(gendac); ours {
		if r.upgrade, err = g.upgrade(ctx, s); err != nil {
			return fmt.Errorf("upgrade: %w", err)
		}
		s.logf("upgrade: %s", r.upgrade.text)
	}
	if r.stale, err = stale(ctx, s); err != nil {
		return fmt.Errorf("stale replica: %w", err)
	}
	s.logf("stale replica: %s", r.stale.text)
	return nil
}

// observe does something to the primary that should make the other one primary.
func (e *event) observe(ctx context.Context, s *site, name string, act, repair func(primary string) error) error {
	primary, err := s.settled(ctx)
	if err != nil {
		return err
	}
	pause(ctx, 6*time.Second+rand.N(time.Second)) // Sentinel's bar on a second failover, and any phase of anybody's timers
	began := time.Now()
	if err := errors.Join(act(primary), s.takesWrites(ctx, other(primary), began)); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	pause(ctx, 3*time.Second) // a second stall counts too
	took := outage(s.client.since(began.Add(-500 * time.Millisecond)))
	lost, err := s.client.lost(ctx, s, other(primary))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	e.outages, e.lost = append(e.outages, took), e.lost+lost
	s.logf("%s (%s): outage %v, %d lost", name, primary, took.Round(time.Millisecond), lost)
	return repair(primary)
}

func (s *site) hasTakenWrites(server string, since time.Time) bool {
	return slices.ContainsFunc(s.client.since(since), func(a ack) bool { return a.server == server })
}

func (s *site) takesWrites(ctx context.Context, server string, since time.Time) error {
	return await(ctx, "a write on "+server, func() error {
		if s.hasTakenWrites(server, since) {
			return nil
		}
		return errors.New(s.client.lastErrors())
	})
}

// upgrade replaces the program, and restarts the members of both servers in maintenance.
func (g gendac) upgrade(ctx context.Context, s *site) (verdict, error) {
	primary, err := s.settled(ctx)
	if err != nil {
		return verdict{}, err
	}
	pids := func() [2]int { return [2]int{s.server("a"), s.server("b")} }
	began, before, failed := time.Now(), pids(), s.client.failed("a")+s.client.failed("b")
	_, err = g.order(ctx, s, "maintain", "db")
	if err := errors.Join(err, g.replaceProgram(s)); err != nil {
		return verdict{}, err
	}
	for _, server := range []string{other(primary), primary} {
		if err := g.restart(ctx, s, server, syscall.SIGTERM); err != nil {
			return verdict{}, err
		}
		pause(ctx, 5*time.Second)
		if _, err := s.rejoined(ctx); err != nil {
			return verdict{}, err
		}
	}
	if _, err := g.order(ctx, s, "unmaintain", "db"); err != nil {
		return verdict{}, err
	}
	if _, err := s.settled(ctx); err != nil {
		return verdict{}, err
	}
	pause(ctx, 3*time.Second)
	acks := s.client.since(began)
	failed = s.client.failed("a") + s.client.failed("b") - failed
	same := before == pids() && before[0] != 0 && before[1] != 0
	text := fmt.Sprintf("%d of %d requests failed, longest wait %v, ", failed, failed+len(acks), outage(acks).Round(time.Millisecond))
	return verdict{text + map[bool]string{true: "same process ids", false: "OTHER process ids"}[same], failed == 0 && same && len(acks) > 0}, nil
}

// stale breaks replication alone. Then it asks for a switchover, and then loses the primary.
func stale(ctx context.Context, s *site) (verdict, error) {
	primary, err := s.settled(ctx)
	if err != nil {
		return verdict{}, err
	}
	standby := other(primary)
	rule := fmt.Sprintf("add table ip bench; add chain ip bench out { type filter hook output priority 0; }; add rule ip bench out ip daddr %s tcp dport %d drop",
		s.host(primary), s.database().port())
	if _, err := s.run(ctx, standby, "nft", rule); err != nil {
		return verdict{}, err
	}
	began := time.Now()
	pause(ctx, staleFor)
	if err := s.takesWrites(ctx, primary, began.Add(time.Second)); err != nil {
		return verdict{}, err
	}
	s.logf("stale replica: the switchover says: %v", s.switchover(ctx, s, primary))
	pause(ctx, 5*time.Second)
	by := "the switchover"
	if !s.hasTakenWrites(standby, began) {
		if err := s.lose(primary); err != nil {
			return verdict{}, err
		}
		pause(ctx, watchedFor)
		by = "the failover"
	}
	g, ours := s.system.(gendac)
	promoted := s.hasTakenWrites(standby, began)
	switch {
	case promoted:
	case !ours:
		return verdict{"not promoted", true}, nil
	default:
		_, err := g.order(ctx, s, "move", "db", standby, "--force")
		if err := errors.Join(err, s.takesWrites(ctx, standby, began)); err != nil {
			return verdict{}, err
		}
		return verdict{"not promoted until forced", true}, nil
	}
	lost, err := s.client.lost(ctx, s, standby)
	return verdict{fmt.Sprintf("PROMOTED by %s, %d writes lost", by, lost), false}, err
}
