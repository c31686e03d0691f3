package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// A bank is a replicated database as it is outside of the cluster: one server on each machine, whose log outlives members.
type bank struct {
	mu      sync.Mutex
	lax     string        // this member is asynchronous all the same
	sync    bool          // a write is acknowledged when the standbys have it that the primary waits for
	mute    bool          // a server that is stopped tells no position
	rearms  time.Duration // how long a server takes to leave a maintenance
	began   time.Time
	broken  func(member string, since time.Duration) bool // replication to it does not work
	servers map[string]*server
	starts  int // of servers
	refused int // writes that found no primary
	wrong   error
}

type server struct {
	log       []string
	role      app.Found
	ctx       *app.Context // of its latest role
	unguarded bool
	upstream  *server
	waitsFor  []string
	heard     time.Time // from its upstream
}

func (b *bank) server(member string) *server {
	s := b.servers[member]
	if s == nil {
		s = &server{role: app.FoundStopped}
		b.servers[member] = s
	}
	if s.ctx != nil && !s.unguarded { // what a guard does
		if known, _ := acting.Load(s.ctx); known.(*stay).member.dead.Load() {
			s.role, s.upstream, s.ctx = app.FoundStopped, nil, nil
		}
	}
	return s
}

// primary returns the server that takes writes, and notes if there are two.
func (b *bank) primary() (name string, primary *server) {
	for member := range b.servers {
		if s := b.server(member); s.role == app.FoundActive && s.ctx != nil && (s.unguarded || s.ctx.Role() == app.Active && !s.ctx.HeldUntil().IsZero()) {
			if primary != nil {
				b.wrong = fmt.Errorf("%s and %s both take writes", name, member)
			}
			name, primary = member, s
		}
	}
	return name, primary
}

// replicate brings every standby up to date that can be.
func (b *bank) replicate() {
	for member := range b.servers {
		s := b.server(member)
		if s.role != app.FoundStandby || s.upstream == nil || s.upstream.role == app.FoundStopped || b.broken != nil && b.broken(member, time.Since(b.began)) {
			continue
		}
		if n := len(s.log); n <= len(s.upstream.log) && slices.Equal(s.log, s.upstream.log[:n]) {
			s.log, s.heard = slices.Clone(s.upstream.log), time.Now()
		}
	}
}

func (b *bank) write(_ context.Context, _ *Member, key string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, primary := b.primary()
	if primary == nil {
		b.refused++
		return errors.New("no primary")
	}
	primary.log = append(primary.log, key)
	b.replicate()
	for _, member := range primary.waitsFor {
		if !slices.Contains(b.server(member).log, key) {
			return errors.New("not replicated")
		}
	}
	return nil
}

func (b *bank) read(_ context.Context, _ *Member, key string) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, primary := b.primary()
	if primary == nil {
		return false, errors.New("no primary")
	}
	return slices.Contains(primary.log, key), nil
}

// A clerk is the application that runs a server.
type clerk struct {
	app.Defaults
	bank *bank
}

func (c clerk) on(member string, do func(s *server)) error {
	c.bank.mu.Lock()
	defer c.bank.mu.Unlock()
	do(c.bank.server(member))
	c.bank.primary()
	return nil
}

func (c clerk) Start(ctx *app.Context, start app.Start) error {
	return c.on(ctx.Member(), func(s *server) {
		if s.role == app.FoundStopped {
			c.bank.starts++
		}
		if start.Role == app.Active && s.role != app.FoundActive {
			s.upstream, s.waitsFor = nil, nil
		}
		s.ctx, s.role, s.unguarded = ctx, app.Found(start.Role.String()), false
	})
}

func (c clerk) Stop(ctx *app.Context) ([]byte, error) {
	return nil, c.on(ctx.Member(), func(s *server) {
		if s.ctx == ctx {
			s.role, s.upstream, s.ctx, s.unguarded = app.FoundStopped, nil, nil, false
		}
	})
}

func (c clerk) Demote(ctx *app.Context) error {
	return c.on(ctx.Member(), func(s *server) { s.role = app.FoundStandby })
}

func (c clerk) Depose(_ context.Context, at app.Site) error {
	return c.on(at.Member, func(s *server) { s.role = app.FoundStandby })
}

