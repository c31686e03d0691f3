package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// A database stands for one server on each machine, outside of the cluster. It protects nothing by itself: a standby that is told to
// follow gives up whatever the active lacks. Only the cluster keeps it from losing writes.
type database struct {
	synchronous bool
	// volatile makes it like Redis: it has no name, counts from zero after a restart, knows only the parent of a history that it has begun
	// itself, and a standby copies its upstream anew whenever the two differ. Otherwise it is like PostgreSQL.
	volatile bool
	// ails returns the trouble that a test gives a server at a time of the script; nil: none.
	ails func(member string, at time.Duration) ailment

	mu       sync.Mutex
	run      *run
	machines map[string]*copyOfData
	names    int // of databases and histories so far
	audit    audit
	backup   *backupOfRecord // nil: none was taken
}

type ailment uint8

const (
	healthy ailment = iota
	hangsInStart
	hangsInPromotion
	replayIsHeld
	archiverHangs
	diskIsFull
)

// A logEntry is a write, or without a key the beginning of a history.
type logEntry struct {
	key, history string
	position     uint64
	writer       string
}

// A copyOfData is the directory and the server of one machine.
type copyOfData struct {
	member   string
	name     string // of its database
	log      []logEntry
	replayed int
	restored bool // it is an older copy, and has not caught up since

	role      app.Found
	ctx       *app.Context // of its latest role
	unguarded bool
	clean     bool // it was demoted before it stopped
	rebooted  bool // it has not streamed since it started
	caughtUp  bool // it has had all of an active since it started
	upstream  *copyOfData
	waitsFor  []string
	inStep    time.Duration // since when it has had all of its upstream; zero: it has not
}

func (c *copyOfData) end() logEntry { return c.log[len(c.log)-1] }

func (c *copyOfData) has(key string) bool {
	return slices.ContainsFunc(c.log, func(e logEntry) bool { return e.key == key })
}

func (c *copyOfData) halt() {
	c.role, c.upstream, c.ctx, c.unguarded, c.inStep = app.FoundStopped, nil, nil, false, 0
	c.caughtUp = false
}

func (d *database) begin() {
	d.run, d.machines, d.names, d.audit = nil, map[string]*copyOfData{}, 0, audit{}
	d.backup = nil
}

func (d *database) newName(kind string) string {
	d.names++
	return fmt.Sprint(kind, d.names)
}

// at returns the copy of a member. Its server ends with the member's process, as under a guard.
func (d *database) at(member string) *copyOfData {
	c := d.machines[member]
	if c == nil {
		c = &copyOfData{member: member, role: app.FoundStopped}
		d.machines[member] = c
	}
	if c.hasDied() {
		d.audit.loses(d, c)
		c.halt()
	}
	return c
}

// hasDied reports whether the server has ended with its member's process. The copy shows that only after the next call of at.
func (c *copyOfData) hasDied() bool {
	if c.ctx == nil || c.unguarded {
		return false
	}
	known, _ := acting.Load(c.ctx)
	return known.(*stay).member.dead.Load()
}

func (d *database) copies() (all []*copyOfData) {
	for _, member := range slices.Sorted(maps.Keys(d.machines)) {
		all = append(all, d.at(member))
	}
	return all
}

func (d *database) ailment(member string) ailment {
	if d.ails == nil || d.run == nil || !d.run.loading.Load() {
		return healthy
	}
	return d.ails(member, d.run.now()-d.run.opened)
}

// primary returns the server that takes writes; nil if none does.
func (d *database) primary() (primary *copyOfData) {
	for _, c := range d.copies() {
		leased := c.ctx != nil && c.ctx.Role() == app.Active && !c.ctx.HeldUntil().IsZero()
		if c.role != app.FoundActive || (!leased && !c.unguarded) {
			continue
		}
		if primary != nil {
			d.run.judge.find("two writers", "%s and %s both take writes", primary.member, c.member)
		}
		primary = c
	}
	return primary
}

// replicate brings every standby up to date that can be. Any trouble of either machine stops that.
func (d *database) replicate() {
	for _, c := range d.copies() {
		if up := c.upstream; c.role == app.FoundStandby && up != nil {
			now := d.run.now()
			troubled := func(member string) bool { return d.run.causes.has(cause{impaired, member, "", now, now}) }
			if up.role == app.FoundStopped || len(up.log) == 0 || troubled(c.member) || troubled(up.member) {
				c.inStep = 0
			} else {
				d.stream(c, up)
			}
		}
		if d.ailment(c.member) != replayIsHeld || c.replayed > len(c.log) {
			c.replayed = len(c.log)
		}
	}
}

