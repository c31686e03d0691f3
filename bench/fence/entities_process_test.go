//go:build process && linux

package fence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	_ "github.com/lib/pq"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// A soleMember runs the only unit of the group "wallets" in this process.
type soleMember struct {
	system *actor.ActorSystem
	dict   *gdict.Dict
}

func (m soleMember) Dict(app.Entry) *gdict.Dict    { return m.dict }
func (soleMember) Names() *global.Names            { return nil }
func (m soleMember) Address(string) (string, bool) { return m.system.Address(), true }
func (soleMember) Changed() <-chan struct{}        { return nil }
func (soleMember) Count() (int, <-chan struct{})   { return 1, nil }
func (soleMember) MayAct(string, uint64) bool      { return true }
func (soleMember) Activation() active.Activation   { return active.Activation{Member: "m1", Epoch: 1} }

func (m soleMember) Group(string) (*active.Target, error) {
	return active.New(m.system, "wallets/wallet", m, nil), nil
}

type soleInstance struct {
	app  app.App
	role *app.Context
}

func (soleInstance) AnswersCalls() {}

func (i soleInstance) Receive(c actor.Context) {
	if through, is := c.Message().(*doors.Message); is {
		if msg, ok := through.Take(); ok {
			i.app.Receive(i.role, msg)
		}
	}
}

type (
	// book adds 1 to a wallet, and sends it payouts.
	book struct {
		entity.Returns[any]
		Payouts              int
		Charges              string // the key that each payout books first
		Closes, AnswersBadly bool
	}
	payout struct{ Charges string }
)

// A provider counts the payouts that it has made.
type provider struct {
	refusals atomic.Int32 // attempts that are still to fail
	paid     atomic.Int32
}

func (p *provider) pay(self *entity.Entity, _ *int, out payout) error {
	if d, _ := self.Delivery(); out.Charges != "" {
		if _, err := entity.AskOnce(self.Context(), self.Group("wallets"), out.Charges, d.ID, book{}); err != nil {
			return err
		}
	}
	if p.refusals.Add(-1) >= 0 {
		return errors.New("the provider is down")
	}
	p.paid.Add(1)
	return nil
}

func onBook(self *entity.Entity, n *int, b book) (any, error) {
	*n++
	for range b.Payouts {
		self.Send(self.Address(), payout{b.Charges})
	}
	if b.Closes {
		self.Delete()
	}
	if b.AnswersBadly {
		return map[string]any{"balance": *n}, nil
	}
	return *n, nil
}

func startWallets(t *testing.T, db *sql.DB, p *provider) *entity.Group {
	kind := entity.Of("wallets", entity.OnCall(onBook), entity.OnMessage(p.pay))
	kind.Config.Store = pgstore.New(db)
	kind.Config.Attempts = 1
	kind.Config.Remember = time.Second
	m := soleMember{actor.NewActorSystem(), gdicttest.Start(t).Dict()}
	held := lease.New(func() time.Duration { return 0 }, time.Hour)
	role, leave := app.Enter(app.Entry{
		Instance: "wallets/wallet", Role: app.Active, Epoch: 1, System: m.system, Cluster: m,
		Lease: held, Term: held.Extend(time.Now(), time.Now().Add(time.Hour)),
	})
	wallets := kind.App()()
	rig.Check(t, wallets.Start(role, app.Start{Role: app.Active, Epoch: 1}))
	pid := m.system.Root.Spawn(actor.PropsFromProducer(func() actor.Actor { return soleInstance{wallets, role} }))
	shut := doors.Open(m.system, "wallets/wallet", 1, role, pid)
	t.Cleanup(func() {
		leave()
		shut()
		role.Wait()
		_, _ = wallets.Stop(role)
	})
	g := entity.In("wallets", m.Group)
	patience.Succeeds(t, "the first call", func() error { return booking(t, g, "first", book{}) })
	return g
}

func booking(t *testing.T, g *entity.Group, key string, b book) error {
	_, err := entity.Ask(t.Context(), g, key, b)
	return err
}

