package delivery

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// A box is an inbox of numbered messages, in its order.
type box struct {
	letters []Letter[int]
	fails   map[int]bool
	last    int
}

func order(a, b Letter[int]) int {
	rank := map[bool]int{true: 1}
	return cmp.Or(cmp.Compare(rank[a.Timed], rank[b.Timed]), cmp.Compare(a.Message, b.Message))
}

func (b *box) put(from string, timed bool) int {
	b.last++
	l := Letter[int]{Message: b.last, From: Sender{Key: from}, Timed: timed}
	i, _ := slices.BinarySearchFunc(b.letters, l, order)
	b.letters = slices.Insert(b.letters, i, l)
	return b.last
}

// pass calls handled with each message that takes effect, and returns how the pass has ended.
func (b *box) pass(t *testing.T, isAwaited bool, handled func(Letter[int])) Action {
	var p Pass[int]
	failed := map[int]bool{}
	for range 100_000 {
		switch step := p.Next(func(l *Letter[int]) bool { return failed[l.Message] }, isAwaited); step.Action {
		case ReadAll:
			p.Read(slices.Clone(b.letters[:min(len(b.letters), step.Limit)]))
		case ReadTimed:
			after := cmp.Or(step.Letter, &Letter[int]{Timed: true})
			i, _ := slices.BinarySearchFunc(b.letters, Letter[int]{Timed: true, Message: after.Message + 1}, order)
			p.Read(slices.Clone(b.letters[i:min(len(b.letters), i+step.Limit)]))
		case Deliver:
			l := *step.Letter
			if failed[l.Message] = b.fails[l.Message]; failed[l.Message] {
				p.Keep(step.Letter)
				continue
			}
			i, has := slices.BinarySearchFunc(b.letters, l, order)
			overtakes := !l.Timed && slices.ContainsFunc(b.letters[:i], func(earlier Letter[int]) bool { return earlier.From == l.From })
			if !has || overtakes {
				t.Fatalf("%+v is stored: %v; it overtakes: %v", l, has, overtakes)
			}
			b.letters = slices.Delete(b.letters, i, i+1)
			handled(l)
		case Finish, GiveUp, Yield:
			return step.Action
		}
	}
	t.Fatal("the pass does not end")
	return 0
}

func TestAPassDeliversAllThatNeedNotWait(t *testing.T) {
	for seed := range uint64(200) {
		dice, b := rand.New(rand.NewPCG(seed, 0)), &box{fails: map[int]bool{}}
		blocked, stay := map[string]bool{}, 0
		for range dice.IntN(400) {
			from, timed, fails := fmt.Sprint(dice.IntN(5)), dice.IntN(1+int(seed%4)) == 0, dice.IntN(1+int(seed)) == 0
			b.fails[b.put(from, timed)] = fails
			if blocked[from] = blocked[from] || (fails && !timed); fails || (blocked[from] && !timed) {
				stay++
			}
		}
		if end := b.pass(t, false, func(Letter[int]) {}); end != Finish || len(b.letters) != stay {
			t.Fatalf("seed %d: the end is %v; %d messages stay, wanted %d", seed, end, len(b.letters), stay)
		}
	}
}

func TestNeitherKindStarvesTheOther(t *testing.T) {
	for _, floodIsTimed := range []bool{false, true} {
		b, n, rare := &box{}, 0, 0
		for range 1000 {
			b.put("flood", floodIsTimed)
		}
		b.pass(t, false, func(l Letter[int]) {
			if n++; n == 100 {
				rare = b.put("rare", !floodIsTimed)
			}
			if l.Message == rare && n > 100+Page+1 {
				t.Errorf("behind timed ones: %v; it comes as number %d", floodIsTimed, n)
			}
		})
		if n != 1001 {
			t.Errorf("%d were delivered", n)
		}
	}
}

func TestAPassEndsEarly(t *testing.T) {
	b := &box{fails: map[int]bool{1: true}}
	for range MaxPage {
		b.put("jammed", false)
	}
	b.put("behind", false)
	for range 3 * Page {
		b.put("timed", true)
	}
	for _, want := range []struct {
		isAwaited bool
		end       Action
		left      int
	}{{true, Yield, MaxPage + 1 + 2*Page}, {false, GiveUp, MaxPage + 1}} {
		if end := b.pass(t, want.isAwaited, func(Letter[int]) {}); end != want.end || len(b.letters) != want.left {
			t.Errorf("%v with %d messages left, wanted %+v", end, len(b.letters), want)
		}
	}
}

func TestAGateLetsKeysInInTheirOrder(t *testing.T) {
	g, got := Gate[string]{Limit: 2}, ""
	for _, key := range "abcdc...e" {
		if key != '.' {
			got += map[bool]string{true: string(key), false: "-"}[g.Enter(string(key))]
		} else if next, has := g.Leave(); has {
			got += next
		}
	}
	if got != "ab---cde" || g.IsAwaited() || g.Enter("f") {
		t.Error(got)
	}
}

func TestOnlyTheReceiversFailuresAndDeathsPark(t *testing.T) {
	var (
		h      History
		pause  time.Duration
		pauses []time.Duration
	)
	for range 12 {
		h, pause = h.Failed(Store, "down")
		pauses = append(pauses, pause)
	}
	if h = h.Inherited(time.Time{}); h.IsExhausted(1) || pauses[0] != 100*time.Millisecond || pauses[3] != 800*time.Millisecond || pauses[11] != time.Minute {
		t.Errorf("%+v after %v", h, pauses)
	}
	if failed, _ := h.Failed(Receiver, "no"); !failed.IsExhausted(1) || failed.IsExhausted(2) {
		t.Errorf("%+v", failed)
	}
	for deaths := 1; deaths <= 3; deaths++ {
		h.Begun = true
		if h = h.Inherited(time.Time{}).Inherited(time.Time{}); h.Attempts != 12+deaths || h.IsExhausted(1) != (deaths == 3) || h.MustRunAlone() != (deaths >= 2) {
			t.Errorf("%+v", h)
		}
	}
}
