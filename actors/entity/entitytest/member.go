package entitytest

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

// A member stands in for the cluster. Each group has one unit, which is active here.
type member struct {
	system *actor.ActorSystem
	dict   *gdict.Dict
	apps   map[string]app.App // by group
	epoch  atomic.Uint64
	stops  []func()
}

const memberName = "test"

func instanceOf(group string) string { return group + "/" + group }

// openDict gives the dictionary a timing of hours, so that its heartbeats cost little while time moves on.
func (m *member) openDict(ctx context.Context) (closeDict func(), err error) {
	m.dict = gdict.New()
	group, err := genleader.New(m.system, genleader.Config{
		Self: genleader.Member{Name: memberName, Incarnation: 1}, Candidates: []string{memberName}, Behaviour: m.dict.Behaviour(),
		Timing: genleader.Timing{Heartbeat: time.Hour, Election: 4 * time.Hour, Lease: 4 * time.Hour, StartAfter: 5 * time.Hour},
		Send:   func(string, []byte) error { return errors.ErrUnsupported },
	})
	if err != nil {
		return nil, err
	}
	m.dict.Attach(group)
	pid := m.system.Root.Spawn(group.Props())
	time.Sleep(time.Minute) // for its election
	_, err = m.dict.Read(ctx, gdict.Linearizable)
	return func() {
		m.system.Root.Stop(pid)
		actorstest.Sleep(0)
	}, err
}

func (m *member) start() error {
	held := lease.New(func() time.Duration { return 0 }, time.Hour)
	term, epoch := held.Extend(time.Now(), time.Now().AddDate(100, 0, 0)), m.epoch.Add(1)
	for group, a := range m.apps {
		ctx, leave := app.Enter(app.Entry{
			Instance: instanceOf(group), Member: memberName, Role: app.Active, Epoch: epoch, Lease: held, Term: term, System: m.system, Cluster: m,
		})
		if err := a.Start(ctx, app.Start{Role: app.Active, Kind: app.Takeover, Epoch: epoch}); err != nil {
			leave()
			return err
		}
		pid := m.system.Root.Spawn(actor.PropsFromProducer(func() actor.Actor { return instance{a, ctx} }))
		shut := doors.Open(m.system, instanceOf(group), epoch, ctx, pid)
		m.stops = append(m.stops, func() {
			leave()
			shut()
			ctx.Wait()
			m.system.Root.Stop(pid)
			actorstest.Sleep(0)
			_, _ = a.Stop(ctx) // that of entities cannot fail
		})
	}
	actorstest.Sleep(0)
	return nil
}

func (m *member) stop() {
	for _, stop := range m.stops {
		stop()
	}
	m.stops = nil
}

// nextDue returns when the first stored message is due, or end if that is earlier.
func (m *member) nextDue(ctx context.Context, end time.Time) (time.Time, error) {
	for group := range m.apps {
		due, err := dictstore.New(m.dict).Due(ctx, storage.DueQuery{Group: group, Until: end, Limit: 1})
		if err != nil || (len(due) > 0 && due[0].Due.Before(time.Now())) {
			return time.Now(), err
		}
		if len(due) > 0 {
			end = due[0].Due
		}
	}
	return end, nil
}

// These implement app.Cluster, active.Source and active.Copies.

func (m *member) Dict(app.Entry) *gdict.Dict    { return m.dict }
func (m *member) Names() *global.Names          { return nil }
func (m *member) Address(string) (string, bool) { return m.system.Address(), true }
func (m *member) Changed() <-chan struct{}      { return make(chan struct{}) }
func (m *member) Count() (int, <-chan struct{}) { return 1, nil }
func (m *member) MayAct(string, uint64) bool    { return true }

func (m *member) Activation() active.Activation {
	return active.Activation{Member: memberName, Epoch: m.epoch.Load()}
}

func (m *member) Group(unit string) (*active.Target, error) {
	if strings.Contains(unit, "/") {
		return nil, errors.New("entitytest: each group has one copy")
	}
	return active.New(m.system, instanceOf(unit), m, nil), nil
}

// An instance is the actor of one application.
type instance struct {
	app app.App
	ctx *app.Context
}

func (instance) AnswersCalls() {}

func (i instance) Receive(c actor.Context) {
	if through, is := c.Message().(*doors.Message); is {
		if msg, ok := through.Take(); ok {
			i.app.Receive(i.ctx, msg)
		}
	}
}
