package demand

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
)

const (
	testIdle = 2 * time.Second
	latency  = 150 * time.Millisecond // long, so that many frames cross the words
)

// A wire joins two ends. What is on its way when a link ends is lost.
type wire struct {
	mu             sync.Mutex
	session        int // of the present link; 0: there is none
	made           int
	refuses, drops bool // dials; and dials and words
	a, b           *end
}

// An end is a member whose name is its address.
type end struct {
	*wire
	name   string
	peer   *end
	links  *Links
	port   *process.Port
	system *actor.ActorSystem
	turns  chan func()
	echo   *actor.PID
	got    []int64     // by the echo; guarded by mu
	coming []func()    // guarded by mu
	older  bool        // it does not offer to rest
	known  func() Peer // what the directory has at the address of the peer
}

func (e *end) Named(name string) (Peer, bool) { return e.known(), name == e.known().Name }
func (e *end) At(addr string) (Peer, bool)    { return e.known(), addr == e.peer.name }
func (e *end) HangUp(string, string)          {}
func (e *end) Serially(f func())              { e.turns <- f }

// later gives an end a turn after the latency, in order. mu is held.
func (e *end) later(f func()) {
	e.coming = append(e.coming, f)
	time.AfterFunc(latency, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.turns <- e.coming[0]
		e.coming = e.coming[1:]
	})
}

func (e *end) send(arrive func()) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	session := e.session
	if session == 0 {
		return errors.New("no link")
	}
	e.peer.later(func() {
		if now, _, _ := e.state(); now == session {
			arrive()
		}
	})
	return nil
}

func (e *end) Carry(_ string, frame []byte) error {
	frame = slices.Clone(frame)
	return e.send(func() { e.peer.port.Arrived(e.name, frame) })
}

func (e *end) Say(_ string, word Word) {
	e.mu.Lock()
	drops := e.drops
	e.mu.Unlock()
	if !drops {
		_ = e.send(func() { e.peer.links.Heard(e.name, e.name, word) })
	}
}

func (e *end) Dial(name, addr string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.refuses:
		e.later(func() { e.links.Refused(name, addr) })
	case e.session == 0 && !e.drops:
		e.made++
		e.session = e.made
		e.later(func() { e.links.Up(name, addr, !e.peer.older) })
		e.peer.later(func() { e.peer.links.Up(e.name, e.name, !e.older) })
	}
}

func (e *end) End(string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.session != 0 {
		e.session = 0
		e.later(func() { e.links.Down(e.peer.name, e.peer.name) })
		e.peer.later(func() { e.peer.links.Down(e.name, e.name) })
	}
}

func (e *end) state() (session, made int, got []int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.session, e.made, slices.Clone(e.got)
}

func (w *wire) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (e *end) receive(_ actor.Context, message any) {
	switch m := message.(type) {
	case *wrapperspb.Int64Value:
		e.set(func() { e.got = append(e.got, m.GetValue()) })
	case *process.Request:
		time.AfterFunc(time.Duration(m.Body.(*wrapperspb.Int64Value).GetValue()), func() { process.Respond(m.From, m.Body, nil) })
	}
}

// call asks the peer for an answer after a time.
func (e *end) call(after time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	defer cancel()
	_, err := process.Call[*wrapperspb.Int64Value](ctx, e.system, e.far(), wrapperspb.Int64(int64(after)))
	return err
}

func (e *end) far() *actor.PID { return actor.NewPID(e.peer.name, e.peer.echo.GetId()) }

// watch ties a new actor to the peer's echo, and returns a channel that is closed when it hears of an end.
func (e *end) watch(tie func(actor.Context)) <-chan struct{} {
	told := make(chan struct{})
	tell := sync.OnceFunc(func() { close(told) })
	e.spawn(tie, tell, func(_ actor.Context, message any) {
		if _, is := message.(*process.Down); is {
			tell()
		}
	})
	return told
}

