package assembly

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// settledFileKey has rollout.Files.Settled.
const settledFileKey = store.Reserved + "file"

// A fileKeeper acts on the files that the members were started with, by the rules of package rollout.
type fileKeeper struct {
	member  *Member
	refusal atomic.Pointer[error] // of the latest attempt to apply this member's file
	silent  silences
}

// judgeFiles gathers the files of the members that are up. One that has yet to describe itself may have any.
func (k *fileKeeper) judgeFiles(s *store.Specification, records *store.View) rollout.FileVerdict {
	cfg, dict := &k.member.cfg, k.member.dict
	settled, isRecorded := dict.Find(settledFileKey)
	files, unsettled := rollout.Files{Settled: string(settled.Value)}, false
	if !isRecorded && s.Number == 1 { // the first file needs no record, so a new cluster at rest writes nothing
		files.Settled = s.Digest
	}
	for _, m := range records.Membership.Members {
		said, described := records.Members[m.Member]
		present := m.State == model.Up || m.State == model.Suspect
		fileless := described && said.File == "" && said.JoinedAt != 0
		if said.Version != s.Number { // it may be replaying its log, and does not know yet when it has joined
			said.File = ""
		}
		if present && !fileless {
			files.Carriers = append(files.Carriers, rollout.Carrier{
				Name: m.Member.Name, Admitted: s.Spec.Members[m.Member.Name].Admitted, Digest: said.File, Since: said.JoinedAt,
			})
			unsettled = unsettled || (said.File != "" && said.File != files.Settled)
		}
	}
	if !unsettled { // the versions cost much to read
		return rollout.FileVerdict{}
	}
	if files.Versions = store.Versions(dict); len(files.Versions) == 0 || files.Versions[0].Number != s.Number {
		return rollout.FileVerdict{}
	}
	if oldest := files.Versions[len(files.Versions)-1]; isOwn(cfg, cmp.Or(files.Settled, oldest.Digest)) {
		files.Retimed = ownFile(cfg, s)
	}
	return rollout.JudgeFiles(files)
}

// watch settles files while the member leads, and applies its own if it is told to, until the member ends.
func (k *fileKeeper) watch() {
	n := k.member
	ctx, cancel := n.lifetime()
	defer cancel()
	var release func() // set while the records of all members are followed
	for {
		select {
		case <-time.After(surveyEvery):
		case <-n.ended:
			return
		}
		switch isNew := n.thin != nil && n.cfg.ApplyFile && k.hasNewFile(); {
		case isNew && release == nil:
			release = n.thin.borrowRoster(ctx)
		case !isNew && release != nil:
			release()
			release = nil
		}
		if leads := n.group.View().Phase == genleader.Leading; leads || n.cfg.ApplyFile {
			k.act(ctx, leads)
		}
	}
}

// hasNewFile reports whether this member's file may have to be applied.
func (k *fileKeeper) hasNewFile() bool {
	own := ownFile(&k.member.cfg, k.member.Specification())
	settled, _ := k.member.dict.Find(settledFileKey)
	return own != "" && own != k.member.Specification().Digest && own != string(settled.Value)
}

func (k *fileKeeper) act(ctx context.Context, leads bool) {
	ctx, cancel := context.WithTimeout(ctx, confirmWithin)
	defer cancel()
	n := k.member
	s, records := n.Specification(), n.records.View(model.Unit{})
	if leads {
		_ = eraseAttempts(ctx, n.dict, func(a rollout.Attempt) bool { return a.IsStale(n.Specification().Spec) }) // it is tried again
	}
	switch v := k.judgeFiles(s, k.silent.without(records)); {
	case v.Code == rollout.Settle && leads:
		_, _ = n.dict.Store(ctx, settledFileKey, []byte(v.Digest)) // it is tried again
	case v.Code == rollout.Apply && n.cfg.ApplyFile && v.Digest == ownFile(&n.cfg, s):
		err := k.apply(ctx, s)
		if err == nil {
			k.refusal.Store(nil)
		} else if k.refusal.Swap(&err) == nil {
			n.cfg.Logger.Warn("the file is not applied", slog.Any("err", err))
		}
	}
}

// apply replaces a version by this member's file, and records that file as settled.
func (k *fileKeeper) apply(ctx context.Context, current *store.Specification) error {
	n := k.member
	if n.cfg.MayReplace != nil {
		if err := n.cfg.MayReplace(current.Spec); err != nil {
			return err
		}
	}
	options := admin.ApplyOptions{By: n.cfg.Name, Why: "all members were started with this specification", Expect: current.Number}
	own, err := ownToApply(&n.cfg, current)
	if err != nil {
		return err
	}
	versions := store.Versions(n.dict)
	isUndo := len(versions) > 1 && versions[1].Digest == own.Digest // an undo stops the groups that the last file has added
	options.StopRemoved = isUndo || removesOnlyDeadGroups(current, own, new(n.records.View(model.Unit{})))
	if _, err := n.Control().Apply(ctx, own.Spec, options); err != nil {
		return err
	}
	_, err = n.dict.Store(ctx, settledFileKey, []byte(ownFile(&n.cfg, current)))
	return err
}

// removesOnlyDeadGroups reports whether no member has the code of any group that a file lacks. Such a group runs nowhere, although the
// records may still name its last active.
func removesOnlyDeadGroups(current, file *store.Specification, records *store.View) bool {
	if !slices.ContainsFunc(records.Membership.Members, func(m record.MemberStatus) bool { return m.State == model.Up }) {
		return false // nobody has said what it can run
	}
	lacking := unheard(file.Spec, current.Spec, records)
	return !slices.ContainsFunc(current.Units.Groups(), func(was *spec.Rules) bool {
		isKept := slices.ContainsFunc(file.Units.Groups(), func(is *spec.Rules) bool { return is.Group == was.Group })
		return !isKept && !slices.ContainsFunc(was.Run, func(app string) bool { return slices.Contains(lacking, app) })
	})
}

// alarms tell of a file that members carry, and that the cluster does not run by.
func (k *fileKeeper) alarms(s *store.Specification, records *store.View) []admin.Alarm {
	const mostNamed = 3
	records = k.silent.without(*records)
	v, who := k.judgeFiles(s, records), "all members"
	switch v.Code {
	case rollout.Nothing, rollout.Settle:
		return nil
	case rollout.Partial:
		if who = strings.Join(v.Carriers[:min(len(v.Carriers), mostNamed)], ", "); len(v.Carriers) > mostNamed {
			who += fmt.Sprintf(" and %d more", len(v.Carriers)-mostNamed)
		}
	case rollout.Apply, rollout.Unknown:
	}
	text := fmt.Sprintf("%s: the file of %s (%s) is not applied: the cluster uses %v", model.AlarmFileNotApplied, who, v.Digest, s)
	switch err := k.refusal.Load(); {
	case v.Code == rollout.Partial:
		text += awaitedText(records, v.Carriers)
	case v.Code == rollout.Unknown:
		text += ": the file may be older than every version that is kept"
	case err != nil:
		text += ": " + record.OneLine((*err).Error())
	default:
		text += ": only a member that was started with --apply-file applies it"
	}
	return []admin.Alarm{admin.Alarm{Name: model.AlarmFileNotApplied, Text: text}.Declared()}
}
