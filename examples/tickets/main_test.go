package main

import (
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestEveryNumberIsSoldOnce(t *testing.T) {
	defer goleak.VerifyNone(t)
	var out strings.Builder
	if err := run(&out); err != nil {
		t.Fatal(err)
	}
	want := `three offices sell from one roll; the one that leads gives the numbers
. sells ticket 1 for guest 1
. sells ticket 2 for guest 2
. sells ticket 3 for guest 3
the office that leads closes, and another one goes on with its count
. sells ticket 4 for guest 4
. sells ticket 5 for guest 5
`
	if got := regexp.MustCompile(`(?m)^[abc]1`).ReplaceAllString(out.String(), "."); got != want {
		t.Errorf("got\n%swant\n%s", out.String(), want)
	}
}
