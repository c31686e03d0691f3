package entity_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// ways are the ways in which a turn can go. Each message has a mark of its own, which ends in a comma.
var ways = play{
	"add":    (*puppet).say,
	"quit":   func(p *puppet) genserver.Return { return genserver.StopReply(nil, text(p.text)) },
	"die":    func(*puppet) genserver.Return { return genserver.Stop(errRefused) },
	"panic":  func(*puppet) genserver.Return { panic("spilt") },
	"nobody": func(*puppet) genserver.Return { return genserver.ReplyError(active.ErrNobody) },
	"slow":   sleeps(30 * time.Millisecond),
	"hang":   sleeps(300 * time.Millisecond),
	"never":  func(*puppet) genserver.Return { return genserver.NoReply() },
	"later":  answersLater,
	"share": func(p *puppet) genserver.Return {
		p.Interleave()
		return answersLater(p)
	},
	"tick": does(func(p *puppet) { process.After(p.ctx, time.Millisecond, struct{}{}) }),
	"send": does(func(p *puppet) { p.Send(at("sink"), text("sunk "+p.Key()+":"+p.arg)) }),
	"sunk": func(p *puppet) genserver.Return {
		if p.seen.count("sink:sunk "+p.arg) == 1 && len(p.text)%3 == 0 {
			panic("once")
		}
		return p.say()
	},
}

func answersLater(p *puppet) genserver.Return {
	from := p.from
	time.AfterFunc(10*time.Millisecond, func() { genserver.Answer(from, text("")) })
	return genserver.NoReply()
}

// TestEveryWayOfATurnKeepsThePromises mixes all ways with passivation, restarts and failed writes. What was acknowledged is stored once,
// what was refused is not stored, and the durable messages are those of the stored turns, in their order.
func TestEveryWayOfATurnKeepsThePromises(t *testing.T) {
	keys := []string{"a", "b", "c"}
	verbs := strings.Fields("add add add send send send send quit die panic nobody slow hang never later later share share tick")
	for seed := range uint64(24) {
		c := entity.Config{Timeout: 200 * time.Millisecond, Idle: 40 * time.Millisecond, Max: 3 + int(seed%2), Batch: seed >= 12}
		perform(t, c, ways, func(t *testing.T, s stage) {
			var (
				clients  sync.WaitGroup
				outcomes sync.Map // of each call, by KEY:MARK
			)
			for client := range uint64(4) {
				clients.Go(func() {
					d := rand.New(rand.NewPCG(seed, client))
					for i := range 40 {
						key, verb := keys[d.IntN(len(keys))], verbs[d.IntN(len(verbs))]
						mark := fmt.Sprintf("%s%d.%d", verb, client, i)
						how := d.IntN(3)
						if how == 0 {
							_ = s.Cast(t.Context(), key, text(verb+" "+mark+","))
							continue
						}
						id := mark
						if how == 1 || verb == "hang" || verb == "never" {
							id = ""
						}
						_, err := s.call(key, id, verb+" "+mark+",")
						outcomes.Store(key+":"+mark, err)
					}
				})
			}
			for i := range 6 {
				time.Sleep(300 * time.Millisecond)
				if i%2 == 0 {
					s.restart()
					continue
				}
				s.member.Fail(genleader.ErrNoLeader)
				time.Sleep(20 * time.Millisecond)
				s.member.Fail(nil)
			}
			clients.Wait()
			actorstest.Sleep(20 * time.Second)
			judgeWays(t, s, seed, keys, &outcomes)
		})
	}
}

func judgeWays(t *testing.T, s stage, seed uint64, keys []string, outcomes *sync.Map) {
	marksOf := func(key string) []string {
		record, _ := s.member.Dict().Find("entity/notes/state/" + key)
		return strings.FieldsFunc(string(record.Value), func(r rune) bool { return r == ',' || r == '"' })
	}
	stored := map[string]int{}
	for _, key := range keys {
		var sent []string
		for _, mark := range marksOf(key) {
			if stored[key+":"+mark]++; stored[key+":"+mark] > 1 {
				t.Errorf("seed %d: %s is doubled in %s", seed, mark, key)
			}
			if strings.HasPrefix(mark, "send") {
				sent = append(sent, key+":"+mark)
			}
		}
		sunk := slices.DeleteFunc(marksOf("sink"), func(mark string) bool { return !strings.HasPrefix(mark, key+":") })
		if len(sent) == 0 || !slices.Equal(sent, sunk) {
			t.Errorf("seed %d: %s has sent %v, and %v have arrived", seed, key, sent, sunk)
		}
	}
	for mark, outcome := range outcomes.Range {
		err, _ := outcome.(error)
		if isStored := stored[mark.(string)] > 0; isStored != (err == nil) && !errors.Is(err, active.ErrUncertain) {
			t.Errorf("seed %d: %s has the outcome %v, and is stored: %v", seed, mark, err, isStored)
		}
	}
	if g := s.stats(); g != (entityhost.GroupStats{Group: "notes", IDsLast: g.IDsLast, Recent: g.Recent, RecentFailed: g.RecentFailed, RecentFailedKeys: g.RecentFailedKeys, Outcomes: g.Outcomes}) {
		t.Errorf("seed %d: at rest: %+v", seed, g)
	}
	s.hasNoMessages()
}
