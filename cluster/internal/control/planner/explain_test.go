package planner_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

// explain prints why a unit is where it is, as a planner says that was told everything just now. The one that has planned says the
// same, and plans as before.
func (w *world) explain(t *testing.T, unit model.Unit) string {
	t.Helper()
	p := planner.New(w.spec, w.spec.Units())
	p.Look(w.view())
	told, known := p.Explain(unit, w.now)
	if !known {
		return "no such unit\n"
	}
	if again, _ := p.Explain(unit, w.now); !reflect.DeepEqual(again, told) {
		t.Errorf("explained twice it is\n%+v\nand\n%+v", told, again)
	}
	var out strings.Builder
	fmt.Fprintf(&out, "%v is at %s: %s\n", told.Unit, or(told.Active, "nobody"), told.Why)
	if told.Awaits != "" {
		fmt.Fprintf(&out, "it waits: %s\n", told.Awaits)
	}
	if !told.Until.IsZero() {
		fmt.Fprintf(&out, "until %v\n", told.Until.Sub(start))
	}
	for _, other := range told.Others {
		fmt.Fprintf(&out, "- %s: %s: %s", other.Member, other.Code, other.Why)
		if !other.Until.IsZero() {
			fmt.Fprintf(&out, ", until %v", other.Until.Sub(start))
		}
		if other.Wish != 0 {
			fmt.Fprintf(&out, ", wish %d", other.Wish)
		}
		out.WriteString("\n")
	}
	return out.String()
}

// explainsEverything holds the planner that is told what is new to the explanations of one that is told everything. Each has one reason
// for each member.
func (w *world) explainsEverything(v planner.View) error {
	fresh := planner.New(w.spec, w.spec.Units())
	fresh.Look(v)
	for _, o := range v.Orders {
		told, _ := fresh.Explain(o.Unit, w.now)
		if got, _ := w.steady.Explain(o.Unit, w.now); !reflect.DeepEqual(got, told) {
			return fmt.Errorf("told step by step the explanation is\n%+v\nand told at once it is\n%+v", got, told)
		}
		others := len(w.spec.Members)
		if _, listed := w.spec.Members[told.Active]; listed {
			others--
		}
		if told.Why == "" || len(told.Others) != others {
			return fmt.Errorf("%v is not explained: %+v", o.Unit, told)
		}
		for _, other := range told.Others {
			if other.Member == "" || other.Code == model.NoObstacle || other.Why == "" {
				return fmt.Errorf("%v: no reason for %+v", o.Unit, other)
			}
		}
	}
	return nil
}

func or(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}
