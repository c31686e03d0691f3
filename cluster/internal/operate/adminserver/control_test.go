package adminserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// desk is a member that takes wishes. The test says what becomes of them.
type desk struct {
	fake
	asked   []model.Wish
	events  []model.Event
	why     model.Explanation
	err     error
	becomes model.Wish // what Await returns for its ID; others stay open
	waited  int
	giveUp  func() // called by the second wait for one that stays open
	taken   string

	occurred []model.Occurrence
	since    model.Since             // that was asked for last
	told     atomic.Int64            // occurrences, so far
	losses   map[string][]admin.Loss // of the members that may not stop
}

func (d *desk) Controls() admin.Controls { return d }

func (d *desk) Ask(_ context.Context, w model.Wish) (model.Wish, error) {
	if d.panics {
		panic("boom")
	}
	if d.err != nil {
		return w, d.err
	}
	w.ID = uint64(len(d.asked)) + 7
	d.asked = append(d.asked, w)
	return w, nil
}

func (d *desk) Await(ctx context.Context, id uint64) (model.Wish, error) {
	if d.becomes.ID == id {
		return d.becomes, nil
	}
	if d.waited++; d.waited == 2 {
		d.giveUp()
		<-ctx.Done()
	}
	return model.Wish{ID: id, What: model.Block, Member: "a1", Reason: "b1 is away"}, nil
}

func (d *desk) Withdraw(_ context.Context, id uint64, by string) error {
	d.taken = fmt.Sprint(id, " ", by)
	return d.err
}

func (d *desk) Why(context.Context, model.Unit) (model.Explanation, error) {
	return d.why, d.err
}

func (d *desk) OkToStop(_ context.Context, member string) ([]admin.Loss, error) {
	return d.losses[member], d.err
}
func (d *desk) Wishes(context.Context) ([]model.Wish, error)   { return d.asked, d.err }
func (d *desk) History(context.Context) ([]model.Event, error) { return d.events, d.err }

func (d *desk) Events(_ context.Context, since model.Since) iter.Seq2[model.Occurrence, error] {
	d.since = since
	return func(yield func(model.Occurrence, error) bool) {
		for _, o := range d.occurred {
			d.told.Add(1)
			if !yield(o, nil) {
				return
			}
		}
		if d.err != nil {
			yield(model.Occurrence{}, d.err)
		}
	}
}

// TestWishesAndHistoryArriveAsTheyWere: nothing that a member knows of them is lost on the way to a client.
func TestWishesAndHistoryArriveAsTheyWere(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC)
	ended := model.Wish{
		ID: 1<<63 + 1, What: model.Move, Unit: model.Unit{Group: "pair", Copy: "3"}, Member: "b1", By: "ann", Why: "new disk", At: at, Until: at.Add(time.Hour), Caller: model.Caller{Who: "root", From: "process 7", Member: "a1"},
		State: model.Refused, Begun: true, Reason: "b1 is away", Code: model.Unfit,
		Mode: "night", Recall: "ann, at noon", Moved: 12, Force: true, Expect: "7-1c9d40e2",
	}
	why := model.Explanation{
		Unit: model.Unit{Group: "pair", Copy: "3"}, Active: "a1", Why: "first start", Awaits: "b1 to start", Until: at, Member: "w1", Leads: true, AsOf: at,
		Others: []model.Elsewhere{{Member: "b1", Code: model.IsBlocked, Why: "ann blocks it", Until: at, Wish: 7}},
	}
	event := model.Event{
		ID: 9, At: at, Leader: model.Member{Name: "w1", Incarnation: 1<<63 + 1}, Term: 4, From: model.Member{Name: "a1", Incarnation: 2}, Kind: app.Failover, Cause: "lost",
		Units: []model.Unit{{Group: "pair", Copy: "3"}}, Count: 2, Median: time.Millisecond, Longest: time.Second,
	}
	for _, v := range []any{ended, event, why, why.Others[0]} {
		for i := range reflect.ValueOf(v).NumField() {
			if reflect.ValueOf(v).Field(i).IsZero() {
				t.Fatalf("the test leaves field %d of %T out", i, v)
			}
		}
	}
	c := serve(t, &desk{asked: []model.Wish{ended}, events: []model.Event{event}, why: why}).Controls()
	if e, err := c.Why(t.Context(), why.Unit); err != nil || !reflect.DeepEqual(e, why) {
		t.Errorf("why: %+v, %v", e, err)
	}
	if all, err := c.Wishes(t.Context()); err != nil || !reflect.DeepEqual(all, []model.Wish{ended}) {
		t.Errorf("wishes: %+v, %v", all, err)
	}
	if all, err := c.History(t.Context()); err != nil || !reflect.DeepEqual(all, []model.Event{event}) {
		t.Errorf("history: %+v, %v", all, err)
	}
}

