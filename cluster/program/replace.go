package program

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/spec"
)

// mayReplace returns why the program's specification must not replace the cluster's by itself: a group would be removed, or somebody may
// have written that one. A value that is neither the program's nor a default counts as written, since an operator may have changed it.
func (p Program) mayReplace(current *spec.Spec) error {
	own := p.layouts()
	for _, g := range current.Groups {
		switch l, isKept := own[g.Name]; {
		case !isKept && !p.editAdds(g.Name):
			return fmt.Errorf("the program lacks the group %s: to remove it, start all members with --apply-file, "+
				"or apply what --print-spec prints, with --stop-removed; "+
				"to keep it, start the members with -f and the cluster's specification", g.Name)
		case !isKept || l.apps != nil:
		case g.Copies > 1:
			own[g.Name] = layout{form: entitiesForm}
		default:
			own[g.Name] = layout{form: singletonForm}
		}
	}
	plain := withDefaults(own, false)
	for _, layouts := range []map[string]layout{own, plain, asOf07(own), asOf07(plain), withDefaults(own, true)} {
		for _, edit := range []func(*spec.Spec){nil, p.Edit} {
			if former, err := parse(render(current.Cluster, layouts), edit); err == nil && onlyAdds(former, current) {
				return nil
			}
		}
	}
	return errors.New("the cluster uses a specification that was not derived from the program, or the program has changed a pair or pool: " +
		"start the members with -f and the cluster's specification to keep it, or with --apply-file to replace it")
}

func (p Program) editAdds(group string) bool {
	s, err := parse(p.derived("any"), p.Edit)
	return err == nil && slices.ContainsFunc(s.Groups, func(g spec.Group) bool { return g.Name == group })
}

// withDefaults returns the declared groups without their options. Up to release 0.6, the defaults were Hold and Balanced.
func withDefaults(layouts map[string]layout, asOf06 bool) map[string]layout {
	plain := maps.Clone(layouts)
	for name, l := range plain {
		if l.apps != nil {
			l.apps = []Application{{name: name, limits: limits{holds: asOf06, isPlain: l.apps[0].limits.isPlain}}}
			l.isBalanced = asOf06
			plain[name] = l
		}
	}
	return plain
}

// asOf07 returns the groups with the stop timeouts and checks that release 0.7 has derived.
func asOf07(layouts map[string]layout) map[string]layout {
	former := maps.Clone(layouts)
	for name, l := range former {
		l.apps = slices.Clone(l.apps)
		for i := range l.apps {
			l.apps[i].limits.asOf07 = true
		}
		former[name] = l
	}
	return former
}

// onlyAdds reports whether next is current with further groups, applications and member types. It takes those out of next.
func onlyAdds(next, current *spec.Spec) bool {
	next.Groups = slices.DeleteFunc(next.Groups, func(g spec.Group) bool {
		_, isKnown := current.Group(g.Name)
		return !isKnown
	})
	keepKeys(next.Applications, current.Applications)
	keepKeys(next.MemberTypes, current.MemberTypes)
	return next.Digest() == current.Digest()
}

func keepKeys[V any](all, known map[string]V) {
	maps.DeleteFunc(all, func(name string, _ V) bool {
		_, isKnown := known[name]
		return !isKnown
	})
}
