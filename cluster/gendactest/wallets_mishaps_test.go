package gendactest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/rig/banktest"
	"github.com/gendac/gendac/cluster/model"
)

// mishapVerbs are the faults of the wallets' neighbours: a handler that kills its process, and then those of the store.
var mishapVerbs = []string{"poison", "store-down", "store-silent", "store-unreplicated", "store-failover", "store-restore"}

// mishaps are the state of those faults in one run.
type mishaps struct {
	hasStore     bool
	isMovable    bool // the wallets move between the dictionary and the store
	store        *switchedStore
	forgivenUpTo uint64 // the transfers that a restore may have lost
	wasRestored  bool
	poison       poison
}

// A switchedStore is a new Memory in each run.
type switchedStore struct{ *storetest.Memory }

func (m *mishaps) begin() {
	if m.hasStore {
		m.store.Memory = storetest.NewMemory()
	}
	m.forgivenUpTo, m.wasRestored = 0, false
	m.poison.arm(0)
}

// A poison makes the next durable message kill the members that handle it.
type poison struct {
	mu     sync.Mutex
	kills  int // that are left
	id     string
	victim string // the member that is to be killed now
}

func (p *poison) arm(kills int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kills, p.id, p.victim = kills, "", ""
}

// swallow stands for a stack overflow, and so does not return before its member is dead.
func (p *poison) swallow(self *entity.Entity) {
	d, _ := self.Delivery()
	p.mu.Lock()
	isDeadly := p.kills > 0 && (p.id == "" || p.id == d.ID)
	if isDeadly {
		p.kills, p.id, p.victim = p.kills-1, d.ID, self.Role().Member()
	}
	p.mu.Unlock()
	if isDeadly {
		select {
		case <-self.Role().Done():
		case <-time.After(time.Second):
		}
	}
}

// strike kills the victims until the fault is over.
func (p *poison) strike(r *run, f fault) error {
	p.arm(int(f.by / time.Second))
	until := r.now() + f.last
	var look func()
	look = func() {
		p.mu.Lock()
		victim := p.victim
		p.victim = ""
		p.mu.Unlock()
		if victim != "" {
			r.patrol() // the victim may have started its unit since the judge last looked
			r.strike(fault{at: r.now() - r.opened, what: "kill", on: []string{victim}, last: time.Second})
		}
		if r.now() < until {
			r.plan(r.now()+100*time.Millisecond, look)
		} else {
			p.arm(0)
		}
	}
	look()
	return nil
}

func (k *teller) playMishaps(t *testing.T, seed uint64, c *settings) {
	k.playMishapsOn(t, walletSite, seed, c)
}

func (k *teller) playMishapsOn(t *testing.T, site string, seed uint64, c *settings) {
	what, config, verbs := parse(t, site), entity.Config{}, mishapVerbs[:1]
	if k.hasStore {
		k.store, verbs = &switchedStore{}, mishapVerbs
		config = entity.Config{Store: k.store, Timeout: 2 * time.Second} // so that a call outlasts a request to the store
	}
	batches := chance(seed, 7, 1)
	config.Batch = batches.roll(2) == 0
	c.ownFaults = map[string]func(*run, fault) error{"poison": k.poison.strike}
	if k.isMovable { // a restore would lose what a move has brought, however old that is
		config.Store, config.Movable = slowStore{k.store}, true
		verbs = slices.DeleteFunc(slices.Clone(verbs), func(verb string) bool { return verb == "store-restore" })
	}
	for _, verb := range verbs[1:] {
		c.ownFaults[verb] = k.strikeStore
	}
	s, d := drawOperations(seed, c, what), chance(seed, 7)
	for at := d.between(0, 3*time.Second, 10*time.Millisecond); at < c.within; at += d.between(time.Second, 4*time.Second, 10*time.Millisecond) {
		f := fault{at: at, what: pick(&d, verbs), last: d.between(2*time.Second, 6*time.Second, 10*time.Millisecond)}
		if f.what == "poison" {
			f.by = time.Duration(1+d.roll(2)) * time.Second
		}
		if f.what == "store-restore" { // so that the backup has older epochs
			s.faults = append(s.faults, fault{at: at + 100*time.Millisecond, what: "leave", on: []string{pick(&d, []string{"a1", "b1", "c1"})}, last: restartTime})
		}
		s.faults, at = append(s.faults, f), at+f.last
	}
	if k.isMovable {
		c.ownFaults["store-move"] = strikeMove
		s.faults = append(s.faults, drawMoves(&d, c.within)...)
	}
	if site == thinWalletSite {
		c.ownFaults[burst] = strikeBurst
		s.faults = append(s.faults, drawBurst(seed, c.within))
	}
	slices.SortStableFunc(s.faults, byTime)
	k.playWithDrawnCode(t, s, c, what, config)
}

func (k *teller) strikeStore(r *run, f fault) error {
	db := k.store.Memory
	r.judge.note("%s for %v", f.what, f.last)
	end := db.Heal
	switch f.what {
	case "store-down":
		db.Refuse()
	case "store-silent":
		db.Stall()
	case "store-unreplicated":
		db.StallReplication()
	case "store-failover":
		db.StallReplication()
		end = db.Failover
	case "store-restore":
		saved, restore := k.answered(), db.Backup()
		r.plan(r.now()+f.last-time.Second, db.Refuse)
		end = func() {
			restore()
			k.forgive(saved)
			db.Heal()
		}
	}
	r.plan(r.now()+f.last, end)
	return nil
}

