package admin

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

// TestEveryRefusalIsTheSameEverywhere: as an error of this package, as one of the floors below, and as what a client has read.
func TestEveryRefusalIsTheSameEverywhere(t *testing.T) {
	for _, r := range refusals {
		for _, err := range append([]error{r.is}, r.also...) {
			refusal := &Refusal{Code: CodeOf(fmt.Errorf("node: group %q: %w", "pair", err))}
			if status := refusal.Code.HTTPStatus(); refusal.Code != r.code || status != r.status {
				t.Errorf("%v is refused with %s %d, want %s %d", err, refusal.Code, status, r.code, r.status)
			}
			if !errors.Is(refusal, r.is) || CodeOf(refusal) != r.code || refusal.Code.Exit() != r.exit {
				t.Errorf("code %s comes back as %s, exit status %d", r.code, CodeOf(refusal), refusal.Code.Exit())
			}
		}
	}
	if code := CodeOf(errors.New("disk on fire")); code != "internal" {
		t.Errorf("an unlisted error has code %s, want internal", code)
	}
	if err := error(&Refusal{Text: "x", Code: "from_the_future"}); !errors.Is(err, ErrBadReply) {
		t.Errorf("an unknown code does not match ErrBadReply")
	}
}

// TestEveryRefusalIsDocumented with the exit status that it leads to, and none that there is not.
func TestEveryRefusalIsDocumented(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/api.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "| code | exit status | |\n|---|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, r := range refusals {
		if !strings.Contains(table, fmt.Sprintf("| `%s` | %d | ", r.code, r.exit)) {
			t.Errorf("docs/reference/api.md does not say that %s exits with %d", r.code, r.exit)
		}
	}
	if rows := strings.Count(table, "\n") + 1; rows != len(refusals) {
		t.Errorf("docs/reference/api.md has %d codes, and there are %d", rows, len(refusals))
	}
}
