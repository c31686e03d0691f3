package rollout

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// A file is applied when all members carry it, and a platform starts them all only if the first passes its trial. So until then a process
// starts its applications as its own file says. Otherwise a bad file would pass untried, and its undo would be tried with the mistake.

// An OwnFile is how the file of a process relates to the cluster's specification.
type OwnFile struct {
	Digest    string
	IsPending bool            // the rollout will apply it
	IsFormer  bool            // the cluster has used it before, so the rollout is a rollback
	Lacks     map[string]bool // the cluster's groups that it does not have
	Untried   map[string]bool // the groups that a pending file removes, or changes in a way that only an apply may
}

// Amend returns the specification by which a process with a pending file starts its applications, and OwnFile.Untried. Its units keep the
// cluster's definitions, by which the leader knows them.
func Amend(cluster, own *store.Specification) (_ *store.Specification, untried map[string]bool) {
	s := *cluster.Spec
	s.Applications, s.Groups = maps.Clone(s.Applications), slices.Clone(s.Groups)
	isAmended := map[string]bool{}
	for name, a := range s.Applications {
		if wanted, has := own.Spec.Applications[name]; has && isPlain(a) && isPlain(wanted) && a.Guarded() == wanted.Guarded() {
			s.Applications[name], isAmended[name] = startedAs(a, wanted), true
		}
	}
	for i, rules := range cluster.Units.Groups() {
		wanted, has := own.Spec.Group(rules.Group)
		if has && !slices.ContainsFunc(rules.Run, func(name string) bool { return !isAmended[name] }) {
			s.Groups[i].Config = wanted.Config
		}
	}
	amended := *cluster
	amended.Spec, amended.Units = &s, s.Units()
	untried = map[string]bool{}
	for _, rules := range amended.Units.Groups() {
		isSame := func(wanted *spec.Rules) bool {
			return wanted.Group == rules.Group && wanted.Definition == rules.Definition
		}
		untried[rules.Group] = !slices.ContainsFunc(own.Units.Groups(), isSame)
	}
	for _, u := range amended.Units.All {
		if known, has := cluster.Units.Find(u.Name); has {
			u.Definition, u.Launch = known.Definition, known.Launch
		}
	}
	return &amended, untried
}

// isPlain is true for Go code and for a command without roles. The copies of a service have to agree on their settings.
func isPlain(a spec.Application) bool {
	return (len(a.Command) > 0 || !a.Guarded()) && a.Probe == nil && len(a.Promote) == 0
}

// startedAs takes over how an application starts. What it holds and how it ends stays, because the leader's decisions rest on that.
func startedAs(a, wanted spec.Application) spec.Application {
	a.Command, a.Dir, a.Config = wanted.Command, wanted.Dir, wanted.Config
	a.Env, a.EnvFrom, a.EnvFiles = wanted.Env, wanted.EnvFrom, wanted.EnvFiles
	a.User, a.Umask, a.Limits = wanted.User, wanted.Umask, wanted.Limits
	a.Ready, a.Check, a.StartTimeout = wanted.Ready, wanted.Check, wanted.StartTimeout
	return a
}
