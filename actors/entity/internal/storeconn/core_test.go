package storeconn

import (
	"errors"
	"testing"
	"time"
)

func TestRule(t *testing.T) {
	for name, c := range map[string]struct {
		Places
		want Ruling
	}{
		"the first start":               {Places{Wanted: "a"}, Declare},
		"the same store":                {Places{Wanted: "a", Declared: "a", IsDeclared: true, OthersHaveClaims: true}, Use},
		"the dictionary, undeclared":    {Places{DictionaryHasState: true, OthersHaveClaims: true}, Declare},
		"another store":                 {Places{Wanted: "a", Declared: "b", IsDeclared: true}, OtherStore},
		"back to the dictionary":        {Places{Declared: "b", IsDeclared: true}, OtherStore},
		"an empty group that has moved": {Places{Wanted: "a", IsDeclared: true, IsMovable: true}, OtherStore},
		"state would be hidden":         {Places{Wanted: "a", IsDeclared: true, DictionaryHasState: true}, StateInDictionary},
		"messages would be hidden":      {Places{Wanted: "a", IsDeclared: true, DictionaryHasMessages: true}, MessagesInDictionary},
		"a rolling deploy":              {Places{Wanted: "a", IsDeclared: true, OthersHaveClaims: true}, DictionaryInUse},
		"a rolling deploy from 0.3":     {Places{Wanted: "a", OthersHaveClaims: true}, DictionaryInUse},
		"an empty group after a stop":   {Places{Wanted: "a", IsDeclared: true}, Declare},
		"the record was erased":         {Places{Wanted: "a", IsInUse: true, OthersHaveClaims: true}, Declare},
		"and the dictionary came first": {Places{Wanted: "a", IsInUse: true, IsDeclared: true, OthersHaveClaims: true}, DictionaryInUse},
	} {
		if got := Rule(c.Places); got != c.want {
			t.Errorf("%s: %v, wanted %v", name, got, c.want)
		}
	}
}

func at(seconds int) time.Time { return time.Unix(1_900_000_000+int64(seconds), 0) }

func TestHealth(t *testing.T) {
	down := errors.New("down")
	type outcome struct {
		r            Request
		began, ended int
		err          error
	}
	for name, c := range map[string]struct {
		outcomes []outcome
		now      int
		want     bool
	}{
		"one timeout":             {[]outcome{{Commit, 0, 5, down}}, 5, false},
		"one timeout of Open":     {[]outcome{{Open, 0, 5, down}}, 5, true},
		"a short outage":          {[]outcome{{Open, 0, 0, down}, {Open, 2, 2, down}}, 9, false},
		"commits fail, reads not": {[]outcome{{Commit, 0, 0, down}, {Load, 1, 1, nil}, {Commit, 3, 3, down}}, 9, true},
		"a success between":       {[]outcome{{Commit, 0, 0, down}, {Commit, 1, 1, nil}, {Commit, 3, 3, down}}, 9, false},
		"long ago":                {[]outcome{{Commit, 0, 0, down}, {Commit, 3, 3, down}}, 64, false},
		"far apart":               {[]outcome{{Commit, 0, 0, down}, {Commit, 61, 61, down}}, 61, false},
	} {
		var h Health
		for _, o := range c.outcomes {
			h.Note(o.r, at(o.began), at(o.ended), o.err)
		}
		if _, got := h.Failing(at(c.now)); got != c.want {
			t.Errorf("%s: failing: %v", name, got)
		}
	}
}

func TestLedger(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*Ledger) // between the beginning and the end of the load
		found     uint64
		want      bool
	}{
		"it is there":             {func(*Ledger) {}, 7, false},
		"an operator has written": {func(*Ledger) {}, 9, false},
		"an older version":        {func(*Ledger) {}, 5, true},
		"no record":               {func(*Ledger) {}, 0, true},
		"a commit erases it":      {func(l *Ledger) { l.Begin("a") }, 0, false},
		"a later write is doubted": {func(l *Ledger) {
			l.Begin("a")
			l.Stored(Write{Key: "a", Version: 7}, 8)
			l.Doubt(Write{})
		}, 7, false},
		"the key has moved":    {func(l *Ledger) { l.Forget(func(key string) bool { return key == "a" }) }, 0, false},
		"versions do not rise": {func(l *Ledger) { l.Stored(Write{Key: "b", Version: 4}, 3) }, 5, false},
	} {
		var l Ledger
		l.Stored(Write{Key: "a", Version: 5}, 7)
		l.Doubt(Write{})
		expected := l.Expect(l.Doubted()[0])
		c.meanwhile(&l)
		if got := l.Loaded(expected, c.found); got != c.want {
			t.Errorf("%s: lost: %v", name, got)
		}
	}
}

func TestAMemberLeavesOnlyIfItFailsTwiceAfterAnotherHasSucceeded(t *testing.T) {
	var q Inquiry
	for now, step := range []struct {
		cutOff    bool
		triedAt   int
		answerRev uint64
		want      Move
	}{
		{true, 0, 0, Ask},
		{true, 1, 0, Stay}, // nobody has the store
		{true, 2, 50, Stay},
		{true, 3, 101, Stay},
		{true, 2, 101, Stay},
		{true, 4, 101, Ask},
		{false, 4, 106, Stay}, // it is back
		{true, 7, 106, Ask},
		{true, 8, 108, Stay},
		{true, 9, 108, Ask},
		{true, 10, 110, Stay},
		{true, 11, 110, Leave},
	} {
		got := q.Next(Evidence{Now: at(now), CutOff: step.cutOff, TriedAt: at(step.triedAt), AnswerRev: step.answerRev})
		if got != step.want {
			t.Fatalf("step %d: %v, wanted %v", now, got, step.want)
		}
		if got == Ask {
			q.Asked(100 + uint64(now))
		}
	}
}
