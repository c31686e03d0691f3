package outcome

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// A word is a second. Its letters are outcomes of different keys: answered, rejected, try again or broken. K is a broken call of one key.
func TestWhenAGroupFailsItsCallers(t *testing.T) {
	times := strings.Repeat
	for name, c := range map[string]struct {
		seconds string
		want    Code
	}{
		"no traffic":                {times("- ", 20), Well},
		"all are rejected":          {times("rrrr ", 20), Well},
		"all are broken":            {times("bbbb ", 6), Failing},
		"one in ten succeeds":       {times("bbbbbbbbba ", 6), Failing},
		"one in ten is broken":      {times("aaaaaaaaab ", 6), Well}, // one of them is the worst key
		"one handler of five":       {times("aaaab ", 8), Failing},
		"some overload":             {times("aaatt ", 20), Well},
		"a dependency is down":      {times("aattt ", 20), Failing},
		"a failover":                {"aa aa bbbbbbbb bbbbbbbb bbbbbbbb aa aa aa aa", Well},
		"a bad key among others":    {times("aaaaaaaaaaaK ", 20), Well},
		"a hot bad key":             {times("aKKKK ", 20), OneKey},
		"a bad key and a failover":  {times("aaaK ", 20) + "bbbbbbbb", OneKey},
		"a call in ten seconds":     {times("b "+times("- ", 9), 4), Failing},
		"two accidents":             {"b " + times("- ", 9) + "b", Well},
		"recovered":                 {times("bbbb ", 20) + times("aaaa ", 6), Well},
		"the callers have given up": {times("bbbb ", 20) + times("- ", 60), Well},
	} {
		var tally Tally
		for second, word := range strings.Fields(c.seconds) {
			for i, letter := range word {
				if letter == 'K' {
					tally.Add(Broken, "hot", errors.ErrUnsupported)
				} else if kind := strings.IndexRune("artb", letter); kind >= 0 {
					tally.Add(Kind(kind), fmt.Sprint(second, i), errors.ErrUnsupported)
				}
			}
			tally.Close(time.Unix(int64(second), 0))
		}
		if got, _ := tally.Verdict(); got.Code != c.want {
			t.Errorf("%s: %+v, want the code %d", name, got, c.want)
		}
	}
}
