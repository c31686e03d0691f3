package plural

import "testing"

func TestOnlyOneIsSingular(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Of(0, "unit"), "0 units"},
		{Of(1, "durable message"), "1 durable message"},
		{Of(uint64(21), "more alarm"), "21 more alarms"},
		{Either(1, "entry is", "entries are"), "1 entry is"},
		{Either(2, "entry is", "entries are"), "2 entries are"},
	} {
		if c.got != c.want {
			t.Errorf("%q, want %q", c.got, c.want)
		}
	}
}
