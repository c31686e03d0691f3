package adminserver

import (
	"errors"
	"reflect"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

// A shelf is a member whose pages the test writes.
type shelf struct {
	fake
	pages map[string]admin.Page // by the unit after which they are
	asked []admin.Selection
}

func (s *shelf) Units(what admin.Selection, after string) (admin.Page, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.asked = append(s.asked, what)
	return s.pages[after], s.refusal
}

// TestUnitsArriveAsTheyWere, from one page after the other. One of them is empty, and not the last.
func TestUnitsArriveAsTheyWere(t *testing.T) {
	first, last := whole[admin.Unit](), admin.Unit{Group: admin.Group{Name: "z"}, Instances: []admin.Instance{}}
	s := &shelf{pages: map[string]admin.Page{"": {Units: []admin.Unit{first}, Next: "b"}, "b": {Next: "c"}, "c": {Units: []admin.Unit{last}}}}
	what := whole[admin.Selection]()
	what.List = 0
	var got []admin.Unit
	for u, err := range serve(t, s).Units(t.Context(), what) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, u)
	}
	if want := []admin.Unit{first, last}; !reflect.DeepEqual(got, want) || !reflect.DeepEqual(s.asked, []admin.Selection{what, what, what}) {
		t.Errorf("got %+v\nwant %+v\nasked for %+v", got, want, s.asked)
	}
}

// TestAnErrorEndsTheUnits, and a reader that has enough asks for no other page.
func TestAnErrorEndsTheUnits(t *testing.T) {
	s := &shelf{fake: fake{refusal: admin.ErrUnknownMember}}
	c, n := serve(t, s), 0
	for _, err := range c.Units(t.Context(), admin.Selection{}) {
		if n++; !errors.Is(err, admin.ErrUnknownMember) {
			t.Errorf("%v", err)
		}
	}
	s.refusal, s.pages = nil, map[string]admin.Page{"": {Units: []admin.Unit{{}}, Next: "b"}}
	for _, err := range c.Units(t.Context(), admin.Selection{}) {
		if n++; err != nil {
			t.Error(err)
		}
		break
	}
	if n != 2 || len(s.asked) != 2 {
		t.Errorf("%d results of %d questions", n, len(s.asked))
	}
}
