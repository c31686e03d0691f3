package gdict

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/gdict/internal/wire"
)

// A thinRead reports whether it has found the key b/1, which has an owner.
type thinRead func(*Dict) (found bool, err error)

func firstIn[E any](all iter.Seq2[E, error]) (bool, error) {
	for _, err := range all {
		return err == nil, err
	}
	return false, nil
}

func succeeded[E any](_ E, err error) (bool, error) { return err == nil, err }

func second[E any](_ E, found bool) (bool, error) { return found, nil }

func third[E any](_ E, found bool, err error) (bool, error) { return found, err }

// AddThinRead lets the external tests add the reads of package typed, which imports this one.
func AddThinRead(name string, read func(*Dict) (bool, error)) { readsWithAnError[name] = read }

var readsWithAnError = map[string]thinRead{
	"Fetch":       func(d *Dict) (bool, error) { return succeeded(d.Fetch("b/1")) },
	"FetchOwner":  func(d *Dict) (bool, error) { return third(d.View().FetchOwner("b/1")) },
	"ScanContext": func(d *Dict) (bool, error) { return firstIn(d.View().ScanContext(context.Background(), Range{})) },
}

var readsWithoutAnError = map[string]thinRead{
	"Find":      func(d *Dict) (bool, error) { return second(d.Find("b/1")) },
	"OwnerOf":   func(d *Dict) (bool, error) { return second(d.OwnerOf("b/1")) },
	"IsKey":     func(d *Dict) (bool, error) { return d.View().IsKey("b/1"), nil },
	"IsOwned":   func(d *Dict) (bool, error) { return d.View().isOwned("b/1"), nil },
	"ToList":    func(d *Dict) (bool, error) { return len(d.View().ToList("b/")) == 1, nil },
	"FetchKeys": func(d *Dict) (bool, error) { return len(d.View().FetchKeys("b/")) == 1, nil },
	"All":       func(d *Dict) (bool, error) { return len(slices.Collect(d.View().All())) == 1, nil },
	"Scan":      func(d *Dict) (bool, error) { return len(slices.Collect(d.View().Scan(Range{}))) == 1, nil },
	"Filter": func(d *Dict) (bool, error) {
		return len(slices.Collect(d.View().Filter(func(Entry) bool { return true }))) == 1, nil
	},
}

// outcomeOf runs a read in a goroutine of its own, and tells what has become of it after a while.
func outcomeOf(d *Dict, read thinRead, meanwhile func()) string {
	told := make(chan string, 1)
	go func() {
		outcome := "its goroutine ends"
		defer func() { told <- outcome }()
		switch found, err := read(d); {
		case errors.Is(err, ErrNotFollowed) && !errors.Is(err, ErrNotFound) && !found:
			outcome = "fails"
		case found && err == nil:
			outcome = "finds"
		default:
			outcome = "says absent"
		}
	}()
	time.Sleep(time.Second)
	meanwhile()
	select {
	case outcome := <-told:
		return outcome
	case <-time.After(DefaultTimeout):
		return "waits"
	}
}

func TestEveryReadOfKeysThatAreNotFollowed(t *testing.T) {
	long.Test(t)
	nothing := func(*testing.T, *thinGroup) {}
	cut := func(_ *testing.T, g *thinGroup) { g.cut(thinSelf.Name) }
	stop := func(t *testing.T, g *thinGroup) {
		if err := g.thin.group.Leave(t.Context()); err != nil {
			t.Error(err)
		}
	}
	loseMajority := func(t *testing.T, g *thinGroup) {
		g.kill(t, g.servers, anyOf(g.servers, false).group.Member().Name)
		g.killLeader(t)
		time.Sleep(5 * time.Second)
	}
	for state, c := range map[string]struct {
		before, meanwhile  func(*testing.T, *thinGroup)
		withError, without string
	}{
		"a leader answers":         {nothing, nothing, "finds", "finds"},
		"one server is left":       {loseMajority, nothing, "finds", "finds"},
		"the member is cut off":    {cut, nothing, "fails", "waits"},
		"it is cut off for 1 s":    {cut, func(_ *testing.T, g *thinGroup) { g.connect() }, "finds", "finds"},
		"it stops during the read": {cut, stop, "fails", "its goroutine ends"},
		"it has stopped":           {stop, nothing, "fails", "its goroutine ends"},
	} {
		check := func(name string, read thinRead, want string, warnings int) {
			withThin(t, nil, func(t *testing.T, g *thinGroup) {
				if _, err := g.thin.dict.Store(t.Context(), "b/1", nil, OwnedBy(Member(thinSelf))); err != nil {
					t.Fatal(err)
				}
				c.before(t, g)
				if got := outcomeOf(g.thin.dict, read, func() { c.meanwhile(t, g) }); got != want {
					t.Errorf("%s, when %s: %s; want: %s", name, state, got, want)
				}
				synctest.Wait()
				if got := strings.Count(g.log.String(), "call Follow first"); got != warnings {
					t.Errorf("%s, when %s: %d warnings", name, state, got)
				}
				g.connect()
				time.Sleep(2 * time.Second) // for a read that still waits
			})
		}
		for name, read := range readsWithAnError {
			check(name, read, c.withError, 0)
		}
		for name, read := range readsWithoutAnError {
			check(name, read, c.without, 1)
		}
	}
}

func TestNoAnswerOfAReplicaGoesBackwards(t *testing.T) {
	answers := map[genleader.Member][]byte{{Name: "a"}: marshal(&wire.Page{Rev: 7}), {Name: "b"}: marshal(&wire.Page{Rev: 9})}
	for seen, want := range map[uint64]uint64{0: 9, 9: 9, 10: 0} {
		if page, err := newestPage(answers, seen); page.GetRev() != want || (err != nil) != (want == 0) {
			t.Errorf("after revision %d: %v, %v", seen, page, err)
		}
	}
}
