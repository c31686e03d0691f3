//go:build process

package page_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/plumbing/relay"
	"github.com/gendac/gendac/cluster/spec"
)

const shop = `cluster: shop
members: {solo: {addr: %q}}
applications: {till: {}}
groups:
  - {name: front, run: [till]}
`

type till struct{ app.Defaults }

func (till) Start(*app.Context, app.Start) error { return nil }

// A site is a member with a socket, and with a port that wants tokens.
type site struct {
	owner      admin.Client
	port, spec string
}

func start(t *testing.T) site {
	dir := rig.Must(os.MkdirTemp("", "page")) // the path of a socket is short
	s := site{admin.Client{Addr: "unix:" + dir + "/s", By: "ann"}, rig.Addr(t), fmt.Sprintf(shop, rig.Addr(t))}
	n := rig.Must(node.Start(node.Config{
		Name: "solo", Spec: rig.Must(spec.Parse([]byte(s.spec))), Apps: app.Registry{"till": func() app.App { return till{} }}, InMemory: true,
		Admin: s.owner.Addr, AdminAlso: []string{s.port}, AdminTokens: true,
	}))
	t.Cleanup(func() { _, _ = n.Stop(context.Background(), node.Force()), os.RemoveAll(dir) })
	visit(t, s.owner).awaits("overview", "front is active on solo")
	return s
}

type browser struct {
	*http.Client
	t    *testing.T
	base string
}

// visit opens a one-time link.
func visit(t *testing.T, as admin.Client) browser {
	links := make(chan string, 2)
	go func() { rig.Must(0, relay.Serve(t.Context(), "127.0.0.1:0", as, func(link string) { links <- link })) }()
	c := &http.Client{Jar: rig.Must(cookiejar.New(nil)), Timeout: 25 * time.Second} // less than the time between two regular loads
	first := rig.Must(c.Get(<-links))
	first.Body.Close()
	return browser{c, t, first.Request.URL.String()}
}