func (d *database) stream(c, up *copyOfData) {
	if d.volatile && up.role == app.FoundActive {
		d.rewind(c, up)
	}
	if shared(c, up) < len(c.log) {
		c.inStep = 0
		return
	}
	c.name, c.log = up.name, append(c.log, up.log[len(c.log):]...)
	c.rebooted, c.restored = false, c.restored && up.restored
	c.caughtUp = c.caughtUp || up.role == app.FoundActive
	if c.inStep == 0 {
		c.inStep = d.run.now()
	}
}

func shared(a, b *copyOfData) (n int) {
	for n < min(len(a.log), len(b.log)) && a.log[n] == b.log[n] {
		n++
	}
	return n
}

func (d *database) rewind(c, to *copyOfData) {
	if n := shared(c, to); n < len(c.log) {
		discarded := slices.Clone(c.log[n:])
		c.log = c.log[:n]
		d.audit.discards(d, c, discarded)
	}
}

func (d *database) write(_ context.Context, m *Member) {
	d.mu.Lock()
	defer d.mu.Unlock()
	primary := d.primary()
	if primary != nil && d.ailment(primary.member) == diskIsFull {
		m.run.causes.add(cause{kind: failed, member: primary.member, group: "db"}, writeEvery)
		primary = nil
	}
	if primary == nil {
		d.audit.refused++
		d.audit.awaitsSuccessor(d)
		return
	}
	key := d.append(primary)
	d.replicate()
	if !slices.ContainsFunc(primary.waitsFor, func(member string) bool { return !d.at(member).has(key) }) {
		d.audit.acknowledged = append(d.audit.acknowledged, key)
	}
}

func (d *database) append(c *copyOfData) (key string) {
	key = d.newName("w")
	c.log = append(c.log, logEntry{key, c.end().history, c.end().position + 1, c.member})
	return key
}

// initialWrites is the size of a new database. So an older copy of it can be much older from the start.
const initialWrites = 100

func (d *database) promote(c *copyOfData, ctx *app.Context, start app.Start) error {
	stored := ctx.Record()
	if len(c.log) == 0 && stored.HasData && !stored.Forced {
		return errors.New("the directory is empty")
	}
	d.audit.promotes(d, c)
	begins := logEntry{history: d.newName("h"), writer: c.member}
	if len(c.log) > 0 && !(d.volatile && c.rebooted) {
		begins.position = c.end().position
	}
	if c.log = append(c.log, begins); len(c.log) == 1 {
		c.name = d.newName("db")
		for range initialWrites {
			d.audit.acknowledged = append(d.audit.acknowledged, d.append(c))
		}
	}
	if start.Kind != app.Restart {
		c.waitsFor = nil
	}
	c.upstream, c.rebooted, c.inStep, c.restored = nil, false, 0, false
	return nil
}

// A dbServer is the application that runs a server of a database.
type dbServer struct {
	app.Defaults
	*database
}

func (k dbServer) on(member string, do func(c *copyOfData)) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	do(k.at(member))
	k.primary()
	return nil
}

func (k dbServer) Start(ctx *app.Context, start app.Start) (err error) {
	var trouble ailment
	_ = k.on(ctx.Member(), func(*copyOfData) {
		known, _ := acting.Load(ctx)
		k.run, trouble = known.(*stay).member.run, k.ailment(ctx.Member())
	})
	if trouble == hangsInStart || (trouble == hangsInPromotion && start.Role == app.Active) {
		<-ctx.Done()
		return ctx.Err()
	}
	_ = k.on(ctx.Member(), func(c *copyOfData) {
		if c.role == app.FoundStopped {
			c.rebooted = true
			k.audit.starts++
		}
		if start.Role == app.Active && c.role != app.FoundActive {
			if err = k.promote(c, ctx, start); err != nil {
				return
			}
		}
		c.ctx, c.role, c.unguarded, c.clean = ctx, app.Found(start.Role.String()), false, start.Role == app.Standby
	})
	return err
}

