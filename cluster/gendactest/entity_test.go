package gendactest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const bankKeys = 24

// A branch is what clients and actors have seen in one run. An account's state is the list of its deposits, so that each can be counted.
type branch struct {
	mu       sync.Mutex
	live     map[string][]*bankAccount
	latest   map[string]*entity.Entity
	homes    map[string]map[string]bool // the units that have had each key
	acked    map[string][]int64
	refused  map[string][]int64 // of which the error has said that nothing was changed
	last     int64
	repeated int
	wrong    []string
}

type bankAccount struct {
	genserver.Defaults
	branch   *branch
	self     *entity.Entity
	deposits []int64
}

func (a *bankAccount) Init(ctx *genserver.Context) error {
	a.self = entity.From(ctx)
	b, key := a.branch, a.self.Key()
	b.mu.Lock()
	b.live[key] = append(b.live[key], a)
	if b.homes[key] == nil {
		b.homes[key] = map[string]bool{}
	}
	b.homes[key][a.self.Role().Instance()] = true
	if was := b.latest[key]; a.acts() {
		if was != nil && (was.Token() > a.self.Token() || was.Token() == a.self.Token() && was.Role() != a.self.Role()) {
			b.wrong = append(b.wrong, fmt.Sprintf("%s has the token %d after %d", key, a.self.Token(), was.Token()))
		}
		b.latest[key] = a.self
	}
	b.mu.Unlock()
	a.alone()
	return a.self.Keep(&a.deposits)
}

// acts says whether the process of the actor lives, and its role is active.
func (a *bankAccount) acts() bool {
	s, known := acting.Load(a.self.Role())
	return known && !s.(*stay).member.dead.Load() && a.self.Role().Active()
}

func (a *bankAccount) alone() {
	b := a.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, other := range b.live[a.self.Key()] {
		if other != a && a.acts() && other.acts() {
			b.wrong = append(b.wrong, fmt.Sprintf("%s lives in %s and in %s", a.self.Key(), a.self.Role().Instance(), other.self.Role().Instance()))
		}
	}
}

func (a *bankAccount) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	a.alone()
	if deposit, is := req.(*wrapperspb.Int64Value); is {
		a.deposits = append(a.deposits, deposit.GetValue())
	}
	return genserver.Reply(wrapperspb.String(strings.Trim(fmt.Sprint(a.deposits), "[]")))
}

// Terminate takes time, in which no other actor of the key may start.
func (a *bankAccount) Terminate(*genserver.Context, error) {
	time.Sleep(20 * time.Millisecond)
	b := a.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	b.live[a.self.Key()] = slices.DeleteFunc(b.live[a.self.Key()], func(other *bankAccount) bool { return other == a })
}

func (b *branch) reset() {
	*b = branch{live: map[string][]*bankAccount{}, homes: map[string]map[string]bool{}, acked: map[string][]int64{}, refused: map[string][]int64{}}
	b.latest = map[string]*entity.Entity{}
}

