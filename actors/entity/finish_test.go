package entity_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

// onEachStore runs a test with the dictionary, and with a store outside of the cluster.
func onEachStore(t *testing.T, c entity.Config, verbs play, f func(*testing.T, stage)) {
	t.Run("dictionary", func(t *testing.T) { perform(t, c, verbs, f) })
	t.Run("memory", func(t *testing.T) {
		c.Store = storetest.NewMemory()
		perform(t, c, verbs, f)
	})
}

func (s *site) pending(key string, want int) {
	s.t.Helper()
	if in, err := s.Inspect(s.t.Context(), key); err != nil || len(in.Pending) != want {
		s.t.Errorf("%s has the messages %+v, wanted %d; %v", key, in.Pending, want, err)
	}
}

func (p *puppet) after(d time.Duration, then func()) {
	p.ctx.ReenterAfter(actor.NewFuture(p.ctx.ActorSystem(), d), func(any, error) { then() })
}

// pays sends the rest of its message to b.
func pays(p *puppet) genserver.Return {
	p.Send(at("b"), text(strings.ReplaceAll(p.arg, "_", " ")))
	return genserver.Reply(text(""))
}

// A credit is booked in two halves, "(" and ")", or only in the second.
func TestAMessageIsDoneWhenItsContinuationsAre(t *testing.T) {
	verbs := play{"pay": pays, "book": does(func(p *puppet) {
		p.after(2*time.Second, func() { p.after(2*time.Second, func() { p.text += ")" }) })
	})}
	for first, want := range map[string]string{"": ")", "(": "()"} {
		for name, meanwhile := range map[string]func(stage){
			"nothing":   func(stage) {},
			"a restart": func(s stage) { s.restart() },
			"a cast and a restart": func(s stage) {
				s.casts("b", "read")
				actorstest.Sleep(2 * time.Second)
				s.restart()
			},
		} {
			t.Run(first+name, func(t *testing.T) {
				onEachStore(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
					s.says("a", "", "pay book_"+first, "")
					actorstest.Sleep(time.Second / 2)
					s.pending("b", 1)
					meanwhile(s)
					actorstest.Sleep(10 * time.Second)
					s.restart()
					s.says("b", "", "read", want)
					s.pending("b", 0)
				})
			})
		}
	}
}

func TestAHalfHandledMessageMayCompleteItsOwnFuture(t *testing.T) {
	verbs := play{"pay": pays, "book": does(func(p *puppet) {
		f := actor.NewFuture(p.ctx.ActorSystem(), time.Second)
		p.ctx.Send(f.PID(), ")")
		p.ctx.ReenterAfter(f, func(result any, _ error) { p.text += fmt.Sprint(result) })
	})}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "", "pay book_(", "")
		actorstest.Sleep(0)
		s.stored("b", `"()"`)
	})
}

func TestCallsPassAMessageThatHasChangedNothingYet(t *testing.T) {
	verbs := play{"pay": pays, "book": does(func(p *puppet) { p.after(time.Second, func() { p.text += ")" }) })}
	for first, want := range map[string]string{"": "x", "(": "()x"} {
		perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
			s.says("a", "", "pay book_"+first, "")
			actorstest.Sleep(time.Second / 2)
			s.says("b", "", "add x", want)
		})
	}
}

func TestAMessageWhoseHandlingFailsStays(t *testing.T) {
	for words, fail := range map[string]func(*puppet) genserver.Return{
		"refused":     func(*puppet) genserver.Return { return genserver.ReplyError(errRefused) },
		"unsupported": func(p *puppet) genserver.Return { return genserver.Defaults{}.HandleCast(p.ctx, p.arg) },
		"responded":   does(func(p *puppet) { p.ctx.Respond(errors.New("responded")) }),
		"Stash":       does(func(p *puppet) { p.ctx.Stash() }),
		"late panic":  does(func(p *puppet) { p.after(time.Millisecond, func() { panic("late panic") }) }),
		"late exit":   does(func(p *puppet) { p.after(time.Millisecond, func() { process.Exit(p.ctx, errors.New("late exit")) }) }),
		"late error":  does(func(p *puppet) { p.after(time.Millisecond, func() { p.ctx.Respond(errors.New("late error")) }) }),
		"in time":     does(func(p *puppet) { p.after(2*time.Second, func() { p.text += "late" }) }),
		"without an answer": func(p *puppet) genserver.Return {
			p.after(time.Millisecond, func() {})
			return genserver.Stop(nil)
		},
	} {
		t.Run(words, func(t *testing.T) {
			var mended atomic.Bool
			verbs := play{"pay": pays, "risk": func(p *puppet) genserver.Return {
				if p.Send(at("c"), text("add sent")); mended.Load() {
					return p.say()
				}
				return fail(p)
			}}
			onEachStore(t, entity.Config{Timeout: time.Second}, verbs, func(t *testing.T, s stage) {
				mended.Store(false)
				s.says("a", "", "pay risk_!", "")
				actorstest.Sleep(20 * time.Second)
				s.says("b", "", "read", "")
				if g := s.stats(); g.Failing != 1 || !strings.Contains(g.OldestFailing.Why, words) {
					t.Errorf("%+v", g)
				}
				mended.Store(true)
				actorstest.Sleep(time.Minute)
				s.says("b", "", "read", "!")
				s.says("c", "", "read", "sent")
			})
		})
	}
}

