package replicated_test

import (
	"bytes"
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/asynkron/protoactor-go/actor"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

const (
	oneWay      = 2 * time.Millisecond
	forgetAfter = 14 * time.Second
	worker      = "w"
)

var (
	servers  = []string{"a", "b", "c"}
	everyone = []string{"a", "b", "c", worker}
)

// A world runs one group on three servers and a thin worker, in virtual time. It has no cluster around them, so a run takes milliseconds.
type world struct {
	t        *testing.T
	kind     *genleader.Kind
	machines map[string]*machine
	starts   atomic.Uint64

	mu    sync.Mutex
	loses func(from, to string, frame []byte) bool // may be nil
	wires map[[2]string][]parcel
}

// A machine outlasts its processes.
type machine struct {
	disk    memoryDisk
	offset  atomic.Int64 // the error of the wall clock
	cut     atomic.Pointer[cut]
	running atomic.Pointer[member]
}

type cut struct {
	since, until time.Time
	stalls       bool // frames arrive after the cut, as over TCP; otherwise they are lost
}

type parcel struct {
	due     time.Time
	deliver func()
}

type member struct {
	world   *world
	self    genleader.Member
	system  *actor.ActorSystem
	port    *process.Port
	hub     *genleader.Hub
	host    *genleader.Host
	replica atomic.Pointer[genleader.Group]
	life    context.Context
	end     func()
}

func inWorld(t *testing.T, kind genleader.Declaration, f func(*world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, kind: kind.Declared(), machines: map[string]*machine{}, wires: map[[2]string][]parcel{}}
		for i, name := range everyone {
			w.machines[name] = &machine{disk: memoryDisk{id: uint64(i + 1)}}
		}
		w.start(everyone...)
		defer time.Sleep(time.Minute)
		defer w.crash(everyone...)
		time.Sleep(4 * time.Second)
		f(w)
	})
}

func (w *world) member(name string) *member { return w.machines[name].running.Load() }

func (w *world) start(names ...string) {
	for _, name := range names {
		m := &member{world: w, self: genleader.Member{Name: name, Incarnation: w.starts.Add(1) << 32}, system: actorstest.System()}
		m.life, m.end = context.WithCancel(context.Background())
		m.system.ProcessRegistry.Address = name
		m.port = process.Connect(m.system, m)
		m.hub = must(genleader.NewHub(m.system, genleader.HubConfig{Self: m.self, Send: func(to string, frame []byte) error {
			m.send(to, frame, func(peer *member, frame []byte) { peer.hub.Deliver(m.self, frame) })
			return nil
		}}))
		m.host = must(genleader.NewHost(m.system, genleader.HostConfig{
			Self: func() genleader.Member { return m.self }, Open: m.open, Groups: func() []string { return nil },
			Find: func(string) *genleader.Group { return m.replica.Load() }, Servers: func(string) []string { return servers },
			Locate:    func(name string) (string, bool) { return name, true },
			WallClock: func() time.Time { return time.Now().Add(time.Duration(w.machines[name].offset.Load())) },
		}))
		w.machines[name].running.Store(m)
		m.system.Root.Spawn(w.kind.Props())
		for _, other := range servers {
			if peer := w.member(other); name != worker && other != name && peer != nil && peer.life.Err() == nil {
				peer.hub.LinkUp(m.self)
				m.hub.LinkUp(peer.self)
			}
		}
	}
}

func (w *world) crash(names ...string) {
	for _, name := range names {
		w.member(name).end()
	}
	for _, name := range names {
		m := w.member(name)
		m.host.Close()
		if g := m.replica.Load(); g != nil {
			<-g.Done()
		}
		m.hub.Close()
		m.port.Close()
		for _, other := range servers {
			w.member(other).hub.LinkDown(m.self, true)
		}
	}
}

func (m *member) open(name string, cfg genleader.Config) (*genleader.Group, error) {
	if m.self.Name == worker {
		return m.host.Remote(name, cfg)
	}
	cfg.Host, cfg.Candidates, cfg.Storage = m.host, servers, &m.world.machines[m.self.Name].disk
	cfg.Timing = genleader.Timing{Heartbeat: 500 * time.Millisecond, Election: 2 * time.Second, Lease: 6 * time.Second, StartAfter: 8 * time.Second}
	cfg.LogEntries, cfg.PreferAfter = 20, -1 // a server that was cut off soon needs a snapshot
	g := must(m.hub.Group(name, cfg))
	pid := m.system.Root.Spawn(g.Props())
	time.Sleep(time.Millisecond)
	m.replica.Store(g)
	go func() {
		for sleep(m.life, time.Second) {
			m.reportSilent(g)
			m.tendLinks()
		}
		m.system.Root.Stop(pid)
	}()
	return g, nil
}

