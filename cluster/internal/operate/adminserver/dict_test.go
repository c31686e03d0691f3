package adminserver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/backup"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// keeper is a backend with a dictionary.
type keeper struct {
	fake
	*gdicttest.Member
}

func (*keeper) OpenedDict(string) (*gdict.Dict, func() error, error) {
	return nil, nil, admin.ErrGroupNotOpen
}

func keep(t *testing.T, bounds ...gdict.Option) (*keeper, admin.Dict) {
	t.Helper()
	k := &keeper{Member: gdicttest.Start(t, bounds...)}
	return k, serve(t, k).Dict()
}

// binary is what no text may break: quotes, line ends, zero, bytes that are no UTF-8, and what URLs give a meaning.
const binary = "a/b?c=d&e%20 +#\x00\n\"\xff\xfe"

func TestEntriesComeBackAsTheyWere(t *testing.T) {
	_, d := keep(t)
	ctx := t.Context()
	for _, text := range []string{"plain", binary, "ключ", ".", "..", "/"} {
		rev, err := d.Store(ctx, text, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		e, err := d.Get(ctx, text, gdict.Linearizable)
		if err != nil || e.Key != text || string(e.Value) != text || e.Rev != rev {
			t.Errorf("%q comes back as %q=%q@%d, %v", text, e.Key, e.Value, e.Rev, err)
		}
	}
	if e, err := d.Get(ctx, binary, gdict.Local); err != nil || string(e.Value) != binary {
		t.Errorf("%q, %v", e.Value, err)
	}
	if _, err := d.Store(ctx, "empty", nil); err != nil {
		t.Error(err)
	}
	if e, err := d.Get(ctx, "empty", gdict.Local); err != nil || len(e.Value) != 0 {
		t.Errorf("%q, %v", e.Value, err)
	}
}

func TestWritesThatCompare(t *testing.T) {
	_, d := keep(t)
	ctx := t.Context()
	first, err := d.CompareAndStore(ctx, "k", 0, []byte("1"))
	if err != nil {
		t.Fatal(err)
	}
	_, err = d.CompareAndStore(ctx, "k", 0, []byte("2"))
	if want := fmt.Sprintf(`gdict: key "k" exists already, at revision %d`, first); !errors.Is(err, admin.ErrConflict) || err.Error() != want {
		t.Errorf("a key that exists: %v, wanted %s", err, want)
	}
	second, err := d.CompareAndStore(ctx, "k", first, []byte("3"))
	if err != nil || second <= first {
		t.Errorf("at its revision: %d, %v", second, err)
	}
	if _, err := d.CompareAndErase(ctx, "k", first); !errors.Is(err, admin.ErrConflict) {
		t.Errorf("erased at an old revision: %v", err)
	}
	if _, err := d.CompareAndErase(ctx, "k", second); err != nil {
		t.Errorf("erased at its revision: %v", err)
	}
	if _, err := d.Get(ctx, "k", gdict.Linearizable); !errors.Is(err, admin.ErrKeyNotFound) || !strings.Contains(err.Error(), `"k"`) {
		t.Errorf("it is still there: %v", err)
	}
	if _, err := d.Erase(ctx, "k"); err != nil {
		t.Errorf("erasing what is gone: %v", err)
	}
}

func listed(t *testing.T, d admin.Dict, r gdict.Range) string {
	t.Helper()
	var out []string
	if _, err := d.List(t.Context(), r, gdict.Linearizable, false, func(e gdict.Entry) error {
		out = append(out, fmt.Sprintf("%s=%s", e.Key, e.Value))
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(out, " ")
}

func TestListsAndManyAtOnce(t *testing.T) {
	k, d := keep(t)
	ctx := t.Context()
	rev, err := d.StoreMany(ctx, map[string][]byte{"a1": []byte("1"), "a2": []byte("2"), "b": []byte("3"), binary: nil})
	if err != nil {
		t.Fatal(err)
	}
	for want, r := range map[string]gdict.Range{
		"a1=1 a2=2":     {Prefix: "a", To: "a3", From: "a1"},
		"b=3 a2=2":      {Reverse: true, Limit: 2},
		binary + "=":    {Prefix: "a/"},
		"":              {Prefix: "none"},
		"a2=2 b=3":      {From: "a2", To: "c"},
		"a1=1 a2=2 b=3": {From: "a0"},
	} {
		if got := listed(t, d, r); got != want {
			t.Errorf("%+v: %q, wanted %q", r, got, want)
		}
	}
	at, err := d.List(ctx, gdict.Range{}, gdict.Local, true, func(e gdict.Entry) error {
		if e.Value != nil || e.Rev != rev {
			t.Errorf("keys only: %v", e)
		}
		return nil
	})
	if err != nil || at != k.Dict().View().Rev() {
		t.Errorf("listed at %d, %v", at, err)
	}
	stop := errors.New("enough")
	if _, err := d.List(ctx, gdict.Range{}, gdict.Local, true, func(gdict.Entry) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("a list that is left: %v", err)
	}
	if n, err := d.ErasePrefix(ctx, "a"); err != nil || n != 3 {
		t.Errorf("erased %d, %v", n, err)
	}
	if got := listed(t, d, gdict.Range{}); got != "b=3" {
		t.Errorf("left is %q", got)
	}
}

// TestTheClustersOwnKeysAreNotWritten: neither one by one, nor in a batch, nor by a prefix that covers them; they can be read.
func TestTheClustersOwnKeysAreNotWritten(t *testing.T) {
	k, d := keep(t)
	ctx := t.Context()
	own := admin.ReservedKeys + "order/pair"
	if _, err := k.Dict().Store(ctx, own, []byte("x")); err != nil {
		t.Fatal(err)
	}
	_, stored := d.Store(ctx, own, nil)
	_, compared := d.CompareAndStore(ctx, own, 0, nil)
	_, erased := d.Erase(ctx, own)
	_, erasedAt := d.CompareAndErase(ctx, own, 1)
	_, many := d.StoreMany(ctx, map[string][]byte{"a": nil, own: nil})
	_, under := d.ErasePrefix(ctx, own[:len(own)-1])
	_, above := d.ErasePrefix(ctx, "ge")
	for name, err := range map[string]error{
		"store": stored, "compare": compared, "erase": erased, "erase at": erasedAt, "many": many, "a prefix below": under, "a prefix above": above,
	} {
		if !errors.Is(err, admin.ErrReserved) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := d.ErasePrefix(ctx, ""); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("everything: %v", err)
	}
	if e, err := d.Get(ctx, own, gdict.Local); err != nil || string(e.Value) != "x" {
		t.Errorf("it reads as %q, %v", e.Value, err)
	}
	var file bytes.Buffer
	if err := d.Export(ctx, "", gdict.Local, &file); err != nil {
		t.Fatal(err)
	}
	if b, err := backup.Check(&file); err != nil || b.Entries != 0 {
		t.Errorf("exported %+v, %v", b, err)
	}
}

// TestTheClustersOwnKeysAreLeftOutOnRequest: of lists, whose limit counts the others only, and of watches.
func TestTheClustersOwnKeysAreLeftOutOnRequest(t *testing.T) {
	k, d := keep(t)
	ctx := t.Context()
	for _, key := range []string{admin.ReservedKeys + "a", "f", admin.ReservedKeys + "b", "h", "i"} {
		if _, err := k.Dict().Store(ctx, key, []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	for want, r := range map[string]gdict.Range{
		"f=x h=x i=x": {}, "f=x h=x": {Limit: 2}, "h=x f=x": {Limit: 2, Reverse: true, To: "i"}, "": {Prefix: admin.ReservedKeys},
	} {
		if got := listed(t, d.WithoutOwn(), r); got != want {
			t.Errorf("%+v: %q, wanted %q", r, got, want)
		}
	}
	if got, want := listed(t, d, gdict.Range{Limit: 3}), "f=x gendac/a=x gendac/b=x"; got != want {
		t.Errorf("all: %q, wanted %q", got, want)
	}
	seen, through, err := events(t, d.WithoutOwn(), "", nil, 4)
	if err != nil || strings.Contains(strings.Join(seen, " "), admin.ReservedKeys) || through != k.Dict().View().Rev() {
		t.Errorf("a watch: %q through %d, %v", seen, through, err)
	}
	if seen, _, _ := events(t, d, "", nil, 6); !strings.Contains(strings.Join(seen, " "), admin.ReservedKeys) {
		t.Errorf("a watch of all: %q", seen)
	}
}

func TestABackupTravelsThroughTheAPI(t *testing.T) {
	_, from := keep(t)
	_, to := keep(t)
	ctx := t.Context()
	for i := range 200 {
		if _, err := from.Store(ctx, fmt.Sprintf("k%03d%s", i, binary), bytes.Repeat([]byte{byte(i)}, i)); err != nil {
			t.Fatal(err)
		}
	}
	var file bytes.Buffer
	if err := from.Export(ctx, "k", gdict.Linearizable, &file); err != nil {
		t.Fatal(err)
	}
	done, err := backup.Import(ctx, to, bytes.NewReader(file.Bytes()), backup.Options{})
	if err != nil || done.Stored != 200 {
		t.Fatalf("%+v, %v", done, err)
	}
	if listed(t, to, gdict.Range{}) != listed(t, from, gdict.Range{}) {
		t.Error("not everything has come over")
	}
}

// TestErrorsOfTheDictionaryCrossTheWire: what the group answers becomes the sentinel of this package, in the member's words.
func TestErrorsOfTheDictionaryCrossTheWire(t *testing.T) {
	k, d := keep(t, gdict.MaxValue(100))
	ctx := t.Context()
	_, err := d.Store(ctx, "k", make([]byte, 101))
	if !errors.Is(err, admin.ErrTooBig) || !strings.Contains(err.Error(), "101 bytes; the limit is 100") {
		t.Errorf("a value that is too large: %v", err)
	}
	if _, err := d.Store(ctx, "k", make([]byte, maxMessage+1)); !errors.Is(err, admin.ErrTooBig) {
		t.Errorf("a body that is too large: %v", err)
	}
	for _, c := range []struct{ fails, write, read error }{
		{genleader.ErrNoLeader, admin.ErrNoLeader, admin.ErrNoLeader},
		{fmt.Errorf("%w: %w", genleader.ErrUncertain, genleader.ErrStopped), admin.ErrUncertain, admin.ErrTimeout},
		{genleader.ErrOverloaded, admin.ErrOverloaded, admin.ErrOverloaded},
		{genleader.ErrStopped, admin.ErrStopping, admin.ErrStopping},
		{context.DeadlineExceeded, admin.ErrTimeout, admin.ErrTimeout},
		{errors.New("disk on fire"), admin.ErrInternal, admin.ErrInternal},
	} {
		k.Fail(c.fails)
		if _, err := d.Store(ctx, "k", nil); !errors.Is(err, c.write) {
			t.Errorf("%v: writing: %v, wanted %v", c.fails, err, c.write)
		}
		if _, err := d.Get(ctx, "k", gdict.Linearizable); !errors.Is(err, c.read) {
			t.Errorf("%v: reading: %v, wanted %v", c.fails, err, c.read)
		}
	}
	if _, err := d.Get(ctx, "k", gdict.Bounded(0)); !errors.Is(err, admin.ErrStale) {
		t.Errorf("a bounded read: %v", err)
	}
	if _, err := d.Get(ctx, "k", gdict.Local); !errors.Is(err, admin.ErrKeyNotFound) {
		t.Errorf("a local read: %v", err)
	}
}

// TestAShortDeadlineIsTheMembersToo: the member answers before its caller gives up, in its own words.
func TestAShortDeadlineIsTheMembersToo(t *testing.T) {
	_, d := keep(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err := d.Get(ctx, "k", gdict.AtLeast(1_000_000))
	if refusal, said := errors.AsType[*admin.Refusal](err); !said || refusal.Code != "timeout" || ctx.Err() != nil {
		t.Errorf("a revision that never comes: %v", err)
	}
}

// events reads n events of a watch.
func events(t *testing.T, d admin.Dict, prefix string, from *uint64, n int) (seen []string, through uint64, err error) {
	t.Helper()
	enough := errors.New("enough")
	err = d.Watch(t.Context(), prefix, from, true, func(e gdict.Event) error {
		seen = append(seen, e.String())
		through = max(through, e.Through)
		if len(seen) == n {
			return enough
		}
		return nil
	})
	if errors.Is(err, enough) {
		err = nil
	}
	return seen, through, err
}

func TestAWatchStreamsAndGoesOn(t *testing.T) {
	k, d := keep(t)
	ctx := t.Context()
	first, err := d.Store(ctx, "a"+binary, []byte(binary))
	if err != nil {
		t.Fatal(err)
	}
	seen, through, err := events(t, d, "a", nil, 2)
	want := []string{fmt.Sprintf("%q=%q @%d term 0", "a"+binary, binary, first), fmt.Sprintf("synced @%d", first)}
	if err != nil || !slices.Equal(seen, want) || through != first {
		t.Errorf("%q through %d, %v; wanted %q", seen, through, err, want)
	}
	var later sync.WaitGroup
	later.Go(func() {
		if _, err := d.Erase(ctx, "a"+binary); err != nil {
			t.Error(err)
		}
	})
	seen, through, err = events(t, d, "a", &through, 2)
	later.Wait()
	if err != nil || len(seen) != 2 || !strings.Contains(strings.Join(seen, " "), "erased") {
		t.Errorf("%q, %v", seen, err)
	}
	k.Dict().KeepHistory(0, 0)
	if _, _, err := events(t, d, "a", &first, 1); !errors.Is(err, admin.ErrCompacted) {
		t.Errorf("from before the history: %v", err)
	}
	ahead := through + 1000
	if _, _, err := events(t, d.BeginWithin(500*time.Millisecond), "a", &ahead, 1); !errors.Is(err, admin.ErrTimeout) {
		t.Errorf("from a revision that never comes: %v", err)
	}
}

// TestAWatchEndsWithItsReaderItsServerAndItsDictionary: nothing is left behind, and the reader is told.
func TestAWatchEndsWithItsReaderItsServerAndItsDictionary(t *testing.T) {
	k := &keeper{Member: gdicttest.Start(t)}
	s, err := NewServer("127.0.0.1:0", k)
	if err != nil {
		t.Fatal(err)
	}
	d := admin.Client{Addr: s.Addr()}.Dict()
	ctx, cancel := context.WithCancel(t.Context())
	if err := d.Watch(ctx, "", nil, false, func(gdict.Event) error { cancel(); return nil }); err != nil {
		t.Errorf("a watch that its reader ends: %v", err)
	}
	closed := make(chan error, 1)
	err = d.Watch(t.Context(), "", nil, false, func(gdict.Event) error {
		go func() { closed <- s.Close(t.Context()) }()
		return nil
	})
	if !errors.Is(err, admin.ErrStopping) {
		t.Errorf("a watch whose server closes: %v", err)
	}
	if err := <-closed; err != nil {
		t.Errorf("closing: %v", err)
	}
}

// TestStreamsAreBounded: one more than may run is refused, and the next one runs when another has ended.
func TestStreamsAreBounded(t *testing.T) {
	_, d := keep(t)
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	synced := make(chan struct{}, maxStreams)
	for range maxStreams {
		all.Go(func() {
			if err := d.Watch(ctx, "", nil, false, func(gdict.Event) error { synced <- struct{}{}; return nil }); err != nil {
				t.Error(err)
			}
		})
	}
	for range maxStreams {
		<-synced
	}
	if err := d.Export(t.Context(), "", gdict.Local, io.Discard); !errors.Is(err, admin.ErrOverloaded) {
		t.Errorf("one more: %v", err)
	}
	cancel()
	all.Wait()
	for {
		err := d.Export(t.Context(), "", gdict.Local, io.Discard)
		if err == nil {
			return
		}
		if !errors.Is(err, admin.ErrOverloaded) {
			t.Fatal(err)
		}
	}
}

// outsider is a member that is not in its group yet.
type outsider struct{ holder }

func (*outsider) Joined() error { return fmt.Errorf("%w: it waits for b1", admin.ErrNotJoined) }

// TestAMemberOutsideItsGroupIsNotEmpty: at no read level, and not to watches, lists and exports either.
func TestAMemberOutsideItsGroupIsNotEmpty(t *testing.T) {
	d := serve(t, &outsider{holder{dict: gdict.New()}}).Dict()
	ctx := t.Context()
	for _, level := range []gdict.Level{gdict.Local, gdict.Linearizable, gdict.Bounded(time.Hour), gdict.AtLeast(0), gdict.AtLeast(1)} {
		_, got := d.Get(ctx, "k", level)
		_, listed := d.List(ctx, gdict.Range{}, level, false, func(gdict.Entry) error { return nil })
		exported := d.Export(ctx, "", level, io.Discard)
		for what, err := range map[string]error{"get": got, "list": listed, "export": exported} {
			if !errors.Is(err, admin.ErrNotJoined) || !strings.HasSuffix(err.Error(), "it waits for b1") {
				t.Errorf("%s, read %v: %v", what, level, err)
			}
		}
	}
	for _, from := range []*uint64{nil, new(uint64)} {
		if _, _, err := events(t, d, "", from, 1); !errors.Is(err, admin.ErrNotJoined) {
			t.Errorf("watch: %v", err)
		}
	}
}

func TestBadDictionaryRequestsAreRefused(t *testing.T) {
	k := &keeper{Member: gdicttest.Start(t)}
	h := Handler(k, "example.com")
	for _, c := range []struct{ procedure, body, code string }{
		{"Get", `{"key":"aw==","read":"soon"}`, "bad_request"},
		{"Get", `{"key":"aw==","colour":"red"}`, "bad_request"},
		{"Get", `{"key":"?"}`, "bad_request"},
		{"Get", `{"key":"aw=="}`, "key_not_found"},
		{"Store", `{"value":"aw=="}`, "too_big"},
		{"Store", `{"key":"aw==","rev":"-1"}`, "bad_request"},
		{"StoreMany", ``, "bad_request"},
		{"StoreMany", `{}`, "bad_request"},
		{"StoreMany", `{"entries":[{"key":"YQ=="},{"key":"YQ=="}]}`, "bad_request"},
		{"StoreMany", `{"entries":[{"key":"YQ==","value":7}]}`, "bad_request"},
		{"ErasePrefix", `{}`, "bad_request"},
		{"Other", `{}`, "not_found"},
	} {
		w := call(h, c.procedure, "json", strings.NewReader(c.body))
		if w.Code == http.StatusOK || !strings.Contains(dense(w.Body.String()), `"code":"`+c.code+`"`) {
			t.Errorf("%s %q: %d %s, wanted %s", c.procedure, c.body, w.Code, w.Body, c.code)
		}
	}
	if n := k.Dict().View().Size(); n != 0 {
		t.Errorf("%d entries were stored", n)
	}
}

// TestAListThatIsCutIsNoList: half an answer is not taken for a whole one.
func TestAListThatIsCutIsNoList(t *testing.T) {
	const piece = "\x00\x00\x00\x00\x05\x0a\x03\x0a\x01a"
	for name, body := range map[string]string{"no end": piece, "half a piece": piece[:7], "nothing": "", "text": "hello\n"} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", map[bool]string{true: "text/plain", false: "application/connect+proto"}[name == "text"])
			fmt.Fprint(w, body)
		}))
		d := admin.Client{Addr: s.Listener.Addr().String()}.Dict()
		_, err := d.List(t.Context(), gdict.Range{}, gdict.Local, false, func(gdict.Entry) error { return nil })
		if !errors.Is(err, admin.ErrUnreachable) && !errors.Is(err, admin.ErrBadReply) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := d.Store(t.Context(), "k", nil); name == "text" && !errors.Is(err, admin.ErrUncertain) {
			t.Errorf("a write that somebody else answers: %v", err)
		}
		s.Close()
	}
}

// TestAStreamThatDoesNotBeginTimesOut: a member that says nothing holds nobody up, and one that dies in the middle of a
// backup is not taken for one that has finished it.
func TestAStreamThatDoesNotBeginTimesOut(t *testing.T) {
	hang := make(chan struct{})
	silent := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-hang }))
	defer silent.Close()
	defer close(hang)
	d := admin.Client{Addr: silent.Listener.Addr().String()}.Dict().BeginWithin(20 * time.Millisecond)
	if err := d.Export(t.Context(), "", gdict.Local, io.Discard); !errors.Is(err, admin.ErrTimeout) {
		t.Errorf("an export: %v", err)
	}
	if err := d.Watch(t.Context(), "", nil, false, func(gdict.Event) error { return nil }); !errors.Is(err, admin.ErrTimeout) {
		t.Errorf("a watch: %v", err)
	}
	dying := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/connect+proto")
		_, _ = w.Write([]byte("\x00\x00\x00\x00\x06\x0a\x04half"))
		_ = http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}))
	defer dying.Close()
	d = admin.Client{Addr: dying.Listener.Addr().String()}.Dict()
	if err := d.Export(t.Context(), "", gdict.Local, io.Discard); !errors.Is(err, admin.ErrUnreachable) {
		t.Errorf("a member that dies: %v", err)
	}
}

