package feature

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// ErrUnsupported means that a member's program lacks a feature.
var ErrUnsupported = errors.New("not all members support this yet")

// announced returns the features of each member of s that has ever announced itself: those of its latest process, or else those that the
// leader has remembered. A member takes its record back when it stops.
func announced(s *spec.Spec, v *store.View) map[string][]string {
	by := map[string][]string{}
	for features, names := range v.Membership.Features {
		for _, name := range names {
			by[name] = strings.Fields(features)
		}
	}
	latest := map[string]uint64{}
	for _, m := range v.Membership.Members {
		latest[m.Member.Name] = max(latest[m.Member.Name], m.Member.Incarnation)
	}
	for m, r := range v.Members {
		if r.Program != nil && m.Incarnation >= latest[m.Name] {
			by[m.Name], latest[m.Name] = r.Program.Features, m.Incarnation
		}
	}
	maps.DeleteFunc(by, func(name string, _ []string) bool { _, listed := s.Members[name]; return !listed })
	return by
}

// Remember returns the next value of store.Membership.Features.
func Remember(s *spec.Spec, v *store.View) map[string][]string {
	by, grouped := announced(s, v), map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(by)) {
		features := strings.Join(by[name], " ")
		grouped[features] = append(grouped[features], name)
	}
	return grouped
}

// A Gap is what one member lacks.
type Gap struct {
	Member   string
	Features []string
	Silent   bool // the member has been seen, but no announcement of it is known
}

func (g Gap) String() string {
	if g.Silent {
		return g.Member + " has not announced " + strings.Join(g.Features, ", ")
	}
	return g.Member + " does not know " + strings.Join(g.Features, ", ")
}

// Gaps returns the members of s, running or not, that lack some of the features, by name. A member that the cluster has never seen is
// not among them: nothing can be known about its program.
func Gaps(s *spec.Spec, v *store.View, features []string) (gaps []Gap) {
	by, seen := announced(s, v), map[string]bool{}
	for _, m := range v.Membership.Members {
		seen[m.Member.Name] = seen[m.Member.Name] || m.Member.Incarnation != 0
	}
	for _, name := range slices.Sorted(maps.Keys(s.Members)) {
		has, said := by[name]
		if lacks := without(features, has); len(lacks) > 0 && (said || seen[name]) {
			gaps = append(gaps, Gap{Member: name, Features: lacks, Silent: !said})
		}
	}
	return gaps
}

// Outdated returns the members that are known to lack a feature in use: they joined, or were downgraded, after it was accepted.
func Outdated(s *spec.Spec, v *store.View, wishes func() []store.Wish) []Gap {
	if len(Gaps(s, v, Known())) == 0 {
		return nil
	}
	used := OfSpec(s)
	for _, w := range wishes() {
		if w.Holds() {
			used = append(used, without(OfWish(w.Wish), used)...)
		}
	}
	return slices.DeleteFunc(Gaps(s, v, used), func(g Gap) bool { return g.Silent })
}

const (
	announceWithin = 3 * time.Second // for a member that has just joined
	pollInterval   = 20 * time.Millisecond
	maxNamed       = 5 // members in an error
)

// Require returns nil if all members know the features. Otherwise the error matches ErrUnsupported and names members and features.
// It waits briefly for members that have yet to announce themselves.
func Require(ctx context.Context, records *store.Cache, features ...string) error {
	if len(features) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, announceWithin)
	defer cancel()
	for {
		final, err := check(records, features)
		if final {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pollInterval):
		}
	}
}

func check(records *store.Cache, features []string) (final bool, err error) {
	records.CatchUp()
	s, v := records.Specification(), records.View(model.Unit{}) // no unit has this name, so no orders are copied
	if s == nil || len(v.Membership.Members) == 0 {
		return false, fmt.Errorf("%w: %s: no leader has listed the members yet", ErrUnsupported, strings.Join(features, ", "))
	}
	gaps := Gaps(s.Spec, &v, features)
	if len(gaps) == 0 {
		return true, nil
	}
	var texts []string
	for _, g := range gaps {
		texts, final = append(texts, g.String()), final || !g.Silent
	}
	if len(texts) > maxNamed {
		texts = append(texts[:maxNamed], fmt.Sprintf("and %d more", len(gaps)-maxNamed))
	}
	return final, fmt.Errorf("%w: %s. Upgrade and start these members first, or remove them", ErrUnsupported, strings.Join(texts, "; "))
}
