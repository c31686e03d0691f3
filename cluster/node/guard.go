package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/laststop"
	"github.com/gendac/gendac/cluster/internal/control/memberguard"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/model"
)

// startGuard starts the guard of this process before anything else that it starts, and returns the seal for the hellos. Without a guard the
// member runs as well, and its death costs the lease.
func (n *Node) startGuard() (seal string) {
	if n.cfg.Unguarded {
		return ""
	}
	secret := memberguard.NewSecret()
	g, err := memberguard.Start(memberguard.Config{
		Self: model.Member{Name: n.cfg.Name, Incarnation: n.core.Incarnation()}, Cluster: n.cfg.Spec.Cluster, Secret: secret, TLS: n.cfg.TLS,
		Within: n.cfg.Spec.Timing.StartAfter.Std(), Logger: n.cfg.Logger, Program: n.cfg.GuardProgram, StateDir: n.cfg.guardDir.Path, Note: n.note,
	})
	if err != nil {
		n.cfg.Logger.Warn("no guard beside this member: if it is killed, its units wait for its lease", slog.Any("err", err))
		return ""
	}
	n.guard = g
	return remoting.SealOf(secret)
}

// notesName is the folder of the data directory that has a memberguard.Note for each of the latest processes.
const notesName = "gendac.ended"

// newNote returns the note of a process that has opened its data directory; zero if it has none.
func newNote(cfg *Config, incarnation uint64) memberguard.Note {
	if cfg.DataDir == "" {
		return ""
	}
	var note memberguard.Note
	dir, err := filepath.Abs(filepath.Join(cfg.DataDir, notesName)) // the program may change its working directory
	if err == nil {
		note, err = memberguard.NewNote(dir, incarnation)
	}
	if err != nil {
		cfg.Logger.Warn("the ends of this member's processes are not noted, so a restart of all members waits for their leases", slog.Any("err", err))
	}
	return note
}

// noteOwnEnd proves the end of a member whose instances have all stopped, unless it leaves a command running in maintenance.
func noteOwnEnd(note memberguard.Note, log *slog.Logger) {
	ledger, err := procguard.Ledger()
	leavesNothing := errors.Is(err, procguard.ErrUnsupported) || (err == nil && procguard.Sweep(ledger, time.Now()))
	if !leavesNothing {
		return
	}
	if err := note.MarkEnded(); err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the end of this process is not noted, so a restart of all members waits for its lease", slog.Any("err", err))
	}
}

// dismissGuard ends the guard, and leaves the proof in its place. Where something may still run, the guard stays for as long as that
// may act: the process may end before. It also stays to report a survivor.
func (n *Node) dismissGuard(stopped bool) {
	switch {
	case n.survivors.anyListens(): // nobody else could report the service
	case stopped:
		noteOwnEnd(n.note, n.cfg.Logger)
		if n.guard != nil {
			n.guard.Close()
		}
	case n.guard != nil:
		time.AfterFunc(n.core.Specification().Spec.Timing.StartAfter.Std(), n.guard.Close)
	}
}

// isInContact reports whether the leader counts a process as up.
func isInContact(core *assembly.Member, member model.Member) bool {
	return slices.Contains(core.Records().Membership().Members, record.MemberStatus{Member: member, State: model.Up})
}

// hearListeners takes a guard's report of its member's survivors. A member that is in contact raises that alarm itself, and knows whether
// a stop is still under way.
func hearListeners(core *assembly.Member, into *survivors, from string, about []byte) error {
	var listeners laststop.Listeners
	if err := json.Unmarshal(about, &listeners); err != nil {
		return err
	}
	if isInContact(core, model.Member{Name: from, Incarnation: listeners.Incarnation}) {
		listeners.All = nil
	}
	into.hear(from, listeners.All, time.Now())
	return nil
}

// hearLastStop answers the guard of a member that cannot report a stop itself.
func hearLastStop(ctx context.Context, core *assembly.Member, from string, about []byte) ([]byte, error) {
	var claim laststop.Claim
	if err := errors.Join(json.Unmarshal(about, &claim), core.RequireReplica("a guard's report")); err != nil {
		return nil, err
	}
	member := model.Member{Name: from, Incarnation: claim.Incarnation}
	application, specified := core.Specification().Spec.Applications[claim.Instance.App]
	facts := laststop.Facts{
		Member:    member,
		InContact: isInContact(core, member),
		Holds:     !specified || application.HoldsFailedStop(),
	}
	var verdict laststop.Verdict
	err := store.AmendReport(ctx, core.OwnDict(), member, claim.Instance, func(order record.Order, report record.Report) *record.Report {
		facts.Order, facts.Report = order, report
		verdict = laststop.Judge(claim, facts)
		return verdict.Report
	})
	return []byte(verdict.Answer), err
}