// reportSilent does what a cluster does after forget_after.
func (m *member) reportSilent(g *genleader.Group) {
	for _, who := range m.host.Processes(g) {
		if m.world.isSilent(who.Name, forgetAfter) {
			m.host.ReportGone(g, who, genleader.ErrGone)
		}
	}
}

// tendLinks closes the links that have been silent for a second, and opens them again after the cut.
func (m *member) tendLinks() {
	for _, name := range servers {
		peer := m.world.member(name)
		isSilent := m.world.isSilent(name, time.Second) || m.world.isSilent(m.self.Name, time.Second)
		switch isLinked := m.hub.IsLinked(name); {
		case peer == m || peer.life.Err() != nil:
		case isSilent && isLinked:
			m.hub.LinkDown(peer.self, false)
		case !isSilent && !isLinked:
			m.hub.LinkUp(peer.self)
		}
	}
}

// isSilent reports whether a member has been cut off for a time.
func (w *world) isSilent(name string, d time.Duration) bool {
	c := w.cutOf(name)
	return c != nil && time.Since(c.since) > d
}

func (m *member) Carry(to string, frame []byte) error {
	m.send(to, frame, func(peer *member, frame []byte) { peer.port.Arrived(m.self.Name, frame) })
	return nil
}

func (m *member) send(to string, frame []byte, deliver func(*member, []byte)) {
	w, way, due := m.world, [2]string{m.self.Name, to}, time.Now().Add(oneWay)
	w.mu.Lock()
	defer w.mu.Unlock()
	if m.life.Err() != nil || (w.loses != nil && w.loses(m.self.Name, to, frame)) {
		return
	}
	for _, name := range way {
		switch c := w.cutOf(name); {
		case c == nil:
		case !c.stalls:
			return
		case c.until.After(due):
			due = c.until
		}
	}
	peer, frame := w.member(to), slices.Clone(frame)
	w.wires[way] = append(w.wires[way], parcel{due, func() { deliver(peer, frame) }})
	if len(w.wires[way]) == 1 {
		go w.drain(way)
	}
}

func (w *world) drain(way [2]string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.wires[way]) > 0 {
		next := w.wires[way][0]
		w.mu.Unlock()
		time.Sleep(time.Until(next.due))
		next.deliver()
		w.mu.Lock()
		w.wires[way] = w.wires[way][1:]
	}
}

func (w *world) cutOff(name string, d time.Duration, stalls bool) {
	w.machines[name].cut.Store(&cut{time.Now(), time.Now().Add(d), stalls})
}

func (w *world) cutOf(name string) *cut {
	if c := w.machines[name].cut.Load(); c != nil && time.Now().Before(c.until) {
		return c
	}
	return nil
}

func (w *world) lose(which func(from, to string, frame []byte) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.loses = which
}

func (w *world) setClocks(offset time.Duration, names ...string) {
	for _, name := range names {
		w.machines[name].offset.Store(int64(offset))
	}
}

func (w *world) lead(name string) error {
	return w.member(name).replica.Load().TransferLeadership(context.Background(), name)
}

// image returns a current snapshot of a server.
func (w *world) image(name string) string {
	g := w.member(name).replica.Load()
	if err := g.CatchUp(context.Background()); err != nil {
		w.t.Fatalf("%s: %v", name, err)
	}
	var data bytes.Buffer
	must(must(g.Snapshot(context.Background())).WriteTo(&data))
	return data.String()
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// A memoryDisk is a genleader.Storage.
type memoryDisk struct {
	id     uint64
	mu     sync.Mutex
	stored genleader.Stored
	loaded weak.Pointer[genleader.Stored] // what the latest Load has returned
}

func (d *memoryDisk) ID() uint64 { return d.id }
func (*memoryDisk) Close() error { return nil }

func (d *memoryDisk) Load() (*genleader.Stored, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	stored := d.stored
	stored.Entries = slices.Clone(stored.Entries)
	d.loaded = weak.Make(&stored)
	return &stored, nil
}

func (d *memoryDisk) Save(writes []genleader.Write) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, w := range writes {
		if err := d.stored.Add(w); err != nil {
			return err
		}
		if w.Image != nil {
			d.keep(w.Image)
		}
	}
	return nil
}

func (d *memoryDisk) SaveSnapshot(snapshot *raftpb.Snapshot, image genleader.Image) (uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if snapshot.GetMetadata().GetIndex() > d.stored.Snapshot.GetMetadata().GetIndex() {
		d.stored.Put(snapshot)
		d.keep(image)
	}
	return 1, nil
}

func (d *memoryDisk) keep(image genleader.Image) {
	var data bytes.Buffer
	must(image.WriteTo(&data))
	d.stored.OpenImage = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(data.Bytes())), nil }
}
