//go:build process && linux

package fence

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/bench/rig"
)

// A desk is what an operator of the shop has: the command line, curl, and the members' processes.
type desk struct {
	t           *testing.T
	dir, file   string
	source      string
	command     string
	bad, mended string // the programs of two releases
	admin       [3]string
	members     [3]*shopMember
}

// badRelease builds a shop whose till refuses every credit.
func (d *desk) badRelease() string {
	const booking = "\t*cents += c.Cents\n\treturn nil\n"
	wallet := rig.Must(filepath.Abs(shopExample + "/shop/wallet.go"))
	bad := strings.Replace(rig.Read(d.t, wallet), booking, "\treturn errors.New(\"the till is jammed\")\n", 1)
	changed := rig.Write(d.t, d.dir, "wallet.go", bad, 0o600)
	overlay := rig.Write(d.t, d.dir, "overlay.json", fmt.Sprintf(`{"Replace": {%q: %q}}`, wallet, changed), 0o600)
	binary := filepath.Join(d.dir, "bad")
	rig.Run(d.t, "go", "build", "-C", shopExample, "-overlay", overlay, "-ldflags=-s -w", "-o", binary, ".")
	return binary
}

func newDesk(t *testing.T) *desk {
	d := &desk{t: t, dir: t.TempDir(), source: startPostgres(t), command: buildIn(t, "../../cluster/cmd/gendac"), mended: shopOnPostgres(t)}
	d.bad, d.file = d.badRelease(), shopFile(t)
	d.admin = [3]string{rig.Addr(t), rig.Addr(t), rig.Addr(t)}
	return d
}

func (d *desk) start(i int, release string) {
	d.members[i] = startShopMember(d.t, release, d.dir, d.source, d.admin[i], "--expire", "1h", "-f", d.file, "--name", fmt.Sprint("m", i+1))
}

// until repeats a command until its output matches, and returns the last submatch.
func (d *desk) until(want string, argv ...string) string {
	d.t.Helper()
	return rig.Patience{Within: 90 * time.Second, Every: 200 * time.Millisecond}.Matches(d.t, want, func() (string, error) {
		out, _ := exec.CommandContext(d.t.Context(), argv[0], argv[1:]...).CombinedOutput() // the doctor fails when it finds something
		return string(out), nil
	})
}

func (d *desk) shows(through int, line, want string) string {
	d.t.Helper()
	return d.until(want, slices.Concat([]string{d.command}, strings.Fields(line), []string{"--admin", d.admin[through]})...)
}

func (d *desk) curl(path, id, body, want string) {
	d.t.Helper()
	d.until(want, "curl", "-s", "--noproxy", "*", "-H", "Idempotency-Key: "+id, "-d", body, "http://"+d.admin[0]+"/v1/call/"+path)
}

// memberOf returns the index of the member that has a key.
func (d *desk) memberOf(groupAndKey string) int {
	number, _ := strconv.Atoi(d.shows(0, "entity --json "+groupAndKey, `"member":"m(\d)"`))
	return number - 1
}

