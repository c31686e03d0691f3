package redis

import (
	"bufio"
	"strings"
	"testing"
)

func FuzzAReplyIsReadOrRefused(f *testing.F) {
	for _, seed := range []string{"+OK\r\n", "-ERR no\r\n", "$2\r\nab\r\n", "$-1\r\n", "$99999999999\r\n", "\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if reply, err := readReply(bufio.NewReader(strings.NewReader(text))); err == nil && !strings.Contains(text, reply) {
			t.Errorf("%q became %q", text, reply)
		}
	})
}
