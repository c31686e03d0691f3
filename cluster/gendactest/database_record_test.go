package gendactest

import (
	"errors"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// recordFaults take the cluster's own state away, or back in time, and leave the databases as they are. All but back-up end every member.
var recordFaults = map[string]kind{
	"back-up":       {undrawn: true},
	"lose-state":    {undrawn: true},
	"restore-state": {undrawn: true}, // as by gendac restore
	"put-back":      {undrawn: true}, // copies of all directories, which nothing marks as old
	"resume":        {undrawn: true}, // ends the pause of a restore
}

func init() { maps.Copy(kinds, recordFaults) }

// A backupOfRecord is the cluster's state in both forms from which it can come back.
type backupOfRecord struct {
	records map[string][]byte
	drives  map[string]*drive
	pauses  []*cause // of its restores
}

func (d *database) strikeRecord(r *run, f fault) error {
	switch {
	case f.what == "restore-state" && !slices.ContainsFunc(r.names, func(name string) bool { return r.machines[name].down == 0 }):
		return errNotYet
	case f.what == "back-up":
		return d.backUp(r)
	case f.what == "resume":
		return d.resume(r)
	case f.what != "lose-state" && d.backup == nil:
		return errors.New("there is no backup")
	}
	r.judge.note("all members are killed: %s", f.what)
	for _, name := range r.names {
		r.members[name].die(poweredOff)
	}
	r.causes.add(cause{kind: down}, r.aftermath())
	r.drives, r.founded = map[string]*drive{}, time.Time{}
	switch f.what {
	case "restore-state":
		return d.backup.restore(r)
	case "put-back":
		r.drives = cloneDrives(d.backup.drives)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.audit.deceived = slices.ContainsFunc(r.names, func(name string) bool { return r.machines[name].down > 0 })
	}
	return nil
}

func (d *database) backUp(r *run) error {
	leader := r.leader()
	if leader == nil {
		return errNotYet
	}
	d.backup = &backupOfRecord{records: map[string][]byte{}, drives: cloneDrives(r.drives)}
	for _, e := range leader.Dict().View().ToList(store.Reserved) {
		d.backup.records[e.Key] = slices.Clone(e.Value)
	}
	r.judge.note("the cluster is backed up")
	return nil
}

func cloneDrives(drives map[string]*drive) map[string]*drive {
	clones := map[string]*drive{}
	for name, d := range drives {
		d.mu.Lock()
		kept := genleader.Stored{Snapshot: d.kept.Snapshot, Entries: slices.Clone(d.kept.Entries), State: d.kept.State}
		clones[name] = &drive{id: d.id, kept: kept, image: d.image, number: d.number}
		d.mu.Unlock()
	}
	return clones
}

// restore gives the state of the backup to the first member whose machine is up.
func (b *backupOfRecord) restore(r *run) error {
	records, now := maps.Clone(b.records), time.Now()
	if _, _, err := store.Restore(records, nil, "restored", now); err != nil {
		return err
	}
	entries := func(yield func(gdict.Entry, error) bool) {
		for _, key := range slices.Sorted(maps.Keys(records)) {
			if !yield(gdict.Entry{Key: key, Value: records[key]}, nil) {
				return
			}
		}
	}
	first := r.names[slices.IndexFunc(r.names, func(name string) bool { return r.machines[name].down == 0 })]
	cfg := genleader.Config{Self: genleader.Member{Name: first}, Witness: r.spec.Members[first].Witness, Expect: len(r.names)}
	cfg.Storage = r.driveOf(first).open()
	b.pauses = append(b.pauses, r.causes.begin(cause{kind: paused | withheld})...)
	return genleader.Seed(cfg, now, dicthost.ImageOf(entries, uint64(now.UnixMicro())))
}

func (d *database) resume(r *run) error {
	leader := r.leader()
	if leader == nil {
		return errNotYet
	}
	for _, w := range leader.core.Control().Wishes() {
		if w.What == model.Pause && w.Holds() && !r.withdraw(w) {
			return errNotYet
		}
	}
	if d.backup != nil {
		r.causes.end(d.backup.pauses)
	}
	return nil
}

func TestTheStateIsRestoredOnAWitnessThatStartsSecond(t *testing.T) {
	out, _ := (&database{}).play(t, "", "1s back-up\n3500ms kill b1 for 2s\n4500ms kill a1 for 5s\n5050ms restore-state\n12s resume")
	if len(out.problems) > 0 {
		t.Errorf("%v:\n%s", out.problems, out.timeline())
	}
}

// drawForRecord draws a backup, some changes of the active, and then the loss or the restore of the cluster's state.
func drawForRecord(seed uint64, what *spec.Spec) script {
	d, s := chance(seed, 6), script{seed: seed}
	members := slices.Concat(what.Units().All[0].Tiers...)
	at := d.between(time.Second, 3*time.Second, 10*time.Millisecond)
	s.faults = append(s.faults, fault{at: at, what: "back-up"})
	for range d.roll(3) {
		at += d.between(time.Second, 7*time.Second, 10*time.Millisecond)
		away := d.between(2*time.Second, 16*time.Second, time.Second)
		s.faults = append(s.faults, pick(&d, []fault{
			{at: at, what: "leave", on: []string{"active:db"}, last: away},
			{at: at, what: "kill", on: []string{"active:db"}, last: away},
			{at: at, what: "kill", on: []string{"standby:db"}, last: away},
			{at: at, what: "crash", on: []string{"active:db"}},
			{at: at, what: "switchover", on: []string{"db"}},
		}))
	}
	at += d.between(time.Second, 9*time.Second, 10*time.Millisecond)
	if d.roll(2) == 0 { // one machine comes back late
		late := d.between(5*time.Second, 25*time.Second, time.Second)
		s.faults = append(s.faults, fault{at: at, what: pick(&d, []string{"kill", "leave"}), on: []string{pick(&d, members)}, last: late})
		at += 500 * time.Millisecond
	}
	s.faults = append(s.faults, fault{at: at, what: pick(&d, []string{"lose-state", "restore-state"})})
	s.faults = append(s.faults, fault{at: at + d.between(time.Second, 20*time.Second, time.Second), what: "resume"})
	return s
}

// TestOperationsOnDatabasesWithoutTheirRecord plays a tenth as many seeds as TestOperations. The databases stay intact, so no write may be
// lost that a failover would have kept, and nobody has to force anything.
func TestOperationsOnDatabasesWithoutTheirRecord(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	total, seeds := newTally(), max(*seedCount/10, 1)
	for seed := *firstSeed; seed < *firstSeed+seeds; seed++ {
		d := &database{synchronous: seed%2 == 0}
		s, c := parse(t, []string{pairOfDatabases, pairOfDatabases, trioOfDatabases}[seed%3]), d.settings()
		c.total = total
		d.playSeed(t, c, s, drawForRecord(seed, s))
	}
	t.Log(total)
	for _, what := range []string{"lose-state", "restore-state"} {
		if total.lacks(what, *firstSeed, seeds, seedsOfCI/10) {
			t.Errorf("no seed has struck %s", what)
		}
	}
}

func TestWhatBecomesOfADatabaseWithoutItsRecord(t *testing.T) {
	long.Test(t)
	const (
		inOrder = "1s back-up\n2s leave a1 for 10s\n" // a1 knows its position, and b1 will not
		crashed = "1s back-up\n2s kill a1 for 10s\n"
	)
	for _, c := range []struct {
		name, script string
		volatile     bool
		loses        bool
		actives      string // the members that are promoted
		alarm        string // one that is raised
	}{
		{name: "lost after a stop in order", script: inOrder + "11s lose-state", actives: "a1 b1 b1"},
		{name: "lost after a failover", script: crashed + "11s lose-state", actives: "a1 b1 b1"},
		{name: "lost, with a volatile database", volatile: true, script: inOrder + "11s lose-state", actives: "a1 b1 b1"},
		{name: "restored after a stop in order", script: inOrder + "11s restore-state\n30s resume", actives: "a1 b1 b1"},
		{name: "restored after a failover", script: crashed + "11s restore-state\n30s resume", actives: "a1 b1 b1"},
		{name: "restored, and nothing has moved", script: "1s back-up\n5s restore-state\n30s resume", actives: "a1 a1"},
		{name: "put back after a stop in order", script: inOrder + "11s put-back", actives: "a1 b1 b1"},
		{name: "put back after a failover", script: crashed + "11s put-back", actives: "a1 b1 b1"},
		{
			name: "restored, and the later copy is away", script: inOrder + "11s restore-state\n14s kill b1 for 20s\n20s resume", actives: "a1 b1 b1",
			alarm: "db at a1 waits for b1 to tell its history",
		},
		{
			name: "put back, and the later copy is away", script: inOrder + "10.5s kill b1 for 20s\n11s put-back", actives: "a1 b1 a1",
			alarm: "which the active lacks and the cluster has no record of", loses: true,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := &database{synchronous: !c.volatile, volatile: c.volatile}
			out, alarms := d.play(t, "", c.script)
			actives := strings.Join(d.audit.actives, " ")
			if len(out.problems) > 0 || actives != c.actives || (d.audit.lost > 0) != c.loses || !strings.Contains(alarms, c.alarm) {
				t.Errorf("promoted %q, lost %d writes:\n%s\n%s", actives, d.audit.lost, out.timeline(), alarms)
			}
		})
	}
}