func TestPendingMessagesAreObligationsInPostgres(t *testing.T) {
	t.Parallel()
	var p provider
	db := newSchema(t, startPostgres(t))
	g := startWallets(t, db, &p)
	awaitRows := func(table string, want int) {
		t.Helper()
		patience.Until(t, fmt.Sprint(want, " rows in ", table), func() bool { return numberFrom(t, db, "SELECT count(*) FROM "+table) == want })
	}
	park := func(b book) {
		p.refusals.Store(1)
		rig.Check(t, booking(t, g, "ann", b))
		patience.Until(t, "a parked message", func() bool {
			page, _ := g.Messages(t.Context(), entity.MessageFilter{AtLeast: entity.Parked}, "", 1)
			return len(page.Messages) > 0
		})
	}
	treatAll := func(how entity.Treatment) (changed int) {
		for cursor, more := "", true; more; more = cursor != "" {
			page, err := g.TreatPage(t.Context(), how, entity.MessageFilter{}, cursor, 256)
			rig.Check(t, err)
			changed, cursor = changed+len(page.Messages), page.Next
		}
		awaitRows("gendac_entity_message", 0)
		return changed
	}

	park(book{Payouts: 501})
	if dropped := treatAll(entity.Drop); dropped != 501 || p.paid.Load() != 0 {
		t.Errorf("%d of 501 payouts were dropped, and %d paid", dropped, p.paid.Load())
	}

	park(book{Payouts: 1, Charges: "bob"})
	awaitRows("gendac_entity_reply WHERE grp <> '/types' AND at < extract(epoch FROM now()) * 1e6", 0)
	treatAll(entity.Retry)
	if in, err := g.Inspect(t.Context(), "bob"); err != nil || string(in.State) != "1" {
		t.Errorf("one message has charged bob %s times; %v", in.State, err)
	}
	awaitRows("gendac_entity_reply WHERE grp <> '/types'", 0)

	p.paid.Store(0)
	rig.Check(t, booking(t, g, "cy", book{Payouts: 20, Closes: true}))
	awaitRows("gendac_entity_message", 0)
	if p.paid.Load() != 20 {
		t.Errorf("a closed wallet has paid %d of 20", p.paid.Load())
	}

	wantError(t, booking(t, g, "di", book{AnswersBadly: true}), entity.ErrCrashed, "map[string]")
	awaitRows("gendac_entity WHERE key = 'di'", 0)
}

// A host passes TCP connections on to the socket of a server. Once it is silent, it passes nothing and closes nothing.
type host struct {
	port     int
	isSilent atomic.Bool
}

func startHost(t *testing.T, socket string) *host {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	rig.Check(t, err)
	context.AfterFunc(t.Context(), func() { listener.Close() })
	h := &host{port: listener.Addr().(*net.TCPAddr).Port}
	pass := func(to, from net.Conn) {
		defer to.Close()
		for buf := make([]byte, 32<<10); ; {
			n, err := from.Read(buf)
			if h.isSilent.Load() {
				<-t.Context().Done()
				from.Close()
				return
			}
			if _, failed := to.Write(buf[:n]); err != nil || failed != nil {
				return
			}
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			if server, err := net.Dial("unix", socket); err == nil {
				go pass(client, server)
				go pass(server, client)
			}
		}
	}()
	return h
}

func TestCallsGoOnWhenADatabaseHostFallsSilent(t *testing.T) {
	t.Parallel()
	source := startPostgres(t)
	socket := strings.TrimPrefix(strings.Fields(source)[0], "host=") + "/.s.PGSQL.5432"
	for _, driver := range []string{"pgx", "postgres"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			execute(t, connect(t, source), "CREATE SCHEMA "+driver)
			first, second := startHost(t, socket), startHost(t, socket)
			db, err := sql.Open(driver, fmt.Sprintf("host=127.0.0.1,127.0.0.1 port=%d,%d user=fence dbname=postgres sslmode=disable "+
				"connect_timeout=2 target_session_attrs=read-write search_path=%s", first.port, second.port, driver))
			rig.Check(t, err)
			t.Cleanup(func() { _ = db.Close() })
			db.SetMaxIdleConns(4)
			g := startWallets(t, db, &provider{})
			atOnce(4, func(int) { _, _ = db.ExecContext(t.Context(), "SELECT pg_sleep(0.2)") }) // fills the pool
			time.Sleep(1500 * time.Millisecond)                                                 // pgx pings a connection that was idle for a second

			first.isSilent.Store(true)
			var (
				calls     sync.WaitGroup
				succeeded atomic.Int32
			)
			defer calls.Wait()
			began := time.Now()
			for i := 0; succeeded.Load() < 10; i++ {
				if time.Since(began) > 20*time.Second {
					t.Fatalf("%d of %d calls have succeeded", succeeded.Load(), i)
				}
				calls.Go(func() {
					if booking(t, g, fmt.Sprint(i), book{}) == nil {
						succeeded.Add(1)
					}
				})
				time.Sleep(200 * time.Millisecond)
			}
			t.Log("calls work after", time.Since(began))
		})
	}
}
