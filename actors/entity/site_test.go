package entity_test

import (
	"cmp"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// A site is one member with the only unit of the group "notes". Several members are tested in cluster/gendactest.
type site struct {
	*entity.Group
	t      *testing.T
	system *actor.ActorSystem
	member *gdicttest.Member
	newApp func() app.App
	stop   func() error
	logged journal       // the errors that the instances have logged
	lease  time.Duration // of the next instance; zero: longer than any test

	losesNudges atomic.Bool
	isPaused    atomic.Bool // by a restore
	failure     atomic.Pointer[error]

	mu     sync.Mutex
	epoch  uint64 // 0: nobody is active
	last   uint64
	starts map[string]int
	live   map[string]bool
}

func run(t *testing.T, c entity.Config, f func(*testing.T, *site), bounds ...gdict.Option) {
	runProps(t, nil, c, f, bounds...)
}

func runProps(t *testing.T, props *actor.Props, c entity.Config, f func(*testing.T, *site), bounds ...gdict.Option) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		s := &site{t: t, system: system, member: gdicttest.Start(t, bounds...), starts: map[string]int{}, live: map[string]bool{}}
		if props == nil {
			props = genserver.Props(func() genserver.Server { return &note{site: s} })
		}
		s.newApp, s.Group = entity.OfProps("notes", props, c).App(), entity.In("notes", surroundings{s}.Group)
		s.start()
		f(t, s)
		if err := s.stop(); err != nil {
			t.Error(err)
		}
	})
}

// start makes a new instance active.
func (s *site) start() {
	held := lease.New(func() time.Duration { return 0 }, time.Hour)
	term := held.Extend(time.Now(), time.Now().Add(cmp.Or(s.lease, 100*time.Hour)))
	s.last++
	ctx, leave := app.Enter(app.Entry{
		Instance: "notes/note", Role: app.Active, Epoch: s.last, Lease: held, Term: term, System: s.system, Cluster: surroundings{s},
		Fail:   func(why error) { s.failure.Store(&why) },
		Logger: slog.New(slog.NewTextHandler(&s.logged, &slog.HandlerOptions{Level: slog.LevelError})),
	})
	a := s.newApp()
	if err := a.Start(ctx, app.Start{Role: app.Active, Epoch: s.last}); err != nil {
		s.t.Fatal(err)
	}
	pid := s.system.Root.Spawn(actor.PropsFromProducer(func() actor.Actor { return instance{s, a, ctx} }))
	shut := doors.Open(s.system, "notes/note", s.last, ctx, pid)
	s.activate(s.last)
	s.stop = func() error {
		s.activate(0)
		leave()
		shut()
		ctx.Wait()
		actorstest.Sleep(0)
		_, err := a.Stop(ctx)
		return err
	}
}

func (s *site) activate(epoch uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.epoch = epoch
}

func (s *site) restart() {
	if err := s.stop(); err != nil {
		s.t.Error(err)
	}
	s.start()
}

type instance struct {
	site *site
	app  app.App
	ctx  *app.Context
}

func (instance) AnswersCalls() {}

func (i instance) Receive(c actor.Context) {
	if through, is := c.Message().(*doors.Message); is {
		msg, ok := through.Take()
		_, isNudge := msg.(*wire.Nudge)
		isLost := isNudge && i.site.losesNudges.Load()
		if ok && !isLost {
			i.app.Receive(i.ctx, msg)
		}
	}
}

type surroundings struct{ *site }

func (s surroundings) Dict(app.Entry) *gdict.Dict    { return s.member.Dict() }
func (s surroundings) Names() *global.Names          { return nil }
func (s surroundings) Address(string) (string, bool) { return s.system.Address(), true }
func (s surroundings) Changed() <-chan struct{}      { return make(chan struct{}) }
func (s surroundings) Count() (int, <-chan struct{}) { return 1, nil }
func (s surroundings) IsPausedByRestore() bool       { return s.isPaused.Load() }
func (s surroundings) IsLost(uint64) bool            { return false }
func (s surroundings) IsLeaderless() bool            { return false }
func (s surroundings) IsDown(string) bool            { return false }
func (s surroundings) MayAct(string, uint64) bool    { return true }