// Each way of asking a PID gets its answer only when the change is stored, and none if it is not.
func TestAnAnswerByPIDWaitsForTheStore(t *testing.T) {
	plain := func(answer func(actor.Context, any)) *actor.Props {
		return actor.PropsFromProducer(func() actor.Actor {
			var kept string
			return actor.ReceiveFunc(func(c actor.Context) {
				switch msg := c.Message().(type) {
				case *actor.Started:
					_ = entity.From(c).Keep(&kept)
				case *wrapperspb.StringValue:
					_, arg, _ := strings.Cut(msg.GetValue(), " ")
					kept += arg
					answer(c, text(kept))
				}
			})
		})
	}
	call := func(verb string) func(*site, *actor.PID) (any, error) {
		return func(s *site, pid *actor.PID) (any, error) {
			return process.Call[any](context.Background(), s.system, pid, text(verb+" x"))
		}
	}
	future := func(s *site, pid *actor.PID) (any, error) {
		answer, err := s.system.Root.RequestFuture(pid, text("add x"), 5*time.Second).Result()
		if refusal, is := answer.(error); is {
			return nil, refusal
		}
		return answer, err
	}
	request := func(s *site, pid *actor.PID) (any, error) {
		answers := make(chan any, 1)
		child := s.system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			switch msg := c.Message().(type) {
			case *actor.Started:
				c.Request(pid, text("add x"))
			case *wrapperspb.StringValue:
				answers <- msg
			}
		}))
		defer s.system.Root.Stop(child)
		select {
		case answer := <-answers:
			return answer, nil
		case <-time.After(5 * time.Second):
			return nil, process.ErrTimeout
		}
	}
	responds, sends := plain(actor.Context.Respond), plain(func(c actor.Context, msg any) { c.Send(c.Sender(), msg) })
	later := plain(func(c actor.Context, msg any) {
		c.ReenterAfter(actor.NewFuture(c.ActorSystem(), time.Millisecond), func(any, error) { c.Respond(msg) })
	})
	requests := plain(func(c actor.Context, msg any) { c.Request(c.Sender(), msg) })
	saves := plain(func(c actor.Context, msg any) {
		if sender := c.Sender(); strings.HasPrefix(sender.GetId(), "future") {
			time.AfterFunc(time.Millisecond, func() { c.Send(sender, msg) })
		} else {
			c.Respond(msg)
		}
	})
	// A caller that has waited for some time watches the actor, and asks a plain one whether it has handled the call.
	slowly := plain(func(c actor.Context, msg any) {
		time.Sleep(time.Second)
		c.Respond(msg)
	})
	quitsSlowly := genserver.Props(func() genserver.Server {
		return &puppet{seen: &journal{}, play: play{"quit": func(p *puppet) genserver.Return {
			time.Sleep(time.Second)
			return genserver.StopReply(nil, text(p.text))
		}}}
	})
	for name, way := range map[string]struct {
		props *actor.Props
		ask   func(*site, *actor.PID) (any, error)
	}{
		"server, Call": {nil, call("add")}, "server, StopReply": {nil, call("quit")}, "server, RequestFuture": {nil, future},
		"Respond, Call": {responds, call("add")}, "Respond, RequestFuture": {responds, future}, "Respond, Request": {responds, request},
		"Send, Request": {sends, request}, "Send, RequestFuture": {sends, future}, "continuation, Request": {later, request},
		"Request, Request": {requests, request}, "later Send, RequestFuture": {saves, future},
		"slow Respond, Call": {slowly, call("add")}, "slow StopReply": {quitsSlowly, call("quit")},
	} {
		t.Run(name, func(t *testing.T) {
			db := &database{Store: storetest.NewMemory()}
			runProps(t, way.props, entity.Config{Store: db}, func(t *testing.T, s *site) {
				pid := s.system.NewLocalPID("entity/notes/a")
				s.says("a", "", "read", "")
				db.slow.Store(true)
				answer, err := way.ask(s, pid)
				record, _ := db.Load(t.Context(), at("a"))
				if got, _ := answer.(*wrapperspb.StringValue); got.GetValue() != "x" || err != nil || string(record.State) != `"x"` {
					t.Errorf("the answer is %v, %v, and the record %q", answer, err, record.State)
				}
				s.says("a", "", "read", "x")
				db.down.Store(true)
				if answer, err := way.ask(s, pid); err == nil {
					t.Errorf("nothing is stored, and the answer is %v", answer)
				}
			})
		})
	}
}

