package outcome

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// A word is a second. Its letters are outcomes of different keys: answered, rejected, try again, deferred, unanswered, broken or crashed.
// K is a broken call of one key.
func TestWhenAGroupFailsItsCallers(t *testing.T) {
	times := strings.Repeat
	for name, c := range map[string]struct {
		seconds string
		want    Code
	}{
		"no traffic":                 {times("- ", 20), Well},
		"all are rejected":           {times("rrrr ", 20), Well},
		"all are broken":             {times("bbbb ", 6), Failing},
		"one in ten succeeds":        {times("bbbbbbbbba ", 6), Failing},
		"one in ten is broken":       {times("aaaaaaaaab ", 6), Well}, // one of them is the worst key
		"one handler of five":        {times("aaaab ", 8), Failing},
		"some overload":              {times("aaatt ", 20), Well},
		"a dependency is down":       {times("aattt ", 20), Failing},
		"messages wait":              {times("addd ", 20), Failing},
		"some callers give up":       {times("aaauu ", 20), Well},
		"nobody is answered":         {times("u ", 20), Failing},
		"one busy caller is blocked": {times("a", 99) + times(" - - - - u", 4), Failing},
		"two calls are unanswered":   {times("a", 99) + times(" - - - - - u", 2), Well},
		"one in five crashes":        {times("aaaac ", 8), Failing},
		"a failover":                 {"aa aa bbbbbbbb bbbbbbbb bbbbbbbb aa aa aa aa", Well},
		"a bad key among others":     {times("aaaaaaaaaaaK ", 20), Well},
		"a hot bad key":              {times("aKKKK ", 20), OneKey},
		"a bad key and a failover":   {times("aaaK ", 20) + "bbbbbbbb", OneKey},
		"a call in ten seconds":      {times("b "+times("- ", 9), 4), Failing},
		"two accidents":              {"b " + times("- ", 9) + "b", Well},
		"recovered":                  {times("bbbb ", 20) + times("aaaa ", 6), Well},
		"the callers have given up":  {times("bbbb ", 20) + times("- ", 60), Well},
	} {
		var tally Tally
		for second, word := range strings.Fields(c.seconds) {
			for i, letter := range word {
				if letter == 'K' {
					tally.Add(Broken, "hot", errors.ErrUnsupported)
				} else if kind := strings.IndexRune("artdubc", letter); kind >= 0 {
					tally.Add(Kind(kind), fmt.Sprint(second, i), errors.ErrUnsupported)
				}
			}
			tally.Close(time.Unix(int64(second), 0))
		}
		if got := tally.Report().All; got.Code != c.want {
			t.Errorf("%s: %+v, want the code %d", name, got, c.want)
		}
	}
}

func TestWhatTheGatesSeeOfATally(t *testing.T) {
	for name, c := range map[string]struct {
		kind    Kind
		key     string
		callers Code
		crashes int
	}{
		"a message waits":    {Deferred, "", Well, 0},
		"a caller must wait": {Retryable, "", Failing, 0},
		"one key crashes":    {Crashed, "bad", OneKey, 1},
		"an actor crashes":   {Crashed, "", Failing, 10},
	} {
		counter, got := Counter{Board: &Board{}}, Report{}
		for second := range int64(110) { // the board forgets the tally in between
			for i := 0; i < 3 && second%100 < 10; i++ {
				counter.Tally().Add(c.kind, c.key, errors.ErrUnsupported)
			}
			counter.Board.Close(time.Unix(second, 0), func(_ Subject, r Report, _ bool) {
				if got = r; second == 99 {
					t.Errorf("%s: an idle tally is kept", name)
				}
			})
		}
		if got.All.Code == Well || got.Callers.Code != c.callers || got.Crashes != c.crashes {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestWhenCallersFareNoWorse(t *testing.T) {
	before := Counts{Answered: 40, Retryable: 60}
	for now, want := range map[Counts]bool{
		{Answered: 35, Retryable: 65}: true, {Rejected: 1}: true, {}: false, {Answered: 2, Retryable: 8}: false,
		{Answered: 5, Unanswered: 5}: false, {Answered: 8, Crashed: 2}: false,
	} {
		if now.NoWorseThan(before) != want || now.NoWorseThan(Counts{}) {
			t.Errorf("%v: want %v", now, want)
		}
	}
}