func (c clerk) Maintain(ctx *app.Context, on bool) error {
	if !on {
		time.Sleep(c.bank.rearms)
	}
	return c.on(ctx.Member(), func(s *server) { s.unguarded = on })
}

func (c clerk) Detach(ctx *app.Context) error { return c.Maintain(ctx, true) }

// Follow rewinds.
func (c clerk) Follow(ctx *app.Context, active app.Peer) error {
	if active.Host == "" {
		return errors.New("the active has no host")
	}
	return c.on(ctx.Member(), func(s *server) {
		s.upstream = c.bank.server(active.Member)
		shared := 0
		for shared < min(len(s.log), len(s.upstream.log)) && s.log[shared] == s.upstream.log[shared] {
			shared++
		}
		s.log = s.log[:shared]
	})
}

func (c clerk) Probe(_ context.Context, at app.Site) (p app.Probe, err error) {
	time.Sleep(5 * time.Millisecond)
	return p, c.on(at.Member, func(s *server) {
		c.bank.replicate()
		p = app.Probe{Role: s.role, Position: uint64(len(s.log)), HasPosition: !c.bank.mute || s.role != app.FoundStopped, HasSync: c.bank.sync}
		if at.Member == c.bank.lax {
			p.HasSync = false
		}
		if !p.HasSync || s.role != app.FoundActive {
			return
		}
		for member, other := range c.bank.servers {
			if other.upstream == s && other.role == app.FoundStandby && len(other.log) == len(s.log) && time.Since(other.heard) < time.Second {
				p.Sync = append(p.Sync, member)
			}
		}
		s.waitsFor = slices.Concat(p.Sync, at.Sync)
	})
}

const bankSite = `
cluster: bank
members: {m1: {}, m2: {}, m3: {}, m4: {witness: true}, m5: {witness: true}}
applications: {db: {probe: {}}}
groups: [{name: db, on: [m1, m2], run: [db], standby: 1}]
`

func (b *bank) options() []Option {
	return []Option{
		Before(func() { b.servers, b.began, b.starts, b.refused, b.wrong = map[string]*server{}, time.Now(), 0, 0, nil }),
		Writes(b.write, b.read),
		Invariant("one writer", func(*Cluster) error {
			b.mu.Lock()
			defer b.mu.Unlock()
			return b.wrong
		}),
	}
}

func (b *bank) apps() app.Registry {
	return app.Registry{"db": func() app.App { return clerk{bank: b} }}
}

// A story is what became of a script.
type story struct {
	outcome
	alarms  string // all that were raised
	actives string // who was, in their order
	writes  uint64 // to the dictionary
}

// tell plays a script, in which nothing but lost writes may go wrong, and those only if it says so.
func (b *bank) tell(t *testing.T, site, text string, loses bool, more ...Option) (s story) {
	t.Helper()
	script, err := parseScript("seed 1\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	look := Load(250*time.Millisecond, func(_ context.Context, m *Member) {
		alarms, rev := fmt.Sprintln(m.core.Records().View().Membership.Alarms), m.Dict().View().Rev()
		b.mu.Lock()
		defer b.mu.Unlock()
		if s.writes = max(s.writes, rev); !strings.Contains(s.alarms, alarms) {
			s.alarms += alarms
		}
		if name, _ := b.primary(); name != "" && !strings.HasSuffix(s.actives, name) {
			s.actives = strings.TrimSpace(s.actives + " " + name)
		}
	})
	out := play(t, defaults(slices.Concat(b.options(), more, []Option{look, Within(time.Second)})), parse(t, site), b.apps(), script)
	s.outcome = out
	if lost := len(s.problems) == 1 && s.problems[0].kind == "lost"; lost != loses || !lost && len(s.problems) > 0 {
		t.Fatalf("%v\n%s\n%s", s.problems, s.timeline(), s.alarms)
	}
	return s
}

func (s story) wants(t *testing.T, actives string, alarms ...string) {
	t.Helper()
	if s.actives != actives || slices.ContainsFunc(alarms, func(a string) bool { return !strings.Contains(s.alarms, a) }) {
		t.Errorf("active were %q, want %q and the alarms %q:\n%s\n%s", s.actives, actives, alarms, s.timeline(), s.alarms)
	}
}