// TestAQuietWatchOutlivesTheTimeoutsOfRequests: an hour without a change is no reason to end it. The hour is virtual, and
// the connection a pipe.
func TestAQuietWatchOutlivesTheTimeoutsOfRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dict := gdict.New()
		server := newHTTPServer(newHandler(t.Context(), &holder{dict: dict}, gate{}))
		pipes := &pipes{conns: make(chan net.Conn), closed: make(chan struct{})}
		go func() { _ = server.Serve(pipes) }()
		client := &http.Client{Transport: &http.Transport{DialContext: pipes.dial}}
		api := adminv1.NewDictionaryClient(connect.NewClient(connecthttp.NewTransport(client, "http://localhost")))
		watch, err := api.Watch(t.Context(), &adminv1.WatchRequest{})
		if err != nil {
			t.Fatal(err)
		}
		begin := time.Now()
		time.AfterFunc(time.Hour, func() { dict.Behaviour().Terminate(nil) })
		for err == nil {
			_, err = watch.Receive()
		}
		if took := time.Since(begin); took != time.Hour || !isRefusedAs(err, admin.ErrStopping) {
			t.Errorf("after %s: %v", took, err)
		}
		_ = watch.Close()
		client.CloseIdleConnections()
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
}

type holder struct {
	fake
	dict *gdict.Dict
}