func (e *end) spawn(begin func(actor.Context), ended func(), receive func(actor.Context, any)) *actor.PID {
	return e.system.Root.Spawn(process.Props(func(ctx actor.Context) process.Machine[int, any, any] {
		begin(ctx)
		return process.Machine[int, any, any]{
			Lift:    func(ctx actor.Context) (any, bool) { return ctx.Message(), true },
			Step:    func(n int, message any) (int, []any) { return n, []any{message} },
			Perform: receive, Terminate: func(error) { ended() },
		}
	}))
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func onWire(t *testing.T, f func(t *testing.T, w *wire)) {
	actorstest.Run(t, func(t *testing.T, _ *actor.ActorSystem) {
		w := &wire{}
		w.a, w.b = &end{wire: w, name: "a:1"}, &end{wire: w, name: "b:1"}
		w.a.peer, w.b.peer = w.b, w.a
		for _, e := range []*end{w.a, w.b} {
			e.known = func() Peer { return Peer{e.peer.name, e.peer.name, 1} }
			e.system, e.turns = actorstest.System(), make(chan func(), 1<<12)
			e.system.ProcessRegistry.Address = e.name
			e.links = New(e, e, testIdle)
			e.port = process.Connect(e.system, e.links)
			e.links.Serve(e.port)
			e.echo = e.spawn(func(actor.Context) {}, func() {}, e.receive)
			go func() {
				for turn := <-e.turns; turn != nil; turn = <-e.turns {
					turn()
				}
			}()
			defer func() { e.turns <- nil }()
		}
		f(t, w)
		for _, e := range []*end{w.a, w.b} {
			e.links.Close()
			e.port.Close()
		}
		time.Sleep(time.Minute)
	})
}

func TestNoMessageIsLostWhileLinksComeAndGo(t *testing.T) {
	for seed := range uint64(4) {
		onWire(t, func(t *testing.T, w *wire) {
			dice, sent := rand.New(rand.NewPCG(seed, 0)), map[*end][]int64{}
			for n := range int64(300) {
				time.Sleep(time.Duration(dice.Int64N(int64(2 * testIdle))))
				from := []*end{w.a, w.b}[dice.IntN(2)]
				if dice.IntN(4) > 0 {
					from.system.Root.Send(from.far(), wrapperspb.Int64(n))
					sent[from.peer] = append(sent[from.peer], n)
				} else if err := from.call(0); err != nil {
					t.Fatalf("seed %d, call %d: %v", seed, n, err)
				}
			}
			time.Sleep(3 * testIdle)
			for to, want := range sent {
				if session, made, got := to.state(); !slices.Equal(got, want) || made < 50 || session != 0 {
					t.Errorf("seed %d: %d of %d messages have arrived over %d links; one is left: %v", seed, len(got), len(want), made, session != 0)
				}
			}
		})
	}
}

// TestWhatIsUnderWayKeepsALink begins each thing at every moment around the end of an idle link.
func TestWhatIsUnderWayKeepsALink(t *testing.T) {
	long.Test(t)
	const lasts = 10 * testIdle
	for name, begin := range map[string]func(*end) (ended <-chan struct{}){
		"a monitor": func(e *end) <-chan struct{} {
			return e.watch(func(ctx actor.Context) { process.Monitor(ctx, e.far()) })
		},
		"a link": func(e *end) <-chan struct{} { return e.watch(func(ctx actor.Context) { process.Link(ctx, e.far()) }) },
		"a call": func(e *end) <-chan struct{} {
			ended := make(chan struct{})
			go func() { _ = e.call(2 * lasts); close(ended) }()
			return ended
		},
	} {
		for after := testIdle; after < 2*testIdle; after += latency {
			onWire(t, func(t *testing.T, w *wire) {
				w.b.system.Root.Send(w.b.far(), wrapperspb.Int64(0))
				time.Sleep(after)
				ended := begin(w.a)
				time.Sleep(lasts)
				if session, _, _ := w.a.state(); session == 0 || isClosed(ended) {
					t.Fatalf("%s after %v: it has ended: %v; session %d", name, after, isClosed(ended), session)
				}
				w.a.End("")
				if time.Sleep(time.Second); !isClosed(ended) {
					t.Errorf("%s after %v has outlasted the loss of its link", name, after)
				}
			})
		}
	}
}

func TestACallToAMemberOutOfReachIsKnownToBeUnsent(t *testing.T) {
	for name, c := range map[string]struct {
		fault  func(*wire)
		within time.Duration
	}{
		"its port is closed": {func(w *wire) { w.refuses = true }, latency},
		"it is silent":       {func(w *wire) { w.drops = true }, patience + tick},
	} {
		onWire(t, func(t *testing.T, w *wire) {
			w.set(func() { c.fault(w) })
			began, down := time.Now(), w.a.watch(func(ctx actor.Context) { process.Monitor(ctx, w.a.far()) })
			w.a.system.Root.Send(w.a.far(), wrapperspb.Int64(1))
			err := w.a.call(0)
			if _, unsent := errors.AsType[*process.UnsentError](err); !unsent || !errors.Is(err, process.ErrNodeDown) || time.Since(began) > c.within {
				t.Errorf("%s: after %v: %v", name, time.Since(began), err)
			}
			time.Sleep(latency)
			if _, reachable := w.a.links.AddressOf(w.b.name); reachable || !isClosed(down) {
				t.Errorf("%s: it counts as reachable: %v; the monitor has fired: %v", name, reachable, isClosed(down))
			}
			w.set(func() { w.refuses, w.drops = false, false })
			time.Sleep(2 * testIdle)
			if err := w.a.call(0); err != nil {
				t.Errorf("%s, and is back: %v", name, err)
			}
			if _, _, got := w.b.state(); len(got) > 0 {
				t.Errorf("%s: a message that was given up has arrived", name)
			}
		})
	}
}

func TestWhenALinkEndsWithoutAgreement(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*wire)
		ends   bool
	}{
		"the peer is of an older release": {func(w *wire) { w.a.older, w.b.older, w.drops = true, true, false }, false},
		"the words are lost":              {func(w *wire) { time.AfterFunc(time.Second, func() { w.set(func() { w.drops = true }) }) }, true},
	} {
		onWire(t, func(t *testing.T, w *wire) {
			w.set(func() { c.change(w) })
			if err := w.a.call(0); err != nil {
				t.Fatal(err)
			}
			time.Sleep(5 * testIdle)
			if session, _, _ := w.a.state(); (session == 0) != c.ends {
				t.Errorf("%s: the session is %d", name, session)
			}
		})
	}
}

func TestALinkEndsWhenItsAddressGoesToAnotherMember(t *testing.T) {
	onWire(t, func(t *testing.T, w *wire) {
		heir := time.Now().Add(testIdle)
		w.a.known = func() Peer {
			if time.Now().After(heir) {
				return Peer{"heir", w.b.name, 1}
			}
			return Peer{w.b.name, w.b.name, 1}
		}
		down := w.a.watch(func(ctx actor.Context) { process.Monitor(ctx, w.a.far()) })
		time.Sleep(testIdle + time.Millisecond)
		w.set(func() { w.drops = true }) // the former member dials no more
		if _, reachable := w.a.links.AddressOf("heir"); reachable || isClosed(down) {
			t.Errorf("over the link to the former member, the heir counts as reachable: %v", reachable)
		}
		time.Sleep(2 * tick)
		if _, reachable := w.a.links.AddressOf("heir"); !reachable || !isClosed(down) {
			t.Errorf("the heir is reachable: %v; the monitor has fired: %v", reachable, isClosed(down))
		}
	})
}
