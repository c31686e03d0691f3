package replicated

import (
	"reflect"
	"testing"
)

func TestPlacesKeepTheirStoredNames(t *testing.T) {
	type (
		node struct {
			Next  *node          `json:"next"`
			Notes map[string]int `json:"notes,omitempty"`
		}
		Inlined struct{ First *node }
		state   struct {
			Inlined
			ByName   map[string]*node
			ByNumber map[int][]*node
			Boxed    *[]*node
			Deep     *node
		}
	)
	first, second, deep := &node{}, &node{}, &node{Notes: map[string]int{}}
	place := "state.Deep"
	for range 40 {
		deep, place = &node{Next: deep}, place+".next"
	}
	b := blankBehaviour[state, int, int](nil)
	b.state = &state{
		Inlined:  Inlined{first},
		ByName:   map[string]*node{"z": second, "é": first, "a": second, "\"": {Notes: map[string]int{}}},
		ByNumber: map[int][]*node{-1: {nil, first}},
		Boxed:    &[]*node{second},
		Deep:     deep,
	}
	shared, err := sharingOf(b.state)
	want := sharing{
		`state.ByName["\u00e9"]`: "state.Inlined.First",
		`state.ByName["z"]`:      `state.ByName["a"]`,
		`state.ByNumber[-1][1]`:  "state.Inlined.First",
		`state.Boxed*[0]`:        `state.ByName["a"]`,
	}
	if err != nil || !reflect.DeepEqual(shared, want) {
		t.Errorf("shared: %q, %v", shared, err)
	}
	if empty := emptyMapsOf(b.state); !reflect.DeepEqual(empty, emptyMaps{`state.ByName["\""].notes`: true, place + ".notes": true}) {
		t.Errorf("empty: %v", empty)
	}
}