// post repeats a request at one member after another, as a client does, and returns the reply.
func (d *desk) post(path, id, body string) string {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	for attempt, began := 0, time.Now(); time.Since(began) < 90*time.Second && d.t.Context().Err() == nil; attempt++ {
		req, _ := http.NewRequestWithContext(d.t.Context(), http.MethodPost, "http://"+d.admin[attempt%3]+"/v1/call/"+path, strings.NewReader(body))
		if id != "" {
			req.Header.Set("Idempotency-Key", id)
		}
		if answer, err := client.Do(req); err == nil {
			reply, err := io.ReadAll(answer.Body)
			if errors.Join(err, answer.Body.Close()) == nil && answer.StatusCode == http.StatusOK {
				return strings.TrimSpace(string(reply))
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
	d.t.Errorf("%s has never been answered", path)
	return ""
}

// customers each pay in 120 cents to one wallet and buy tea for 100, again and again. stop returns how often they have.
func (d *desk) customers() (stop func() int64) {
	var (
		buying sync.WaitGroup
		orders atomic.Int64
		closed atomic.Bool
	)
	for range 3 {
		buying.Go(func() {
			for ; !closed.Load() && !d.t.Failed(); time.Sleep(50 * time.Millisecond) {
				order := fmt.Sprint("c", orders.Add(1))
				for i := range 4 {
					d.post("wallets/club/Deposit", fmt.Sprint(order, "-", i), `{"Cents": 30}`)
				}
				d.post("orders/"+order+"/Place", "place", `{"Wallet": "club", "Item": "tea", "Pieces": 1}`)
				d.post("orders/"+order+"/Pay", "pay", "")
			}
		})
	}
	stop = func() int64 {
		closed.Store(true)
		buying.Wait()
		return orders.Load()
	}
	d.t.Cleanup(func() { stop() })
	return stop
}

// TestAnOperatorMendsAndMovesTheShop is the story of docs/entities/entity-operations.md.
func TestAnOperatorMendsAndMovesTheShop(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	for i := range d.members {
		d.start(i, d.bad)
	}
	d.curl("wallets/ann/Deposit", "d1", `{"Cents": 500}`, `^500\s*$`)
	d.curl("stock/tea/Restock", "r1", `{"Pieces": 1000000, "Price": 100}`, `^1000000\s*$`)
	d.curl("orders/o1/Place", "place", `{"Wallet": "ann", "Item": "tea", "Pieces": 2}`, "reserving")
	d.curl("orders/o1/Pay", "pay", "", "paying")

	other := (d.memberOf("wallets shop") + 1) % 3
	d.shows(other, "doctor", "message-failing")
	id := d.shows(other, "messages list wallets --failed", `(\w{24}) +failing +wallet.credit to shop`)
	d.shows(other, "messages list wallets "+id, `(?s)the till is jammed.*"Cents":200`)
	d.shows(other, "messages park wallets "+id, id)
	d.shows(other, "doctor", "message-parked")

	for i := range d.members {
		d.shows(i, fmt.Sprint("ok-to-stop --json m", i+1), `"ok":true`)
		d.members[i].Kill()
		d.start(i, d.mended)
		d.shows(i, "ready", `m\d: ready`)
	}
	d.shows(other, "messages list wallets --parked", id)
	d.shows(other, "messages retry wallets "+id, id)
	d.shows(other, "call wallets shop Deposit", `^200\s*$`)

	stop := d.customers()
	d.shows(other, "hot wallets --top 1", `BUSIEST KEY.*\nclub `)
	d.moveThroughACrash()
	orders := stop()

	d.shows(other, "call wallets shop Deposit", fmt.Sprintf(`^%d\s*$`, 200+100*orders))
	d.shows(other, "call wallets club Deposit", fmt.Sprintf(`^%d\s*$`, 20*orders))
	d.shows(other, "entity --json stock tea", fmt.Sprint(1_000_000-2-orders))
	var sum int64
	err := connect(t, d.source).QueryRowContext(t.Context(), `SELECT sum(state::text::bigint) FROM gendac_entity_states WHERE grp = 'wallets'`).Scan(&sum)
	if err != nil || sum != 500+120*orders {
		t.Errorf("PostgreSQL has %d cents after %d orders; %v", sum, orders, err)
	}
}

// moveThroughACrash holds the move up between its records and its replies, and kills the member that copies.
func (d *desk) moveThroughACrash() {
	db := connect(d.t, d.source)
	execute(d.t, db, pgstore.Schema())
	hold := begin(d.t, db, "LOCK TABLE gendac_entity_reply IN EXCLUSIVE MODE")
	d.shows(0, "migrate --to store --no-wait", "orders, stock, wallets to the store")
	patience.Until(d.t, "a record is copied", func() bool { return numberFrom(d.t, db, "SELECT count(*) FROM gendac_entity") > 0 })
	key := 0
	for d.shows(0, fmt.Sprint("entity --json orders k", key), `"unit":"([^"]*)"`) != "orders/1" {
		key++
	}
	copier := d.memberOf(fmt.Sprint("orders k", key))
	d.members[copier].Kill()
	wantError(d.t, hold.Rollback(), nil, "")
	d.shows((copier+1)%3, "migrate", "to the store: done")
	d.start(copier, d.mended)
}
