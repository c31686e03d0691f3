package adminserver

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

const apiPage = "../../../../docs/reference/api.md"

// documented is the member of docs/reference/api.md.
type documented struct{ desk }

func (d *documented) Ready(context.Context) error { return nil }

func (d *documented) Role(unit string, role app.Role) (admin.Held, error) {
	return new(actor).Role(unit, role)
}

func (d *documented) Switchover(_ context.Context, unit string) error {
	return fmt.Errorf("%w: %q", admin.ErrUnknownGroup, unit)
}

// TestTheDocumentedCallsAreAnswered as docs/reference/api.md says. The page leaves fields out.
func TestTheDocumentedCallsAreAnswered(t *testing.T) {
	text, err := os.ReadFile(apiPage)
	if err != nil {
		t.Fatal(err)
	}
	d := &documented{desk{fake: fake{status: admin.Status{Cluster: "demo", Member: "a1", Leader: "b1", Lease: 912}}}}
	d.becomes = model.Wish{ID: 7, What: model.Block, Member: "a1", State: model.Done, At: time.Unix(0, 0)}
	d.occurred = []model.Occurrence{{
		Position: 812, Kind: model.UnitsMoved, Units: []model.Unit{{Group: "billing", Copy: "3"}}, What: "failover from a1", Why: "a1 is dead", Outage: 412,
	}}
	call := regexp.MustCompile(`(?m)^\$ curl (?:--json '(.*)' )?'?http://127.0.0.1:7400(/[^\s']+)'?\n(.*)$`)
	calls := call.FindAllStringSubmatch(string(text), -1)
	if len(calls) < 7 || len(calls) != strings.Count(string(text), "$ curl ") {
		t.Errorf("%d calls are understood, of %d", len(calls), strings.Count(string(text), "$ curl "))
	}
	for _, c := range calls {
		method := "GET"
		if c[1] != "" {
			method = "POST"
		}
		_, body := request(t, d, method, c[2], c[1])
		var want, got any
		if err := json.Unmarshal([]byte(c[3]), &want); err != nil {
			t.Errorf("%s: the page: %v", c[2], err)
		}
		if err := json.Unmarshal([]byte(body), &got); err != nil || !holds(got, want) {
			t.Errorf("%s %s is answered with %s (%v), the page says %s", c[2], c[1], body, err, c[3])
		}
	}
}

// holds says whether all of want is in got.
func holds(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		is, _ := got.(map[string]any)
		for name, v := range want {
			if !holds(is[name], v) {
				return false
			}
		}
		return is != nil
	case []any:
		is, _ := got.([]any)
		for i, v := range want {
			if i >= len(is) || !holds(is[i], v) {
				return false
			}
		}
		return len(is) == len(want)
	default:
		return got == want
	}
}
