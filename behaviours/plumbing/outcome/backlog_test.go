package outcome

import (
	"errors"
	"testing"
	"time"
)

func TestOnlyAnImpatientCallThatWouldWaitInVainIsDoomed(t *testing.T) {
	for name, c := range map[string]struct {
		unanswered, answered, longest int
		second                        any
		hasAmpleTime                  bool
		want                          Wait
	}{
		"a long mailbox that serves nobody": {unanswered: 10, longest: 10, second: "poll", want: Doomed},
		"a patient caller":                  {unanswered: 10, longest: 10, second: "poll", hasAmpleTime: true, want: InTime},
		"the first call of another type":    {unanswered: 10, longest: 10, second: 7, want: InTime},
		"a short mailbox":                   {unanswered: 10, longest: 9, second: "poll", want: Prompt},
		"few callers have given up":         {unanswered: 9, longest: 10, second: "poll", want: Prompt},
		"somebody is served":                {unanswered: 10, answered: 1, longest: 10, second: "poll", want: Prompt},
	} {
		tally := &Tally{}
		tally.AddMany(c.unanswered, Unanswered, "", errors.New("late"))
		tally.AddMany(c.answered, Answered, "", nil)
		tally.LookBehind(func() int { return c.longest })
		tally.Foresee(Prompt, "poll", false)
		if got := tally.Foresee(Prompt, c.second, c.hasAmpleTime); got != c.want {
			t.Errorf("%s: the wait is %d", name, got)
		}
	}
}

func TestDoomedCallsAreSkippedForAMinuteAtATime(t *testing.T) {
	var o overload
	for second := range int64(82) {
		var skips bool
		o, skips = o.after(Doomed, time.Unix(second, 0))
		if want := second > 10 && second <= 70; skips != want {
			t.Errorf("after %d s, skips is %t", second, skips)
		}
	}
}

func TestACallWithAmpleTimeIsNotLate(t *testing.T) {
	for within, want := range map[time.Duration]time.Duration{2 * time.Second: time.Second, 30 * time.Second: 25 * time.Second} {
		if got := LateAfter(within); got != want {
			t.Errorf("a call of %v is late after %v", within, got)
		}
	}
}
