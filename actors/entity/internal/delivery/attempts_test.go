package delivery

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

var ann = storage.Address{Group: "g", Key: "ann"}

func anyKey(string) bool { return true }

// startLog returns the log of a new unit, which has taken over all notes.
func startLog(t *testing.T, dict *gdict.Dict, mayFollowDeath bool) *AttemptLog {
	log := NewAttemptLog(LogConfig{
		Role: t.Context(), Logger: slog.New(slog.DiscardHandler), Dict: dict, Keys: dictstore.PrefixOf("g"), Clock: timing.Uptime{Start: time.Now()},
		Solo: &SoloTurn{}, Limit: 2, Timeout: time.Second, WriteWithin: time.Second, MayFollowDeath: mayFollowDeath, Wake: func(string) {},
	})
	go func() { _ = log.Run() }()
	log.TakeOver(anyKey, func(string) bool { return false })
	return log
}

func TestAttemptsAreCountedAcrossUnits(t *testing.T) {
	for name, c := range map[string]struct {
		setback  *Setback // nil: the member dies
		attempts int
		isParked bool
	}{
		"one failure":           {&Setback{}, 1, false},
		"the limit of failures": {&Setback{}, 2, true},
		"the store fails":       {&Setback{Blame: Store}, 5, false},
		"the key leaves":        {&Setback{KeyIsLeaving: true}, 5, false},
		"two deaths":            {nil, 2, false},
		"three deaths":          {nil, 3, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			dict := startDict(t)
			a, _ := Open(storage.Message{To: ann, Name: WakeName})
			for range c.attempts {
				log := startLog(t, dict, c.setback == nil)
				log.Begin(a)
				if c.setback != nil {
					log.Fail(a, *c.setback)
				}
				time.Sleep(time.Minute)
			}
			log := startLog(t, dict, false)
			time.Sleep(maxCalm)
			if _, waits := log.HoldsBack(a.Message); waits != c.isParked {
				t.Errorf("%s: the message waits: %v", name, waits)
			}
			_, err := log.Retry([]*Attempt{a})
			if _, waits := log.HoldsBack(a.Message); waits || err != nil || len(log.Noted(anyKey)) > 0 {
				t.Errorf("%s: after a retry, the message waits: %v; %v", name, waits, err)
			}
		})
	}
}

// In each life of a member, all messages begin that are not held back. None of them ends before the member dies.
func TestInnocentMessagesAreNotBlamedForDeaths(t *testing.T) {
	live := func(t *testing.T, dict *gdict.Dict, span time.Duration, keys ...string) (begun int) {
		log := startLog(t, dict, true)
		time.Sleep(span)
		for _, key := range keys {
			a, _ := Open(storage.Message{To: storage.Address{Key: key}, Name: WakeName})
			if _, waits := log.HoldsBack(a.Message); !waits {
				log.Await(log.Begin(a))
				begun++
			}
		}
		return begun
	}
	for name, c := range map[string]struct{ seconds, begun []int }{
		"a call kills every 20 s":             {[]int{20, 20, 20, 20, 20, 41}, []int{3, 3, 0, 0, 0, 1}},
		"the first message kills":             {[]int{1, 1, 11, 1}, []int{3, 3, 1, 2}},
		"all kill, and clear each other once": {[]int{1, 1, 11, 1, 60, 1, 60, 200}, []int{3, 3, 1, 2, 1, 0, 1, 0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			dict := startDict(t)
			for i, seconds := range c.seconds {
				if begun := live(t, dict, time.Duration(seconds)*time.Second, "a", "b", "c"); begun != c.begun[i] {
					t.Errorf("%s: %d messages have begun in life %d, wanted %d", name, begun, i+1, c.begun[i])
				}
			}
		})
	}
	if h, _ := (History{Deaths: 2}).Failed(Receiver, "refused"); h.MustRunAlone() {
		t.Error("a message whose handler has returned still runs alone")
	}
}

type permits chan string

func (p permits) TakePermit(key string) bool {
	p <- key
	return true
}

func TestDueKeysAreWokenOnTimeAndInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, due := dictstore.New(startDict(t)), timing.Now().Add(2500*time.Millisecond)
		put := []storage.Message{{To: ann, Due: due}, {To: storage.Address{Group: "g", Key: "bob"}, Due: due}}
		if _, err := store.Commit(t.Context(), storage.Owner{Group: "g"}, storage.Change{Put: put}); err != nil {
			t.Fatal(err)
		}
		limiter, granted := NewLimiter(1), make(permits, 2)
		wake := func(w storage.Wake) { limiter.Request(granted, w.Key) }
		go NewScanner("g").Run(t.Context(), func() (Scope, bool) {
			return Scope{Store: store, WakerOf: func(string) func(storage.Wake) { return wake }}, true
		})
		first := <-granted
		synctest.Wait()
		if first != "ann" || !time.Now().Equal(due) || !limiter.IsAwaited() {
			t.Errorf("%s is woken %v late; another key waits: %v", first, time.Since(due), limiter.IsAwaited())
		}
		limiter.Return()
		if second := <-granted; second != "bob" {
			t.Errorf("%s has got the permit", second)
		}
	})
}

// startDict lets the bubble outlast the goroutine that Proto.Actor starts for a dead letter, which the member's stop may cause.
func startDict(t *testing.T) *gdict.Dict {
	t.Cleanup(func() { time.Sleep(2 * time.Second) })
	return gdicttest.Start(t).Dict()
}
