package join

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

var (
	// ErrNotMember means that the cluster's specification has no member of this name.
	ErrNotMember = errors.New("join: not a member: add it to the cluster's specification first")
	// ErrRefused means that whoever answers belongs to another cluster, or does not have its own certificate.
	ErrRefused = errors.New("join: refused")
	// ErrNoSpecification means that nobody has told the specification in time, and that none was kept.
	ErrNoSpecification = errors.New("join: no specification")
)

// An offer is a version with which this member could start.
type offer struct {
	from      string // the member that has it; empty: this one has kept it
	confirmed bool   // it is the latest for certain
	version   spec.Version
	spec      *store.Specification // nil: the version does not have this member
}

// A word is what has come of a question at an address.
type word struct {
	addr   string
	offer  *offer
	err    error // why there is no offer
	lasted bool  // asking again does not help
}

// decide returns what to start with, or why this member cannot start at all; neither: it has to ask again. complete says that nothing
// else will be heard in this round.
func decide(heard []word, kept *offer, complete bool) (*offer, error) {
	var offers []*offer
	for _, w := range heard {
		if w.offer != nil {
			offers = append(offers, w.offer)
		}
	}
	if i := slices.IndexFunc(offers, func(o *offer) bool { return o.confirmed }); i >= 0 {
		return offers[i].usable()
	}
	if !complete {
		return nil, nil
	}
	if kept != nil {
		offers = append(offers, kept)
	}
	if len(offers) > 0 {
		// One that does not have this member counts too: if it is the latest, it is not for this member to start by an older one.
		if best := slices.MinFunc(offers, better); best.spec != nil {
			return best, nil
		}
		return nil, nil
	}
	if len(heard) > 0 && !slices.ContainsFunc(heard, func(w word) bool { return !w.lasted }) {
		return nil, fmt.Errorf("%w: %s", ErrRefused, reasons(heard, nil))
	}
	return nil, nil
}

func (o *offer) usable() (*offer, error) {
	if o.spec == nil {
		return nil, fmt.Errorf("%w: %s", ErrNotMember, o.lacks())
	}
	return o, nil
}

// better orders the later version first, then what others have before what this member has kept.
func better(a, b *offer) int {
	own := func(o *offer) int {
		if o.from == "" {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(b.version.Number, a.version.Number), cmp.Compare(own(a), own(b)), cmp.Compare(a.from, b.from))
}

func (o *offer) lacks() string {
	if o.from == "" {
		return fmt.Sprintf("this member has kept %v, which does not have it", o.version)
	}
	return fmt.Sprintf("%s uses %v, which does not have this member", o.from, o.version)
}

// reasons says in one line why nothing that was heard is enough.
func reasons(heard []word, kept *offer) string {
	var all []string
	for _, w := range heard {
		switch {
		case w.err != nil:
			all = append(all, w.err.Error())
		case w.offer.spec == nil:
			all = append(all, w.offer.lacks())
		}
	}
	if kept != nil && kept.spec == nil {
		all = append(all, kept.lacks())
	}
	if len(all) == 0 {
		return "there is no member to ask"
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "; ")
}