func (s surroundings) Group(name string) (*active.Target, error) {
	if name != "notes" && name != "others" {
		return nil, errors.New("no such unit")
	}
	return active.New(s.system, "notes/note", s, nil), nil
}

func (s surroundings) Activation() active.Activation {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.epoch == 0 {
		return active.Activation{}
	}
	return active.Activation{Member: "m1", Epoch: s.epoch}
}

var errRefused = errors.New("refused")

func init() { process.RegisterError("entity_test/refused", errRefused) }

// A note keeps a text. A message is a verb and a text, which is appended first.
type note struct {
	genserver.Defaults
	site      *site
	key, text string
}

func (n *note) Init(ctx *genserver.Context) error {
	self := entity.From(ctx)
	if n.key = self.Key(); n.key == "broken" {
		return errors.New("no ink")
	}
	n.site.mu.Lock()
	n.site.starts[n.key]++
	n.site.live[n.key] = true
	n.site.mu.Unlock()
	return self.Keep(&n.text)
}

func (n *note) Terminate(*genserver.Context, error) {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	delete(n.site.live, n.key)
}

func (n *note) HandleCall(ctx *genserver.Context, from genserver.From, req any) genserver.Return {
	verb, text, _ := strings.Cut(req.(*wrapperspb.StringValue).GetValue(), " ")
	n.text += text
	switch verb {
	case "panic":
		panic("spilt")
	case "refuse":
		return genserver.ReplyError(errors.Join(errors.New("no"), errRefused))
	case "clear":
		n.text = ""
	case "quit":
		return genserver.StopReply(nil, wrapperspb.String(n.text))
	case "slow":
		time.Sleep(time.Second)
	case "ignore":
		return genserver.NoReply()
	case "defer":
		process.After(ctx, time.Second, from)
		return genserver.NoReply()
	case "timer":
		process.After(ctx, time.Second, genserver.From{})
	case "int":
		return genserver.Reply(7)
	}
	return genserver.Reply(wrapperspb.String(n.text))
}

func (n *note) HandleCast(ctx *genserver.Context, msg any) genserver.Return {
	return n.HandleCall(ctx, genserver.From{}, msg)
}

func (n *note) HandleInfo(_ *genserver.Context, msg any) genserver.Return {
	n.text += "!"
	genserver.Answer(msg.(genserver.From), wrapperspb.String(n.text))
	return genserver.NoReply()
}

func (s *site) call(key, id, msg string) (string, error) {
	var (
		reply *wrapperspb.StringValue
		err   error
	)
	if ctx := actorstest.Context(s.t); id == "" {
		reply, err = entity.Call[*wrapperspb.StringValue](ctx, s.Group, key, wrapperspb.String(msg))
	} else {
		reply, err = entity.CallOnce[*wrapperspb.StringValue](ctx, s.Group, key, id, wrapperspb.String(msg))
	}
	return reply.GetValue(), err
}

func (s *site) says(key, id, msg, want string) {
	s.t.Helper()
	if got, err := s.call(key, id, msg); err != nil || got != want {
		s.t.Errorf("%s to %s: %q, %v; wanted %q", msg, key, got, err, want)
	}
}

func (s *site) fails(key, id, msg string, want error, words string) {
	s.t.Helper()
	_, err := s.call(key, id, msg)
	if !errors.Is(err, want) || !strings.Contains(err.Error(), words) || want != active.ErrUncertain && errors.Is(err, active.ErrUncertain) {
		s.t.Errorf("%.20s to %.20s: %v; wanted %v with %q", msg, key, err, want, words)
	}
}

func (s *site) stored(key, want string) {
	s.t.Helper()
	if e, _ := s.member.Dict().Find("entity/notes/state/" + key); string(e.Value) != want {
		s.t.Errorf("%s has the record %q, wanted %q", key, e.Value, want)
	}
}

func (s *site) lives(key string, live bool, starts int) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.live[key] != live || s.starts[key] != starts {
		s.t.Errorf("%s lives: %v, after %d starts; wanted %v, %d", key, s.live[key], s.starts[key], live, starts)
	}
}
