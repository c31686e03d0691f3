package events

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// TestScripts plays testdata/*.txt. "changes" are records that have changed together, one a line, as JSON after their kind: order, report,
// wish, membership, event, version; gone: the unit has no order any more. It prints what is told of them.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		teller, now := newTeller(), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			var c store.Changes
			for line := range strings.Lines(td.Input) {
				if err := add(&c, line); err != nil {
					td.Fatalf(t, "%s: %v", line, err)
				}
			}
			now = now.Add(time.Second)
			var out strings.Builder
			for _, o := range teller.take(&c, now) {
				text, err := json.Marshal(o)
				if err != nil {
					t.Fatal(err)
				}
				fmt.Fprintln(&out, strings.Replace(string(text), `"position":"0",`, "", 1))
			}
			return out.String()
		})
	})
}

func add(c *store.Changes, line string) error {
	kind, text, _ := strings.Cut(strings.TrimSpace(line), " ")
	read := func(v any) error { return json.Unmarshal([]byte(text), v) }
	switch kind {
	case "order":
		o := &record.Order{}
		c.Orders = append(c.Orders, store.Order{Order: o})
		return read(o)
	case "gone":
		o := &record.Order{}
		c.Orders = append(c.Orders, store.Order{Order: o, Erased: true})
		return o.Unit.UnmarshalText([]byte(text))
	case "report":
		r := &record.Report{}
		c.Reports = append(c.Reports, r)
		return read(r)
	case "wish":
		c.Wishes = append(c.Wishes, store.Wish{})
		return read(&c.Wishes[len(c.Wishes)-1].Wish)
	case "membership":
		c.Membership = &store.Published{}
		return read(&c.Membership.Membership)
	case "event":
		c.Events = append(c.Events, model.Event{})
		return read(&c.Events[len(c.Events)-1])
	case "version":
		c.Specification = &store.Specification{Version: spec.Version{}}
		return read(&c.Specification.Version)
	default:
		return fmt.Errorf("%q is no kind", kind)
	}
}