// deposit makes one. Every second one has an id, and is sent again whatever the answer was.
func (b *branch) deposit(ctx context.Context, m *Member) {
	b.mu.Lock()
	b.last++
	n := b.last
	key := "account" + strconv.FormatInt(n/2*7%bankKeys, 10)
	before := slices.Clone(b.acked[key])
	b.mu.Unlock()
	accounts := entity.In("accounts", m.Active)
	var (
		list *wrapperspb.StringValue
		err  error
	)
	if n%2 == 0 {
		list, err = entity.Call[*wrapperspb.StringValue](ctx, accounts, key, wrapperspb.Int64(n))
	} else {
		list, err = entity.CallOnce[*wrapperspb.StringValue](ctx, accounts, key, fmt.Sprint(n), wrapperspb.Int64(n))
		if others := (&Cluster{run: m.run}).Members(); len(others) > 0 {
			later, cancel := context.WithTimeout(context.Background(), callTime)
			defer cancel()
			through := entity.In("accounts", others[int(n)%len(others)].Active)
			if again, failed := entity.CallOnce[*wrapperspb.StringValue](later, through, key, fmt.Sprint(n), wrapperspb.Int64(n)); failed == nil {
				b.mu.Lock()
				if b.repeated++; err == nil && again.GetValue() != list.GetValue() {
					b.wrong = append(b.wrong, fmt.Sprintf("the deposit %d has two replies", n))
				}
				b.mu.Unlock()
				list, err = again, nil
			} else if err != nil {
				err = errors.Join(err, failed)
			}
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case err == nil:
		b.acked[key] = append(b.acked[key], n)
		b.compare(key, list.GetValue(), append(before, n))
	case !errors.Is(err, active.ErrUncertain):
		b.refused[key] = append(b.refused[key], n)
	}
}

// compare judges what an account has said.
func (b *branch) compare(key, list string, acked []int64) {
	count := map[string]int{}
	for n := range strings.FieldsSeq(list) {
		if count[n]++; count[n] == 2 {
			b.wrong = append(b.wrong, fmt.Sprintf("the deposit %s to %s is doubled", n, key))
		}
	}
	for _, n := range acked {
		if count[fmt.Sprint(n)] == 0 {
			b.wrong = append(b.wrong, fmt.Sprintf("the deposit %d to %s is lost", n, key))
		}
	}
	for _, n := range b.refused[key] {
		if count[fmt.Sprint(n)] > 0 {
			b.wrong = append(b.wrong, fmt.Sprintf("the deposit %d to %s was refused, and is there", n, key))
		}
	}
}

// audit reads all accounts.
func (b *branch) audit(m *Member) {
	for i := range bankKeys {
		key := "account" + strconv.Itoa(i)
		list, err := entity.Call[*wrapperspb.StringValue](context.Background(), entity.In("accounts", m.Active), key, nil)
		b.mu.Lock()
		if err != nil {
			b.wrong = append(b.wrong, err.Error())
		} else {
			b.compare(key, list.GetValue(), b.acked[key])
		}
		b.mu.Unlock()
	}
}

func (b *branch) verdict(c *Cluster) error {
	if c.Rest {
		b.audit(c.Members()[0])
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.wrong) > 0 {
		return errors.New(b.wrong[0])
	}
	return nil
}

// moved is how many keys have been in several units.
func (b *branch) moved() (n int) {
	for _, units := range b.homes {
		if len(units) > 1 {
			n++
		}
	}
	return n
}

func (b *branch) run(t *testing.T, options ...Option) {
	t.Helper()
	s, err := spec.Parse([]byte(`
cluster: branch
members: {m1: {}, m2: {}, m3: {}}
applications: {account: {}}
groups: [{name: accounts, copies: 4, run: [account], standby: 1}]
`))
	if err != nil {
		t.Fatal(err)
	}
	props := genserver.Props(func() genserver.Server { return &bankAccount{branch: b} })
	apps := app.Registry{"account": entity.OfProps("", props, entity.Config{Idle: 4 * time.Second, Remember: 20 * time.Second}).App()}
	Run(t, s, apps, append(options, Before(b.reset), Load(50*time.Millisecond, b.deposit), Invariant("the branch", b.verdict))...)
}

// setCopies applies another number of copies. Under faults that may fail.
func setCopies(ctx context.Context, m *Member, copies int) error {
	was := m.core.Specification()
	d := draft{}
	if err := d.copyOf(was.Spec); err != nil {
		return err
	}
	d.Groups[0].Copies = copies
	m.run.mutated.Store(true)
	m.run.judge.admit(d.Spec)
	_, err := m.core.Control().Apply(ctx, d.Spec, admin.ApplyOptions{Expect: was.Number, StopRemoved: true})
	return err
}

// TestNoDepositIsLostOrDoubled has faults, two new members, rebalancing, and between 1 and 9 copies.
func TestNoDepositIsLostOrDoubled(t *testing.T) {
	long.Test(t)
	var b branch
	acked, moved, repeated := 0, 0, 0
	for seed := range uint64(entitySeeds()) {
		d := rand.New(rand.NewPCG(seed, 25))
		script := fmt.Sprintf("seed %d\n3s add m4\n9s add m5\n12s rebalance\n", seed)
		for at := 1.0; at < 20; at += 3 + d.Float64() { // one fault at a time, so that each can be struck
			what := []string{"kill", "kill-proven", "leave", "pause", "isolate", "drop-in", "drop-out", "slow", "stall-disk"}[d.IntN(9)]
			script += fmt.Sprintf("%.2fs %s m%d for %.2fs\n", at, what, 1+int(at)/3%3, 0.2+2.5*d.Float64())
		}
		var mu sync.Mutex
		b.run(t, Replay(script), Within(20*time.Second), Load(1100*time.Millisecond, func(ctx context.Context, m *Member) {
			mu.Lock()
			copies := 1 + d.IntN(9)
			mu.Unlock()
			if since := m.run.now() - m.run.opened; since < 19*time.Second {
				_ = setCopies(ctx, m, copies)
			}
		}))
		for _, all := range b.acked {
			acked += len(all)
		}
		moved, repeated = moved+b.moved(), repeated+b.repeated
	}
	t.Logf("%d deposits, %d of them sent twice; %d keys have moved", acked, repeated, moved)
	if n := entitySeeds(); acked < 200*n || repeated < 100*n || moved < bankKeys/2*n {
		t.Error("that is too little to show anything")
	}
}

func entitySeeds() int {
	c := &settings{seeds: 3}
	_ = c.environment() // Run reports what it cannot read
	return c.seeds
}

// TestAKeyWaitsForAUnitThatIsCutOff changes the copies while a member that does not hear of it still has its lease.
func TestAKeyWaitsForAUnitThatIsCutOff(t *testing.T) {
	long.Test(t)
	for _, script := range []string{
		"2s drop-in active:accounts/1 for 5s\n2.01s scale accounts",
		"2s drop-in active:accounts/2 for 5s\n2.01s scale accounts",
		"2s drop-in active:accounts/3 for 5s\n2.01s scale accounts",
		"1s scale accounts\n4s drop-in m1 for 5s\n4.01s scale accounts",
		"1s scale accounts\n4s drop-in m2 for 5s\n4.01s scale accounts",
		"1s scale accounts\n4s drop-in m3 for 5s\n4.01s scale accounts",
	} {
		var b branch
		b.run(t, Replay("seed 1\n"+script), Within(10*time.Second))
		if b.moved() == 0 {
			t.Errorf("%q: no key has moved", script)
		}
	}
}

// TestAHaltedUnitHoldsNoKey: its claim is of a former number of copies, and nobody replaces it.
func TestAHaltedUnitHoldsNoKey(t *testing.T) {
	long.Test(t)
	var b branch
	b.run(t, Replay("seed 1"), Within(time.Minute), oneClient(func(m *Member) {
		ctx, halt := context.Background(), model.Wish{What: model.Halt, Unit: model.Unit{Group: "accounts", Copy: "2"}}
		if _, err := m.core.Control().Do(ctx, halt); err != nil {
			t.Error(err)
		}
		if err := setCopies(ctx, m, 12); err != nil {
			t.Error(err)
		}
		asked := 0
		for i := range 100 {
			if key := fmt.Sprint("other", i); entity.Unit("accounts", key, 4) == "accounts/2" && entity.Unit("accounts", key, 12) != "accounts/2" {
				asked++
				if _, err := entity.Call[any](ctx, entity.In("accounts", m.Active), key, nil); err != nil {
					t.Error(err)
				}
			}
		}
		if err := errors.Join(m.core.Control().End(ctx, halt), setCopies(ctx, m, 4)); err != nil || asked == 0 {
			t.Errorf("%d keys: %v", asked, err)
		}
		time.Sleep(45 * time.Second)
		if claims := m.Dict().View().FetchKeys("entity/accounts/claim/"); len(claims) != 4 {
			t.Errorf("claims of removed units are left: %v", claims)
		}
	}))
}