// answered counts the transfers that have a receipt.
func (k *teller) answered() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.receipts)
}

// forgive lets the transfers be lost that have begun, except for the first receipts, which the backup has saved.
func (k *teller) forgive(saved int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.forgivenUpTo, k.wasRestored = k.begun, true
	for i := saved; i < len(k.receipts); i++ {
		k.receipts[i].Number = 0
	}
}

// pending describes the messages that are stored. Like an operator, it has those tried again that three deaths have parked.
func (m *mishaps) pending(through *Member) string {
	view := through.Dict().View()
	for _, key := range view.FetchKeys("entity/wallets/failed/") {
		if note, _ := view.Find(key); isParkedWithCause(note.Value, through.run.began, through.run.causes.like) {
			_, _ = through.Dict().Erase(context.Background(), key)
		}
	}
	left := view.FetchKeys("entity/wallets/due/")
	if move := entity.LatestMove(view); !move.Ended {
		left = append(left, fmt.Sprintf("those of the move %+v", move))
	}
	if m.hasStore {
		due, _ := m.store.Due(context.Background(), storage.DueQuery{Group: "wallets", Until: time.Now().Add(time.Hour), Limit: 10})
		for _, w := range due {
			left = append(left, w.Key)
		}
	}
	return strings.Join(left, " ")
}

// judgeAlarms fails for a loss that is reported although nothing was restored.
func (m *mishaps) judgeAlarms(c *Cluster) error {
	if loss, has := c.Find("entity/wallets/lost"); has && !m.wasRestored {
		return fmt.Errorf("a false alarm: %s", loss.Value)
	}
	if m.isMovable {
		return m.judgeLeftovers(c.Members()[0].Dict().View())
	}
	return nil
}

// playChangeOfStore rolls out a release that gives a Store to a group, which is empty until the first member has that release. A write may
// be refused, and so may all reads if the group has state in the dictionary. But no read may miss a write.
func playChangeOfStore(t *testing.T, seed uint64) {
	store := &switchedStore{}
	release := func(store entity.Store) app.Registry {
		newKeeper := func() genserver.Server { return &keeper{record: &secondRecord{}} }
		return app.Registry{"wallet": entity.OfProps("", genserver.Props(newKeeper), entity.Config{Store: store}).App()}
	}
	write := func(ctx context.Context, m *Member, key string) error {
		if !slices.ContainsFunc((&Cluster{run: m.run}).Members(), (*Member).Upgraded) || m.run.now() < m.run.opened+time.Duration(seed%5)*time.Second {
			return errors.New("the shop is closed")
		}
		_, err := entity.Call[any](ctx, entity.In("wallets", m.Active), key, wrapperspb.String(key))
		return err
	}
	read := func(ctx context.Context, m *Member, key string) (bool, error) {
		there, err := entity.Call[*wrapperspb.BoolValue](ctx, entity.In("wallets", m.Active), key, wrapperspb.Bytes([]byte(key)))
		if errors.Is(err, entity.ErrUnavailable) && strings.Contains(err.Error(), "has state in the dictionary") {
			return m.Dict().View().IsKey("entity/wallets/state/" + key), nil
		}
		return there.GetValue(), err
	}
	Run(t, parse(t, walletSite), release(nil), First(seed), Seeds(1), Within(12*time.Second), Every(6*time.Second), Upgrade(release(store)),
		Before(func() { store.Memory = storetest.NewMemory() }), Writes(write, read))
}

func hasAlarm(c *Cluster, name, words string) bool {
	return slices.ContainsFunc(c.Members(), func(m *Member) bool {
		return slices.ContainsFunc(m.core.Status().Alarms, func(text string) bool { return strings.Contains(text, name) && strings.Contains(text, words) })
	})
}

func TestAMessageThatKillsItsMembersIsParked(t *testing.T) {
	k, logs := &teller{}, &lockedText{}
	c := defaults([]Option{
		Before(k.begin), Load(300*time.Millisecond, k.transfer), Logs(logs),
		Invariant("it is parked", func(c *Cluster) error {
			if c.Rest && !hasAlarm(c, model.AlarmMessageParked, "1 durable message is parked") {
				return errors.New("there is no alarm")
			}
			return nil
		}),
		Invariant("wallets", k.audit),
	})
	c.ownFaults = map[string]func(*run, fault) error{"poison": k.poison.strike}
	s := script{seed: 1, faults: []fault{{at: 10 * time.Second, what: "poison", last: time.Minute, by: 100 * time.Second}}}
	out := play(t, c, parse(t, walletSite), app.Registry{"wallet": banktest.AppWith(entity.Config{}, k.poison.swallow)}, s)
	if kills := out.tally.struck["kill"]; len(out.problems) > 0 || kills < 3 || kills > 4 {
		t.Errorf("%v after %d kills", out.problems, kills)
	}
	if !regexp.MustCompile(`members keep dying while they handle it.* key=\d+ .*bank.credit`).MatchString(logs.String()) {
		t.Error("no log names the key")
	}
}

type lockedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedText) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lockedText) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
