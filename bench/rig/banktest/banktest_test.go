package banktest

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheJudgeFindsEachFault(t *testing.T) {
	for want, spoil := range map[string]func(*Statement, *[]Receipt){
		"":                   func(*Statement, *[]Receipt) {},
		"have 1 cents":       func(s *Statement, _ *[]Receipt) { s[1].Cents++ },
		"and 1 have arrived": func(s *Statement, _ *[]Receipt) { s[0].Sent[1]++ },
		"have not fired":     func(s *Statement, _ *[]Receipt) { s[0].Pending = map[int]bool{1: true} },
		"twice":              func(s *Statement, _ *[]Receipt) { s[0].Wrong = "twice" },
		"transfer 2 is lost": func(_ *Statement, r *[]Receipt) { *r = append(*r, Receipt{Number: 2}) },
		"transfer 1 is lost": func(_ *Statement, r *[]Receipt) { *r = append(*r, Receipt{Number: 1}) },
		"made 2 transfers":   func(s *Statement, _ *[]Receipt) { s[0].Transfers++ },
	} {
		s := Statement{{Cents: -5, Transfers: 1, Sent: [Wallets]int{1: 1}}, {Cents: 5, Received: [Wallets]int{0: 1}}}
		receipts := []Receipt{{Number: 1}}
		spoil(&s, &receipts)
		if _, err := s.Judge(receipts); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, wanted %q", err, want)
		}
	}
}

func TestAReminderMayBeEarlyOnlyByAStepOfTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for early, isWrong := range map[time.Duration]bool{clockSteps: false, clockSteps + time.Millisecond: true} {
			b := books{Pending: map[int]bool{1: true}}
			b.remind(reminder{Number: 1, Due: time.Now().Add(early)})
			if (b.Wrong != "") != isWrong {
				t.Errorf("%v early: %q", early, b.Wrong)
			}
		}
	})
}
