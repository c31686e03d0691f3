package systemd

import (
	"context"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

type member struct {
	source *roles.Source
	states sync.Map
	hangs  atomic.Bool
	done   chan struct{}
	sent   chan string
}

func (m *member) WatchRoles() *roles.Watch { return m.source.Watch() }
func (m *member) Done() <-chan struct{}    { return m.done }

func (m *member) Alive(ctx context.Context) error {
	if m.hangs.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func start(t *testing.T, watchdog time.Duration) *member {
	m := &member{done: make(chan struct{}), sent: make(chan string, 100)}
	m.source = roles.NewSource(func(u model.Unit) roles.State {
		s, _ := m.states.Load(u)
		return s.(roles.State)
	}, func() []model.Unit { return nil })
	t.Cleanup(func() {
		m.source.Close()
		close(m.done)
	})
	go notifier{m, slog.New(slog.DiscardHandler), func(s string) { m.sent <- s }}.run(watchdog)
	m.expect(t, 0, "READY=1", "STATUS=no role")
	return m
}

func (m *member) hold(number int, role app.Role) {
	unit := model.Unit{Group: "till", Copy: strconv.Itoa(number)}
	m.states.Store(unit, roles.State{Unit: unit, Held: true, Role: role, Epoch: 7})
	m.source.Touch(unit)
}

func (m *member) expect(t *testing.T, within time.Duration, want ...string) {
	t.Helper()
	time.Sleep(within)
	synctest.Wait()
	var got []string
	for len(m.sent) > 0 {
		got = append(got, <-m.sent)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("sent %q, want %q", got, want)
	}
}

func TestTheWatchdogIsFedOnlyWhileTheLoopAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := start(t, 4*time.Second)
		m.expect(t, 2*time.Second, "WATCHDOG=1", "WATCHDOG=1")
		m.hangs.Store(true)
		m.expect(t, time.Minute)
		m.hangs.Store(false)
		m.expect(t, time.Second, "WATCHDOG=1")
	})
}

func TestTheStatusLineNamesFewRolesAndCountsMany(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := start(t, 0)
		m.hold(0, app.Active)
		m.hold(1, app.Standby)
		m.expect(t, statusPause, "STATUS=till/0 active, epoch 7; till/1 standby, epoch 7")
		for i := range 1000 {
			m.hold(i, app.Active)
		}
		m.hold(0, app.Standby)
		m.expect(t, time.Minute, "STATUS=units: 999 active, 1 standby")
		m.source.Close()
		m.expect(t, time.Minute, "STATUS=no role", "STOPPING=1")
	})
}