// between breaks replication to a member for a time, which counts from the start of the members.
func between(member string, from, to time.Duration) func(string, time.Duration) bool {
	return func(m string, since time.Duration) bool { return m == member && since > from && since < to }
}

func TestAServiceSwitchesOverAndBackWithoutARestart(t *testing.T) {
	b := &bank{}
	b.tell(t, bankSite, "2s switchover db\n6s switchover db", false).wants(t, "m1 m2 m1")
	if b.starts != 2 {
		t.Errorf("servers were started %d times", b.starts)
	}
}

func TestARestartOfAServiceStartsItAnew(t *testing.T) {
	b := &bank{}
	if b.tell(t, bankSite, "2s restart db", false).wants(t, "m1"); b.starts != 3 {
		t.Errorf("servers were started %d times", b.starts)
	}
}

func TestAStaleStandbyGetsNoSwitchover(t *testing.T) {
	for _, script := range []string{"6s switchover db", "20s switchover db", "6s block m1 for 10s"} {
		b := &bank{broken: between("m2", 6*time.Second, 40*time.Second)}
		s := b.tell(t, bankSite, script, false)
		if s.wants(t, "m1", "gendac move db m2 --force"); b.refused > 0 {
			t.Errorf("%s: %d writes were refused:\n%s", script, b.refused, s.timeline())
		}
	}
}

func TestAMemberIsNotOkToStopWhileItsStandbyIsStale(t *testing.T) {
	b, losses := &bank{broken: between("m2", 9*time.Second, 25*time.Second)}, make(chan string, 10)
	b.tell(t, bankSite, "17s clear db", false, Load(6*time.Second, func(ctx context.Context, m *Member) {
		found, err := m.core.Control().OkToStop(ctx, "m1")
		losses <- fmt.Sprint(found, err)
	}))
	if well, _, stale := <-losses, <-losses, <-losses; well != "[] <nil>" || !strings.Contains(stale, "too far behind") {
		t.Errorf("while it keeps up: %s\nwhen it does not: %s", well, stale)
	}
}

func TestAStaleStandbyIsPromotedOnlyByForce(t *testing.T) {
	b := &bank{broken: between("m2", 6*time.Second, 40*time.Second)}
	b.tell(t, bankSite, "20s kill m1 for 10s", false).wants(t, "m1", "not-promotable: db at m2 is too far behind", "gendac move db m2 --force")
	b.tell(t, bankSite, "20s kill m1 for 10s\n25s force db m2", true).wants(t, "m1 m2")
	b.tell(t, bankSite, "20s force db m2", true).wants(t, "m1 m2")
}

func TestAMemberThatStopsPromotesNoStandbyThatLacksWrites(t *testing.T) {
	b := &bank{broken: between("m2", 6*time.Second, 40*time.Second)}
	b.tell(t, bankSite, "6s leave m1 for 15s", false).wants(t, "m1", "not-promotable")
	b.broken = nil
	b.tell(t, bankSite, "6s leave m1 for 15s", false).wants(t, "m1 m2")
}

func TestAFailoverTakesTheFurthestStandby(t *testing.T) {
	site := strings.Replace(bankSite, "[m1, m2], run: [db], standby: 1", "[m1, m2, m3], run: [db], standby: 2, max_lag: 1m", 1)
	for behind, furthest := range map[string]string{"m2": "m3", "m3": "m2"} {
		b := &bank{broken: between(behind, 6*time.Second, 20*time.Second)}
		b.tell(t, site, "8s kill m1 for 10s", false).wants(t, "m1 "+furthest)
	}
}

func TestAnOldPrimaryThatReturnsFirstWaits(t *testing.T) {
	b := &bank{}
	b.tell(t, bankSite, "2s kill m1 for 10s\n4s kill m2 for 15s", false).wants(t, "m1 m2", "db at m1 has not followed m2", "gendac move db m1 --force")
}

func TestStoppedServicesAreStartedToTellTheirPositions(t *testing.T) {
	b := &bank{mute: true}
	b.tell(t, bankSite, "2s kill m1 for 10s\n2s kill m2 for 3s", false).wants(t, "m1 m2")
	b.tell(t, bankSite, "2s halt db for 3s", false).wants(t, "m1")
}