func (k dbServer) Stop(ctx *app.Context) ([]byte, error) {
	return nil, k.on(ctx.Member(), func(c *copyOfData) {
		if c.ctx != nil && c.ctx.Self() == ctx.Self() {
			k.audit.stops(k.database, c)
			c.halt()
		}
	})
}

func (k dbServer) demote(member string) error {
	return k.on(member, func(c *copyOfData) {
		if c.role == app.FoundActive {
			c.role, c.clean = app.FoundStandby, true
		}
	})
}

func (k dbServer) Demote(ctx *app.Context) error               { return k.demote(ctx.Member()) }
func (k dbServer) Depose(_ context.Context, at app.Site) error { return k.demote(at.Member) }
func (k dbServer) Detach(ctx *app.Context) error               { return k.Maintain(ctx, true) }

func (k dbServer) Maintain(ctx *app.Context, on bool) error {
	return k.on(ctx.Member(), func(c *copyOfData) { c.unguarded = on && c.role != app.FoundStopped })
}

func (k dbServer) Follow(ctx *app.Context, active app.Peer) error {
	return k.on(ctx.Member(), func(c *copyOfData) {
		if up := k.at(active.Member); c.role == app.FoundStandby {
			if c.upstream = up; up.role == app.FoundActive {
				k.rewind(c, up)
			}
		}
	})
}

func (k dbServer) Probe(_ context.Context, at app.Site) (p app.Probe, err error) {
	time.Sleep(5 * time.Millisecond)
	return p, k.on(at.Member, func(c *copyOfData) {
		k.replicate()
		if p.Role, p.Empty = c.role, len(c.log) == 0; !p.Empty {
			k.describe(c, &p)
		}
		if c.role == app.FoundActive && k.synchronous {
			k.claim(c, at, &p)
		}
	})
}

func (d *database) describe(c *copyOfData, p *app.Probe) {
	p.History, p.Position = c.end().history, c.end().position
	p.HasPosition = d.volatile || c.role != app.FoundStopped || c.clean
	for i, e := range slices.Backward(c.log) {
		if i > 0 && e.key == "" && (!d.volatile || (e.history == p.History && e.writer == c.member)) {
			p.Forks = append(p.Forks, app.Point{History: c.log[i-1].history, Position: c.log[i-1].position})
		}
	}
	if !d.volatile {
		p.Database, p.Replayed, p.HasReplayed = c.name, c.log[max(c.replayed, 1)-1].position, true
	}
	p.Restarted = !c.caughtUp
	trouble := d.ailment(c.member)
	p.Undemotable, p.Unwritable = trouble == archiverHangs, trouble == diskIsFull
}

// claim names one standby that has all writes. The server waits for it, and for those that the cluster may still count on.
func (d *database) claim(c *copyOfData, at app.Site, p *app.Probe) {
	p.HasSync, p.Synced = true, p.Position
	for _, other := range d.copies() {
		if other.upstream == c && other.inStep != 0 && (p.Sync == nil || slices.Contains(c.waitsFor, other.member)) {
			p.Sync = []string{other.member}
		}
	}
	if at.HasSync {
		c.waitsFor = slices.Concat(p.Sync, at.Sync)
	} else {
		c.waitsFor = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Sync, c.waitsFor))))
	}
}

// dataFaults change a directory behind the back of the cluster, and end the server on it.
var dataFaults = map[string]kind{
	"empty-data": {on: oneMember, undrawn: true},
	"old-data":   {on: oneMember, by: true, undrawn: true},
}

func init() { maps.Copy(kinds, dataFaults) }

func (d *database) strike(r *run, f fault) error {
	m := r.find(f.on[0])
	if m == nil {
		return fmt.Errorf("nobody is %s", f.on[0])
	}
	lacks := int(f.by / writeEvery)
	if f.what == "empty-data" {
		lacks = 1 << 30
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.damage(d.at(m.Name()), lacks)
	d.audit.tampered = true
	return nil
}

func (d *database) damage(c *copyOfData, lacks int) {
	r := d.run
	c.log, c.restored, c.clean = c.log[:max(len(c.log)-lacks, 0)], true, false
	r.judge.note("the server on %s is killed, and its directory has %d entries left", c.member, len(c.log))
	r.causes.add(cause{kind: failed, member: c.member, group: "db"}, 0)
	if c.ctx != nil {
		c.ctx.Fail(errCrash)
	}
	c.halt()
	d.audit.orphan = orphan{}
}
