package replicated

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
)

// sharing has each place of a state whose pointer, map or slice is also in an earlier place, with that place. Decoding makes copies of them,
// and a later request would change only one. It is a stored format.
type sharing map[string]string

// A reference is the memory that a pointer, map or slice refers to.
type reference struct {
	extent
	of reflect.Type
}

type extent struct{ from, to uintptr }

// sharingOf takes a pointer to a state without cycles. It fails if references overlap only in part, since a snapshot cannot keep that.
// Pieces of one []byte are an exception: they are what parsing leaves, and become copies.
func sharingOf(state any) (sharing, error) {
	if !hasOverlap(state) {
		return nil, nil
	}
	shared, first := sharing{}, map[reference]string{}
	var all []reference
	referenceWalk{isOrdered: true, visit: func(at trail, v reflect.Value) bool {
		r := reference{extentOf(v), v.Type()}
		if earlier, isKnown := first[r]; isKnown {
			shared[at.String()] = earlier
			return false
		}
		first[r] = at.String()
		if !isBytes(r.of) {
			all = append(all, r)
		}
		return true
	}}.over(state)
	slices.SortStableFunc(all, func(a, b reference) int { return cmp.Compare(a.from, b.from) })
	for i := 1; i < len(all); i++ {
		if all[i].from < all[i-1].to {
			return nil, fmt.Errorf("%.200s and %.200s share a part of their memory: keep an index or a copy in one place", first[all[i-1]], first[all[i]])
		}
	}
	return shared, nil
}

// hasOverlap spares most states the search of sharingOf, which has to sort each map and name each place.
func hasOverlap(state any) bool {
	var all []extent
	referenceWalk{visit: func(_ trail, v reflect.Value) bool {
		all = append(all, extentOf(v))
		return true
	}}.over(state)
	slices.SortFunc(all, func(a, b extent) int { return cmp.Compare(a.from, b.from) })
	for i := 1; i < len(all); i++ {
		if all[i].from < all[i-1].to {
			return true
		}
	}
	return false
}

func extentOf(v reflect.Value) extent {
	size := uintptr(1)
	if v.Kind() == reflect.Pointer {
		size = v.Type().Elem().Size()
	} else if v.Kind() == reflect.Slice {
		size = uintptr(v.Len()) * v.Type().Elem().Size()
	}
	return extent{v.Pointer(), v.Pointer() + size}
}

// restore makes the places of a decoded state share their memory again.
func (s sharing) restore(state any) {
	if len(s) == 0 {
		return
	}
	first := map[string]reflect.Value{}
	for _, earlier := range s {
		first[earlier] = reflect.Value{}
	}
	referenceWalk{isOrdered: true, changes: true, visit: func(at trail, v reflect.Value) bool {
		place := at.String()
		place = cmp.Or(s[place], place)
		switch known, isShared := first[place]; {
		case !isShared || !v.CanSet():
		case !known.IsValid():
			if v.Kind() == reflect.Slice {
				v.SetCap(v.Len()) // or an append in one place would overwrite one in another
			}
			first[place] = v
		case known.Type() == v.Type():
			v.Set(known)
			return false
		}
		return true
	}}.over(state)
}
