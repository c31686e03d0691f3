package assembly

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// An amender lets a process with a revision start its applications by its own file, while that waits to be applied.
type amender struct {
	cfg  *Config
	dict *gdict.Dict
	self func() model.Member

	joinedAt uint64                          // the first version that has listed this process; it belongs to the agent
	file     atomic.Pointer[rollout.OwnFile] // nil until then
}

// amend is agent.Config.Amend.
func (a *amender) amend(s *store.Specification) *store.Specification {
	if !isListed(s, a.self()) {
		return s
	}
	a.joinedAt = cmp.Or(a.joinedAt, s.Number)
	file := a.judge(s)
	if file.IsPending {
		s, file.Untried = rollout.Amend(s, ownIn(a.cfg, s))
	}
	a.file.Store(&file)
	return s
}

func (a *amender) judge(s *store.Specification) rollout.OwnFile {
	file := rollout.OwnFile{Digest: ownFile(a.cfg, s), Lacks: map[string]bool{}}
	if file.Digest == "" || file.Digest == s.Digest {
		return file
	}
	settled, _ := a.dict.Find(settledFileKey)
	alone := rollout.Files{Carriers: []rollout.Carrier{{Digest: file.Digest, Since: a.joinedAt}}, Versions: store.Versions(a.dict), Settled: string(settled.Value)}
	mayApply := a.cfg.ApplyFile && (a.cfg.MayReplace == nil || a.cfg.MayReplace(s.Spec) == nil)
	file.IsPending = mayApply && len(alone.Versions) > 0 && rollout.JudgeFiles(alone).Code == rollout.Apply
	file.IsFormer = slices.ContainsFunc(alone.Versions, func(v spec.Version) bool { return v.Digest == file.Digest })
	for _, g := range s.Spec.Groups {
		_, has := a.cfg.Own.Spec.Group(g.Name)
		file.Lacks[g.Name] = !has
	}
	return file
}