// TestAWishIsAskedAwaitedAndTakenBack by way of a member. What only the cluster decides about a wish is not taken from the client.
func TestAWishIsAskedAwaitedAndTakenBack(t *testing.T) {
	d := &desk{becomes: model.Wish{ID: 7, What: model.Block, Member: "a1", State: model.Done}}
	c := serve(t, d).Controls()
	w, err := c.Ask(t.Context(), model.Wish{ID: 3, What: model.Block, Member: "a1", By: "ann", State: model.Done, Reason: "mine", Caller: model.Caller{Who: "root"}})
	if w.Caller.Who != "127.0.0.1" || w.Caller.Member != "a1" {
		t.Errorf("it was asked by %+v", w.Caller)
	}
	w.Caller = model.Caller{}
	if want := (model.Wish{ID: 7, What: model.Block, Member: "a1", By: "ann"}); err != nil || w != want {
		t.Errorf("asked: %+v, %v; want %+v", w, err, want)
	}
	if w, err := c.Await(t.Context(), 7); err != nil || w != d.becomes {
		t.Errorf("awaited: %+v, %v", w, err)
	}
	if err := c.Withdraw(t.Context(), 7, "ann"); err != nil || d.taken != "7 ann" {
		t.Errorf("taken back: %q, %v", d.taken, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	d.giveUp = cancel
	if w, err := c.Await(ctx, 8); !errors.Is(err, context.Canceled) || w.ID != 8 || !strings.Contains(err.Error(), "b1 is away") {
		t.Errorf("one that stays open: %+v, %v", w, err)
	}
}

// TestAWishEndsWhateverTheCallersClockSays relies on the member's rule that a time with a monotonic reading means a duration.
func TestAWishEndsWhateverTheCallersClockSays(t *testing.T) {
	d := &desk{}
	c, date := serve(t, d).Controls(), time.Now().Add(time.Hour).Round(0).UTC()
	for _, until := range []time.Time{{}, date, time.Now().Add(time.Hour)} {
		if _, err := c.Ask(t.Context(), model.Wish{What: model.Block, Member: "a1", Until: until}); err != nil {
			t.Fatal(err)
		}
	}
	const ask, behind = "/gendac.admin.v1.Control/Ask", `{"wish": {"what": "block", "member": "a1", "until": "2001-01-01T01:00:00Z"}}`
	request(t, d, "POST", ask, behind, adminwire.HeaderLasts, "1h")
	if _, body := request(t, d, "POST", ask, behind, adminwire.HeaderLasts, "soon"); !strings.Contains(body, `Gendac-Lasts: \"soon\"`) || len(d.asked) != 4 {
		t.Fatalf("%d wishes, and for a bad duration: %s", len(d.asked), body)
	}
	if !d.asked[0].Until.IsZero() || d.asked[1].Until != date {
		t.Errorf("no end and a date have become %v and %v", d.asked[0].Until, d.asked[1].Until)
	}
	for _, w := range d.asked[2:] {
		if w.Until == w.Until.Round(0) || time.Until(w.Until).Round(10*time.Minute) != time.Hour {
			t.Errorf("an hour from now has become %v", w.Until)
		}
	}
}

// TestRefusalsOfCallsMatchTheirSentinels, and a fault of the member is an answer.
func TestRefusalsOfCallsMatchTheirSentinels(t *testing.T) {
	d := &desk{}
	c := serve(t, d).Controls()
	page, err := os.ReadFile(apiPage) // TestEveryRefusalIsDocumented holds it to the codes
	codes := regexp.MustCompile("(?m)^\\| `(\\w+)` \\| \\d \\| ").FindAllSubmatch(page, -1)
	if len(codes) < 50 {
		t.Fatalf("only %d codes in %s: %v", len(codes), apiPage, err)
	}
	for _, code := range codes {
		sentinel := (&admin.Refusal{Code: admin.Code(code[1])}).Unwrap()
		d.err = fmt.Errorf("%w: and\nwhy", sentinel)
		_, err := c.Ask(t.Context(), model.Wish{What: model.Block, Member: "a1"})
		if !errors.Is(err, sentinel) || !strings.HasSuffix(err.Error(), ": and why") {
			t.Errorf("%v arrives as %v", d.err, err)
		}
	}
	for err, want := range map[error]error{context.DeadlineExceeded: admin.ErrTimeout, admin.ErrUncertain: admin.ErrTimeout, admin.ErrNoLeader: admin.ErrNoLeader} {
		d.err = err
		if _, err := c.Wishes(t.Context()); !errors.Is(err, want) || errors.Is(err, admin.ErrUncertain) {
			t.Errorf("a question that ends with %v: %v, want %v", d.err, err, want)
		}
	}
	d.err, d.panics = nil, true
	if _, err := c.Ask(t.Context(), model.Wish{What: model.Block, Member: "a1"}); !errors.Is(err, admin.ErrInternal) {
		t.Errorf("a panic arrives as %v", err)
	}
	nobody := admin.Client{Addr: "127.0.0.1:1"}.Controls()
	if _, err := nobody.Ask(t.Context(), model.Wish{What: model.Block}); !errors.Is(err, admin.ErrUnreachable) {
		t.Errorf("nobody there: %v", err)
	}
}

// TestCallsTakeJSON as curl sends it, and refuse what they do not know.
func TestCallsTakeJSON(t *testing.T) {
	d := &desk{}
	for _, c := range []struct {
		call, body, host string
		status           int
		want             string
	}{
		{"Ask", `{"wish": {"what": "block", "member": "a1"}}`, "", 200, `"id":"7"`},
		{"Ask", `{"wish": {"what": "block", "member": "a1", "hurry": true}}`, "", 400, `unknown field`},
		{"Ask", `{"wish": {"what": "fly"}}`, "", 400, `what: \"fly\": no wish is called that`},
		{"Ask", `{"wish": {"what": "halt", "unit": "a/b/c"}}`, "", 400, `unit: \"a/b/c\": want GROUP or GROUP/COPY`},
		{"Ask", `{}`, "", 400, `no wish is called that`},
		{"Fly", `{}`, "", 501, `unimplemented`},
		{"Wishes", `{}`, "", 200, `"what":"block"`},
		{"Wishes", `{}`, "evil.example", 403, `forbidden_host`},
	} {
		r := httptest.NewRequest(http.MethodPost, "/gendac.admin.v1.Control/"+c.call, strings.NewReader(c.body))
		r.Header.Set("Content-Type", "application/json")
		if c.host != "" {
			r.Host = c.host
		}
		w := httptest.NewRecorder()
		Handler(d, "example.com").ServeHTTP(w, r)
		body, err := io.ReadAll(w.Result().Body)
		if err != nil || w.Code != c.status || !strings.Contains(dense(string(body)), dense(c.want)) {
			t.Errorf("%s %s = %d %s, want %d %s", c.call, c.body, w.Code, body, c.status, c.want)
		}
	}
}

// TestAClientHearsWhatWouldBeLost, and of an empty answer that it is a yes.
func TestAClientHearsWhatWouldBeLost(t *testing.T) {
	d := &desk{losses: map[string][]admin.Loss{"a1": {{Of: admin.LossOfUnit, Unit: "pair", Why: "the last member that can run pair: b1 is silent"}, {Of: admin.LossOfMajority, Why: "x"}}}}
	c := serve(t, d).Controls()
	if losses, err := c.OkToStop(t.Context(), "a1"); err != nil || !reflect.DeepEqual(losses, d.losses["a1"]) {
		t.Errorf("%+v, %v", losses, err)
	}
	if losses, err := c.OkToStop(t.Context(), "b1"); err != nil || losses != nil {
		t.Errorf("%+v, %v", losses, err)
	}
	d.err = admin.ErrUnknownMember
	if losses, err := c.OkToStop(t.Context(), "x1"); !errors.Is(err, admin.ErrUnknownMember) || losses != nil {
		t.Errorf("%+v, %v", losses, err)
	}
}
