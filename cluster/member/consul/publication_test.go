package consul

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

// A published is a member with a catalogue in memory, whose TTL is a second.
type published struct {
	*publication
	source *roles.Source

	mu           sync.Mutex
	held, listed map[model.Unit]roles.State
	renewed      time.Time
	stores       int
	denied       string // a group that the token may neither read nor write
	busy         bool   // stores are answered with 503
	mute         bool   // stores are done and not answered
}

func withPublished(t *testing.T, test func(*testing.T, *published)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		p := &published{held: map[model.Unit]roles.State{}, listed: map[model.Unit]roles.State{}}
		p.source = roles.NewSource(func(u model.Unit) (s roles.State) {
			p.do(func() { s = p.held[u] })
			return s
		}, func() []model.Unit { return nil })
		p.publication = newPublication(p, p.source.Watch(), time.Second, config{logger: slog.New(slog.DiscardHandler)})
		defer p.Close(t.Context())
		test(t, p)
	})
}

func (p *published) do(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *published) activate(group string, held bool) {
	u := model.Unit{Group: group}
	p.do(func() { p.held[u] = roles.State{Unit: u, Held: held, Role: app.Active, Epoch: 1} })
	p.source.Touch(u)
}

func (p *published) renew(context.Context, time.Duration) (bool, error) {
	p.do(func() { p.renewed = time.Now() })
	return false, nil
}

func (p *published) store(_ context.Context, s roles.State) error {
	time.Sleep(10 * time.Millisecond)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stores++; s.Unit.Group == p.denied {
		return &AnswerError{Status: http.StatusForbidden}
	}
	if p.busy {
		return &AnswerError{Status: http.StatusServiceUnavailable}
	}
	if p.listed[s.Unit] = s; !s.Held {
		delete(p.listed, s.Unit)
	}
	if p.mute {
		return context.DeadlineExceeded
	}
	return nil
}

func (p *published) list(context.Context) ([]roles.State, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Values(p.listed)), func(s roles.State) bool { return s.Unit.Group == p.denied }), nil
}

func (p *published) leave(context.Context) {}

// shows compares what a client finds after a while.
func (p *published) shows(t *testing.T, after time.Duration, want string) {
	t.Helper()
	time.Sleep(after)
	p.mu.Lock()
	defer p.mu.Unlock()
	var found []model.Unit
	if time.Since(p.renewed) < time.Second {
		found = slices.SortedFunc(maps.Keys(p.listed), model.Unit.Compare)
	}
	if fmt.Sprint(found) != want {
		t.Errorf("a client finds %v, want %s", found, want)
	}
}

func TestAWithdrawalOvertakesOtherRequestsAndEachChangeCostsOne(t *testing.T) {
	withPublished(t, func(t *testing.T, p *published) {
		p.activate("a", true)
		p.shows(t, time.Second, "[a]")
		for i := range 1000 {
			p.activate(fmt.Sprint(i), true)
		}
		time.Sleep(2 * time.Second)
		p.activate("a", false)
		p.AwaitWithdrawn(t.Context())
		p.do(func() {
			if a := p.listed[model.Unit{Group: "a"}]; a.Held || len(p.listed) > 300 || time.Since(p.renewed) > time.Second {
				t.Errorf("%v among %d, renewed %v ago", a, len(p.listed), time.Since(p.renewed))
			}
		})
		time.Sleep(time.Minute)
		p.do(func() {
			if p.stores != 1002 {
				t.Errorf("%d requests for 1002 changes", p.stores)
			}
		})
	})
}

func TestARefusedServiceHoldsUpNoOther(t *testing.T) {
	withPublished(t, func(t *testing.T, p *published) {
		p.do(func() { p.denied = "a" })
		p.activate("a", true)
		p.activate("b", true)
		p.shows(t, time.Second, "[b]")
		if err := p.Err(); err == nil || !strings.Contains(err.Error(), "a: it answers 403") {
			t.Errorf("the problem: %v", err)
		}
		p.do(func() { p.denied = ""; clear(p.listed) }) // and somebody removes b
		p.shows(t, auditEvery, "[a b]")
		if err := p.Err(); err != nil {
			t.Error(err)
		}
	})
}

func TestAnActiveTagThatCannotBeWithdrawnExpires(t *testing.T) {
	withPublished(t, func(t *testing.T, p *published) {
		p.activate("a", true)
		p.shows(t, time.Second, "[a]")
		p.do(func() { p.denied = "a" })
		p.shows(t, 2*auditEvery, "[a]") // the lists lack it meanwhile
		p.activate("a", false)
		p.AwaitWithdrawn(t.Context())
		p.shows(t, time.Second, "[]")
	})
}

func TestARegistrationWithoutAnAnswerIsWithdrawnToo(t *testing.T) {
	withPublished(t, func(t *testing.T, p *published) {
		synctest.Wait()
		p.do(func() { p.mute = true })
		p.activate("a", true)
		p.shows(t, time.Second, "[a]")
		p.activate("a", false)
		p.shows(t, time.Second, "[]")
	})
}

func TestABusyAgentIsAskedAgainSoon(t *testing.T) {
	withPublished(t, func(t *testing.T, p *published) {
		synctest.Wait()
		p.do(func() { p.busy = true })
		p.activate("a", true)
		p.shows(t, 100*time.Millisecond, "[]")
		p.do(func() { p.busy = false })
		p.shows(t, 500*time.Millisecond, "[a]")
	})
}
