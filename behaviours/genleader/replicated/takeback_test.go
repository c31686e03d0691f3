package replicated_test

import (
	"bytes"
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

type tally struct{ TakenBack, Downs int }

// tallyOf grants each empty request at once, and counts what it is told to take back. Those requests end with the padding.
func tallyOf(padding string) *replicated.Kind[tally, string, string] {
	return replicated.OfEntries("tally", func(e *replicated.Entry[string, string], s *tally, r string) (string, error) {
		switch r {
		case "back" + padding:
			s.TakenBack++
		case "down" + padding:
			s.Downs++
		default:
			e.Wait("back" + padding)
			e.Answer(e.Index, "Granted", nil)
		}
		return "", nil
	}).OnDown(func(genleader.Member) string { return "down" + padding })
}

func (w *world) wantInImage(part string) {
	w.t.Helper()
	if image := w.image("b"); !strings.Contains(image, part) || strings.Contains(image, "waiters") {
		w.t.Errorf("want %s and no waiter: %.200s", part, image)
	}
}

// ownFrame is nearly the largest size of a request. Such an entry shares its frame with no later one.
const ownFrame = 4<<20 - 32

// loseLeaderAfterLargeEntry lets the followers of "a" get one large entry, and nothing behind it.
func (w *world) loseLeaderAfterLargeEntry() {
	has := map[string]bool{}
	w.lose(func(from, to string, frame []byte) bool {
		if from != "a" || len(frame) < ownFrame {
			return from == "a" && has[to]
		}
		has[to] = true
		return false
	})
}

func TestASessionEndsThoughItsLeaderIsLostBehindOnDown(t *testing.T) {
	kind := tallyOf(strings.Repeat("x", ownFrame))
	inWorld(t, kind, func(w *world) {
		session := must(kind.Session(w.t.Context(), w.member(worker).system))
		w.loseLeaderAfterLargeEntry()
		w.member("a").host.ReportGone(w.member("a").replica.Load(), w.member(worker).self, genleader.ErrGone)
		time.Sleep(30 * time.Second)
		w.is(context.Cause(session), genleader.ErrGone)
		w.wantInImage(`"Downs":2`)
	})
}

func TestAnAnswerIsTakenBackOnceThoughItsLeaderIsLostBeforeTheDismissal(t *testing.T) {
	kind := tallyOf(strings.Repeat("x", ownFrame))
	inWorld(t, kind, func(w *world) {
		w.cutWorkerAtItsAnswer()
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Second)
		defer cancel()
		_, err := kind.Call(ctx, w.member(worker).system, "")
		w.is(err, genleader.ErrUncertain)
		w.loseLeaderAfterLargeEntry()
		time.Sleep(time.Minute)
		w.wantInImage(`"TakenBack":1,`)
	})
}

// No timer fires while a report of a lost answer waits for its turn, and reports that wait too long are repeated.
func TestManyLostAnswersAreTakenBackTogether(t *testing.T) {
	kind := tallyOf("")
	inWorld(t, kind, func(w *world) {
		w.lose(func(_, to string, frame []byte) bool { return to == worker && bytes.Contains(frame, []byte("Granted")) })
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Second)
		defer cancel()
		var callers sync.WaitGroup
		for range 500 {
			callers.Go(func() {
				_, err := kind.Call(ctx, w.member(worker).system, "")
				w.is(err, genleader.ErrUncertain)
			})
		}
		callers.Wait()
		time.Sleep(time.Second)
		w.wantInImage(`"TakenBack":500,`)
	})
}
