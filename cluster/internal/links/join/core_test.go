package join

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// TestScripts decides what to start with. Each line of the input is what was heard at one address: a name and "silent"; "foreign", for a
// member of another cluster; or the version that it has, "confirmed", and "without-us" if that version does not have this member.
// The argument kept is the version in this member's file, and with "more" not all have answered yet.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var kept *offer
			if d.HasArg("kept") {
				var version uint64
				d.ScanArgs(t, "kept", &version)
				kept = offered("", version, d.HasArg("without-us"))
			}
			var heard []word
			for line := range strings.Lines(d.Input) {
				heard = append(heard, heardAs(t, strings.Fields(line)))
			}
			start, err := decide(heard, kept, !d.HasArg("more"))
			switch {
			case err != nil:
				return fmt.Sprintln("refused:", err)
			case start == nil && d.HasArg("more"):
				return "hears the others first\n"
			case start == nil:
				return fmt.Sprintln("asks again:", reasons(heard, kept))
			case start.from == "":
				return fmt.Sprintln("starts with", start.version.Number, "which it has kept")
			default:
				return fmt.Sprintln("starts with", start.version.Number, "of", start.from)
			}
		})
	})
}

func offered(from string, version uint64, withoutUs bool) *offer {
	o := &offer{from: from, version: spec.Version{Number: version, Digest: "abc"}}
	if !withoutUs {
		o.spec = &store.Specification{Version: o.version}
	}
	return o
}

func heardAs(t *testing.T, said []string) word {
	w := word{addr: said[0]}
	switch said[1] {
	case "silent":
		w.err = errors.New(said[0] + " does not answer")
	case "foreign":
		w.err, w.lasted = errors.New(said[0]+" is of another cluster"), true
	default:
		var version uint64
		if _, err := fmt.Sscan(said[1], &version); err != nil {
			t.Fatalf("%q: %v", said, err)
		}
		rest := strings.Join(said[2:], " ")
		w.offer = offered(said[0], version, strings.Contains(rest, "without-us"))
		w.offer.confirmed = strings.Contains(rest, "confirmed")
	}
	return w
}