// The entity has changed its state for a call, and waits for its child, which asks the entity first.
func TestAChildMayAskItsEntityDuringACall(t *testing.T) {
	verbs := play{"ask": func(p *puppet) genserver.Return {
		from, system, self := p.from, p.ctx.ActorSystem(), p.ctx.Self()
		go func() {
			answer, err := process.Call[any](context.Background(), system, self, text("add y"))
			process.Respond(from, answer, err)
		}()
		return genserver.NoReply()
	}}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.says("a", "1", "ask x", "xy")
		s.member.Fail(genleader.ErrNoLeader)
		s.fails("a", "", "ask z", active.ErrUncertain, "has not confirmed the write")
		s.member.Fail(nil)
	})
}

func TestDeleteLeavesNothingOfAKey(t *testing.T) {
	verbs := play{
		"remind": does(func(p *puppet) {
			for i := range 10 {
				p.Send(p.Address(), text("add secret"), entity.After(time.Hour))
				p.Send(p.Address(), text("add secret"), entity.Named(fmt.Sprint(p.arg, i)), entity.Every(time.Hour))
			}
		}),
		"owe": does(func(p *puppet) { p.Send(at("a"), text("add owed"), entity.After(time.Hour)) }),
		"delete": func(p *puppet) genserver.Return {
			p.Send(at("c"), text("add bye"))
			p.Delete()
			return genserver.Reply(text("deleted"))
		},
		"expire":    does(func(p *puppet) { p.Send(p.Address(), text("delete"), entity.Named("n"), entity.Every(time.Second)) }),
		"terminate": does(func(p *puppet) { p.text += "." }),
	}
	for how, remove := range map[string]func(stage){
		"a call": func(s stage) {
			s.says("a", "3", "delete", "deleted")
			s.says("a", "3", "delete", "deleted")
		},
		"a reminder": func(s stage) { s.casts("a", "expire") },
	} {
		t.Run(how, func(t *testing.T) {
			onEachStore(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
				s.says("a", "1", "remind secret", "secret")
				s.says("a", "2", "remind 2", "secret2")
				s.says("b", "1", "owe", "")
				remove(s)
				actorstest.Sleep(3 * time.Second)
				if in, err := s.Inspect(t.Context(), "a"); err != nil || in.State != nil || len(in.Pending) != 1 || in.Pending[0].From != at("b") {
					t.Errorf("%+v, %v", in, err)
				}
				for e := range s.member.Dict().View().Scan(gdict.Range{}) {
					if strings.Contains(string(e.Value), "secret") {
						t.Errorf("%s is left", e.Key)
					}
				}
				s.fails("a", "1", "remind secret", entity.ErrDeleted, "")
				s.says("b", "1", "owe", "")
				s.says("c", "", "read", "bye")
				s.says("a", "", "add new", "new")
			})
		})
	}
}

func TestDeleteNeedsARedactor(t *testing.T) {
	perform(t, entity.Config{Store: struct{ entity.Store }{storetest.NewMemory()}}, play{"delete": does((*puppet).Delete)}, func(_ *testing.T, s stage) {
		s.says("a", "", "add x", "x")
		s.fails("a", "", "delete", process.ErrUnsupported, "Redactor")
		s.says("a", "", "read", "x")
	})
}

func TestARequestThatIsTooLargeIsNotSent(t *testing.T) {
	perform(t, entity.Config{}, nil, func(_ *testing.T, s stage) {
		s.fails("a", "1", strings.Repeat("x", 32<<20), entity.ErrTooLarge, "may have")
		s.saw("a:init", 0)
	})
}

func TestOptionsOfSendInPairs(t *testing.T) {
	const never = -1
	whens := map[string]struct {
		option func() entity.SendOption
		first  time.Duration
	}{
		"none":       {func() entity.SendOption { return entity.Named("n") }, never},
		"After(0)":   {func() entity.SendOption { return entity.After(0) }, 0},
		"After(-1s)": {func() entity.SendOption { return entity.After(-time.Second) }, 0},
		"After(1s)":  {func() entity.SendOption { return entity.After(time.Second) }, time.Second},
		"At(zero)":   {func() entity.SendOption { return entity.At(time.Time{}) }, 0},
		"At(now)":    {func() entity.SendOption { return entity.At(time.Now()) }, 0},
	}
	for name, when := range whens {
		var (
			mu    sync.Mutex
			times []time.Time
		)
		verbs := play{
			"every": does(func(p *puppet) {
				p.Send(at("b"), text("tick"), entity.Every(time.Minute), when.option(), entity.Named("n"))
			}),
			"tick": does(func(*puppet) {
				mu.Lock()
				defer mu.Unlock()
				times = append(times, time.Now())
			}),
		}
		perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
			s.says("a", "", "every", "")
			first := time.Now().Add(when.first)
			if when.first == never {
				first = time.Now().Add(time.Minute)
			}
			actorstest.Sleep(time.Until(first) + 90*time.Second)
			mu.Lock()
			defer mu.Unlock()
			if len(times) != 2 || !times[0].Equal(first) || times[1].Sub(first) != time.Minute {
				t.Errorf("%s: at %v, wanted %v and a minute later", name, times, first)
			}
		})
	}
}