func (h *holder) Dict() *gdict.Dict { return h.dict }

// pipes is a listener whose connections stay in the bubble.
type pipes struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (p *pipes) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	here, there := net.Pipe()
	select {
	case p.conns <- there:
		return here, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error   { p.once.Do(func() { close(p.closed) }); return nil }
func (p *pipes) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }

// FuzzDictRequests: whatever is asked, the answer is one of the API's, nothing panics, and the cluster's own keys stay as
// they are.
func FuzzDictRequests(f *testing.F) {
	k := &keeper{Member: gdicttest.Start(f)}
	own := admin.ReservedKeys + "own"
	rev, err := k.Dict().Store(f.Context(), own, []byte("x"))
	if err != nil {
		f.Fatal(err)
	}
	procedures := []string{"Get", "Store", "StoreMany", "Erase", "ErasePrefix"}
	for i := range procedures {
		for _, seed := range []string{
			`{"key":"Z2VuZGFjL293bg=="}`, `{"prefix":"Z2VuZA=="}`, `{"key":"aw==","rev":"0"}`, `{"entries":[{"key":"Z2VuZGFjL293bg==","value":"eA=="}]}`, `{"key":"/w=="}`,
		} {
			f.Add(i, seed, true)
		}
		f.Add(i, "\x0a\x0agendac/own", false)
	}
	h := Handler(k, "example.com")
	f.Fuzz(func(t *testing.T, which int, body string, asJSON bool) {
		if strings.Contains(body, "rev=") || strings.Contains(body, "\\") {
			t.Skip("it may wait for a revision")
		}
		procedure := procedures[uint(which)%uint(len(procedures))]
		w := call(h, procedure, map[bool]string{true: "json", false: "proto"}[asJSON], strings.NewReader(body))
		if w.Code != http.StatusOK && (!strings.Contains(w.Body.String(), "gendac.admin.v1.Refusal") || strings.Contains(w.Body.String(), `"internal"`)) {
			t.Fatalf("%s %q: %d %s", procedure, body, w.Code, w.Body)
		}
		if e, found := k.Dict().Find(own); !found || e.Rev != rev {
			t.Fatalf("%s %q changed the cluster's own key", procedure, body)
		}
	})
}

func isRefusedAs(err, sentinel error) bool {
	said, is := errors.AsType[*connect.Error](err)
	return is && admin.Code(adminwire.CodeIn(said)) == admin.CodeOf(sentinel)
}