func TestAServiceThatIsStartedByHandIsDemoted(t *testing.T) {
	site := strings.Replace(bankSite, "[m1, m2]", "[m1, m2, m3]", 1)
	for _, member := range []string{"m2", "m3"} { // a standby, and a candidate where nothing runs
		b, done := &bank{}, false
		s := b.tell(t, site, "8s clear db", false, Invariant("by hand", func(c *Cluster) error {
			if c.Now() > 5*time.Second && !done {
				done = true
				return clerk{bank: b}.on(member, func(s *server) { s.role = app.FoundActive })
			}
			return nil
		}))
		if s.wants(t, "m1"); !strings.Contains(s.timeline(), "db/db is deposed on "+member) || b.servers[member].role == app.FoundActive {
			t.Errorf("%s is %s:\n%s", member, b.servers[member].role, s.timeline())
		}
	}
}

func TestMembersRestartInMaintenanceAndNoWriteFails(t *testing.T) {
	for _, script := range []string{
		"1s maintain db for 30s\n3s leave m2 for 5s\n12s leave m1 for 5s",
		"1s maintain db for 30s\n3s kill m1 for 5s",
		"1s maintain db for 5s\n3s leave m1 for 15s", // its end does not end the service
	} {
		b := &bank{sync: true}
		s := b.tell(t, bankSite, script, false)
		if s.wants(t, "m1"); b.refused > 0 || b.starts != 2 {
			t.Errorf("%s: %d writes were refused, and servers were started %d times:\n%s", script, b.refused, b.starts, s.timeline())
		}
		if strings.Contains(script, "15s") {
			s.wants(t, "m1", "unguarded: db may still be active on m1", "gendac confirm-stopped db m1")
		}
	}
}

func TestTheLeaseGuardsAServiceAgainAfterMaintenance(t *testing.T) {
	b := &bank{sync: true}
	b.tell(t, bankSite, "1s maintain db for 10s\n3s leave m1 for 3s\n15s kill m1 for 5s", false).wants(t, "m1 m2")
}

func TestAServiceOutlivesTheMajority(t *testing.T) {
	b := &bank{}
	s := b.tell(t, bankSite, "2s kill m3 for 10s\n2s kill m4 for 10s\n2s kill m5 for 10s", false)
	if b.starts != 2 || b.refused == 0 {
		t.Errorf("servers were started %d times, and %d writes refused:\n%s", b.starts, b.refused, s.timeline())
	}
}

func TestPositionsDoNotFloodTheDictionary(t *testing.T) {
	b, site := &bank{}, strings.Replace(bankSite, "probe: {}", "probe: {interval: 50ms}", 1)
	short, long := b.tell(t, site, "1s clear db", false), b.tell(t, site, "31s clear db", false)
	if more := long.writes - short.writes; more == 0 || more > 45 {
		t.Errorf("1,200 probes took %d writes", more)
	}
}

func TestASynchronousServiceLosesNothing(t *testing.T) {
	b := &bank{sync: true}
	site := strings.Replace(bankSite, "m3: {}, m4: {witness: true}, m5: {witness: true}", "m3: {}", 1)
	Run(t, parse(t, site), b.apps(), append(b.options(), Seeds(2))...)
	b.mute = true
	site = strings.Replace(site, "{probe: {}}", "{command: [db], promote: [up], demote: [down], probe: {command: [ask]}}", 1)
	site = strings.Replace(site, "[m1, m2], run: [db], standby: 1", "[m1, m2, m3], run: [db], standby: 2", 1)
	Run(t, parse(t, site), b.apps(), append(b.options(), Seeds(2))...)
}

func TestAServiceThatBecomesAsynchronousInAMoveStillFailsOver(t *testing.T) {
	for name, move := range map[string]string{"switchover": "2s switchover db", "failover": "2s kill m1 for 3s"} {
		t.Run(name, func(t *testing.T) {
			b := &bank{sync: true, lax: "m2"}
			b.tell(t, bankSite, move+"\n15s kill m2 for 30s", false).wants(t, "m1 m2 m1")
		})
	}
}
