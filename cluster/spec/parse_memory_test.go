package spec

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// TestJSONIsParsedWithoutHoldingItsTokens compares a document in braces, as the admin API gets it, with the same values in a block.
func TestJSONIsParsedWithoutHoldingItsTokens(t *testing.T) {
	groups := make([]string, 2000)
	for i := range groups {
		groups[i] = fmt.Sprintf(`{"name":"g%d","run":["a"]}`, i)
	}
	list := "[" + strings.Join(groups, ",") + "]"
	allocated := func(text string) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := parseYAML([]byte(text)); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	block := allocated("groups: " + list)
	for _, blank := range []string{"", "\r\n  "} {
		if braces := allocated(blank + `{"groups":` + list + "}"); braces > 2*block {
			t.Errorf("after %q: %d bytes in braces, and %d in a block", blank, braces, block)
		}
	}
}

func TestJSONKeepsItsLineNumbers(t *testing.T) {
	_, err := Parse([]byte("\n\r\n  {\"cluster\": \"c\",\n\"wrong\": 1}"))
	if e, is := errors.AsType[*Error](err); !is || e.Field != "wrong" || e.Line != 4 {
		t.Errorf("%v, want the field wrong in line 4", err)
	}
}
