package postgres

import "testing"

func TestADurableEndIsNeverWithinARecord(t *testing.T) {
	var d durableEnd
	for _, c := range []struct {
		name                  string
		flushed, insert, want lsn
	}{
		{"a commit", 5000, 5000, 5000},
		{"an open transaction crosses a page", 8192, 8700, 5000},
		{"the log grows, and is flushed by pages", 16384, 17000, 8700},
		{"nothing more is flushed", 16384, 20000, 8700},
		{"the next page", 24576, 25000, 17000},
		{"another commit", 26000, 26000, 26000},
		{"a record ends with its page", 32768, 32768 + 24, 32768},
		{"an answer that was overtaken", 26000, 26000, 32768},
	} {
		if d = d.step(c.flushed, c.insert); d.position != c.want {
			t.Errorf("%s: got %d, want %d", c.name, d.position, c.want)
		}
	}
}