// asks posts a form, or gets a view if there is none, and checks the answer.
func (b browser) asks(view, form string, status int, want string, header ...string) string {
	b.t.Helper()
	r := rig.Must(http.NewRequest(http.MethodGet, b.base+view, strings.NewReader(form)))
	if form != "" {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if header != nil {
		r.Header.Set(header[0], header[1])
	}
	answer := rig.Must(b.Do(r))
	defer answer.Body.Close()
	text := string(rig.Must(io.ReadAll(answer.Body)))
	if answer.StatusCode != status || !strings.Contains(text, want) {
		b.t.Fatalf("%s %s: want %d and %q, got %d:\n%s", view, form, status, want, answer.StatusCode, text)
	}
	return text
}

// filled returns a form together with the hidden fields that the page has answered it with.
func filled(form, page string) string {
	fields := rig.Must(url.ParseQuery(form))
	for _, hidden := range regexp.MustCompile(`type="hidden" name="(expect|shown|effect)" value="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		fields.Set(hidden[1], hidden[2])
	}
	return fields.Encode()
}

// opens returns the form of a wish as a browser would post it.
func (b browser) opens(form, want string) string {
	b.t.Helper()
	return filled(form, b.asks("act?"+form, "", 200, want))
}

func (b browser) awaits(view, want string) {
	b.t.Helper()
	rig.Patience{Within: 30 * time.Second, Every: 50 * time.Millisecond}.Await(b.t, view+" has "+want, func() (any, bool) {
		answer := rig.Must(b.Get(b.base + view))
		defer answer.Body.Close()
		text := string(rig.Must(io.ReadAll(answer.Body)))
		return text, strings.Contains(text, want)
	})
}

// follows opens the stream of a view. What it returns reads up to a text, and gives all that came before.
func (b browser) follows(view string) (until func(want string) string, rest io.Reader) {
	stream := rig.Must(b.Get(b.base + view + "?live=1")).Body
	b.t.Cleanup(func() { stream.Close() })
	lines := bufio.NewReader(stream)
	return func(want string) (text string) {
		for !strings.Contains(text, want) {
			line, err := lines.ReadString('\n')
			if text += line; err != nil {
				b.t.Fatalf("%v before %q, after:\n%s", err, want, text)
			}
		}
		return text
	}, lines
}

func TestThePageMayDoWhatItsVisitorMay(t *testing.T) {
	t.Parallel()
	s := start(t)
	secret := rig.Must(s.owner.CreateToken(t.Context(), "eve", admin.Viewer, time.Hour))
	owner, viewer := visit(t, s.owner), visit(t, admin.Client{Addr: s.port, Token: secret})
	stranger := browser{owner.Client, t, "http://" + s.port + admin.UIPath}
	stranger.asks("", "", 403, "a token is needed")
	stranger.asks("", "", 403, "a token is needed", "Gendac-Member", "other")

	viewer.asks("", "", 200, "token eve (viewer)")
	viewer.asks("logs", "", 403, "needs operator access")
	viewer.asks("actors", "", 403, "needs operator access")
	viewer.asks("act", viewer.opens("do=halt&unit=front&reason=fun", "front stops"), 403, "needs operator access")
	owner.awaits("audit?text=fun", "token eve at solo")

	until, rest := viewer.follows("overview")
	until("event: pulse")
	rig.Must(0, s.owner.RevokeToken(t.Context(), "eve"))
	if _, err := io.ReadAll(rest); err != nil {
		t.Errorf("the stream has outlasted the token: %v", err)
	}
	viewer.asks("", "", 403, "revoked")
}

func TestAnOrderNeedsAPostOfThePageAndAReason(t *testing.T) {
	t.Parallel()
	s := start(t)
	b := visit(t, s.owner)
	halt := b.opens("do=halt&unit=front&reason=audit", "gendac halt front --reason")
	b.asks("act", "do=halt&unit=front&reason=blind", 400, "which forecast it has shown")
	b.asks("act", "do=halt&unit=front&reason=blind&expect=7", 400, "want the basis of a forecast")
	b.asks("act", "do=halt&unit=front", 400, "say why")
	b.asks("act", "do=halt&reason=all", 400, "needs a unit")
	b.asks("act", halt, 403, "cross-origin", "Sec-Fetch-Site", "same-site")
	b.asks("%2e%2e/v1/events", "", 403, "")
	way, base := s.owner.Transport()
	browser{&http.Client{Transport: way}, t, base + admin.UIPath}.asks("act", halt, 403, "cross-origin", "Origin", "http://example.com")
	if wishes := rig.Must(s.owner.Controls().Wishes(t.Context())); len(wishes) > 0 {
		t.Fatalf("ordered: %v", wishes)
	}

	b.asks("act", halt, 200, "halt front")
	b.awaits("overview", "0 of 1 unit running")
	b.asks("unit?name=front", "", 200, "halt front")
	w := rig.Must(s.owner.Controls().Wishes(t.Context()))[0]
	if w.By != "ann" || w.Why != "audit" || w.Caller.From != fmt.Sprint("process ", os.Getpid()) {
		t.Errorf("the order is %+v", w)
	}
	cancel := fmt.Sprint("do=cancel&reason=over&wish=", w.ID)
	b.asks("act?"+cancel, "", 200, "halt front")
	b.asks("act", cancel, 200, "")
	b.awaits("overview", "front is active on solo")
	b.asks("act", halt, 200, "withdrawn") // the post is repeated
	b.asks("act?"+cancel, "", 200, "has ended already")
	if file := b.asks("history?kind=wish&export=", "", 200, `"what":"halt front`); strings.Contains(file, `"kind":"unit"`) {
		t.Errorf("the export is not filtered:\n%s", file)
	}
}

func TestEachOrderIsWhatItsCommandLineSays(t *testing.T) {
	t.Parallel()
	b := visit(t, start(t).owner)
	if text := b.asks("act?do=switchover&unit=front", "", 200, "refused, because front has no standby"); strings.Contains(text, "Confirm switchover") {
		t.Error("the page offers what would be refused")
	}
	for _, line := range []string{"move front solo", "restart front", "clear front", "rebalance front", "pause front", "unpermit front solo", "lock front", "block solo"} {
		form := "unit=front&member=solo&reason=test&do=" + strings.Fields(line)[0]
		b.asks("act", b.opens(form, "gendac "+line+" --reason"), 200, "<b>"+line)
		rig.Patience{Within: 30 * time.Second, Every: 50 * time.Millisecond}.Until(t, line+" is not open", func() bool {
			return !strings.Contains(b.asks("overview", "", 200, ""), ">open<")
		})
	}
}

func TestASpecificationIsShownAndThenApplied(t *testing.T) {
	t.Parallel()
	s := start(t)
	b := visit(t, s.owner)
	form := func(more string) string { return "from=1&reason=growth&spec=" + url.QueryEscape(s.spec+more) }
	b.asks("plan", form("mistake: 1"), 400, "mistake: 1</textarea>")
	back := form("  - {name: back, run: [till]}")
	back = filled(back, b.asks("plan", back, 200, "gendac apply -f FILE --expect 1"))
	late := form("  - {name: late, run: [till]}")
	late = filled(late, b.asks("plan", late, 200, "gendac apply -f FILE --expect 1"))
	b.asks("plan", "", 200, "Which losses the cluster survives")
	b.asks("plan", strings.Replace(back, "effect=", "effect=0", 1)+"&apply=", 409, "no longer holds")
	b.asks("unit?name=back", "", 404, "unknown group")
	b.asks("plan", back+"&apply=", 200, "")
	b.awaits("overview", "2 of 2 units running")
	b.asks("plan", back+"&apply=", 200, "newest first") // the post is repeated
	b.asks("plan", late+"&apply=", 409, "ann has applied version 2")
	if versions := rig.Must(s.owner.Specifications().Versions(t.Context())); len(versions) != 2 {
		t.Errorf("the versions are %v", versions)
	}
	if text := b.asks("plan", form(""), 200, "from version 2"); strings.Contains(text, "gendac apply") {
		t.Errorf("an old form that nobody has edited offers to roll back:\n%s", text)
	}
}

func TestTheDictionaryIsLiveAndSilentWhileNothingChanges(t *testing.T) {
	t.Parallel()
	s := start(t)
	b := visit(t, s.owner)
	until, _ := b.follows("dictionary")
	until("No key")
	rig.Must(s.owner.Dict().Store(t.Context(), "note", []byte("<script>\revent: x")))
	until("&lt;script&gt;&#13;event: x")
	until("event: pulse")
	if text := until("event: pulse"); strings.Contains(text, "<") {
		t.Errorf("sent without a change: %s", text)
	}
	keys := map[string][]byte{}
	for i := range 51 {
		keys[fmt.Sprintf("k%02d", i)] = []byte{0xff}
	}
	rig.Must(s.owner.Dict().StoreMany(t.Context(), keys))
	b.asks("dictionary", "", 200, "dictionary?from=k50")
	b.asks("dictionary?from=k50", "", 200, "<code>k50")
}

// TestThePageAnswersWithoutALeader: no record changes when the majority is lost.
func TestThePageAnswersWithoutALeader(t *testing.T) {
	t.Parallel()
	text := strings.Replace(fmt.Sprintf(shop, rig.Addr(t)), "{solo", fmt.Sprintf("{twin: {addr: %q}, solo", rig.Addr(t)), 1)
	member := func(name string) *node.Node {
		n := rig.Must(node.Start(node.Config{
			Name: name, Spec: rig.Must(spec.Parse([]byte(text))), Apps: app.Registry{"till": func() app.App { return till{} }}, InMemory: true, Admin: "127.0.0.1:0",
		}))
		t.Cleanup(func() { _ = n.Stop(context.Background(), node.Force()) })
		return n
	}
	b := visit(t, admin.Client{Addr: member("solo").Admin()})
	all := func() {
		for _, view := range []string{"overview", "unit?name=front", "member?name=twin", "history", "actors", "logs"} {
			b.asks(view, "", 200, "solo knows no leader")
		}
	}
	all()
	twin := member("twin")
	b.awaits("overview", "front is active on")
	until, _ := b.follows("overview")
	until("2 of 2 voters up")
	rig.Must(0, twin.Stop(t.Context(), node.Force()))
	until("No leader")
	b.awaits("overview", "nothing runs on solo")
	b.asks("plan?down=solo", "", 200, "Nobody can tell")
	all()
}

func TestOpenPagesLeaveTheAPIItsStreams(t *testing.T) {
	t.Parallel()
	b := visit(t, start(t).owner)
	for range 16 {
		until, _ := b.follows("history")
		until("event: pulse")
	}
	b.asks("history?live=1", "", 503, "close one")
	b.asks("dictionary", "", 200, "No key")
}

func TestUnitsInTroubleComeFirstAndTextCannotTurnALine(t *testing.T) {
	s := start(t)
	next := rig.Must(spec.Parse([]byte(s.spec + "  - {name: many, copies: 80, run: [till]}\n")))
	rig.Must(s.owner.Specifications().Apply(t.Context(), next, admin.ApplyOptions{}))
	b := visit(t, s.owner)
	b.awaits("overview", "81 of 81 units running")
	rig.Must(s.owner.Controls().Ask(t.Context(), model.Wish{What: model.Halt, Unit: model.Unit{Group: "many", Copy: "77"}, Why: "new \u202ediks"}))
	b.awaits("overview", "80 of 81 units running")
	text := b.asks("overview", "", 200, `new \u202ediks`)
	_, table, _ := strings.Cut(text, "<h2>Units</h2>")
	if halted := strings.Index(table, ">many/77<"); halted < 0 || halted > strings.Index(table, ">front<") || strings.ContainsRune(text, '\u202e') {
		t.Error(text)
	}
}
