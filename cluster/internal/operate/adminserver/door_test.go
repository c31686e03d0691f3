package adminserver

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// open starts a server and closes it at the end of the test.
func open(t *testing.T, addr string, b Backend, opts ...Option) *Server {
	t.Helper()
	s, err := NewServer(addr, b, opts...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		if err := s.Close(ctx); err != nil {
			t.Errorf("Close: %v", err)
		}
	})
	return s
}

// TestRequestsToAnotherNameAreRefused: a page whose name was made to point to loopback sends its own name as Host. It learns
// nothing and changes nothing.
func TestRequestsToAnotherNameAreRefused(t *testing.T) {
	f := &fake{}
	s := open(t, "127.0.0.1:0", f, Hosts("Forwarded.example:8400"))
	_, port, err := net.SplitHostPort(s.Addr())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		host, origin string
		status       int
		code         string
	}{
		{"127.0.0.1:" + port, "", 200, ""},
		{"localhost:" + port, "", 200, ""},
		{"LOCALHOST:" + port, "", 200, ""},
		{"127.9.9.9:" + port, "", 200, ""},
		{"[::1]:" + port, "", 200, ""},
		{"forwarded.example:8400", "", 200, ""},
		{"localhost:" + port, "http://localhost:" + port, 200, ""},
		{"localhost:" + port, "http://evil.example", 403, "forbidden"},
		{"localhost:" + port, "null", 403, "forbidden"},
		{"localhost:" + port, "http://localhost:1", 403, "forbidden"},
		{"evil.example:" + port, "", 403, "forbidden_host"},
		{"evil.example:" + port, "http://evil.example:" + port, 403, "forbidden_host"},
		{"evil.example", "", 403, "forbidden_host"},
		{"localhost.evil.example:" + port, "", 403, "forbidden_host"},
		{"127.0.0.1.evil.example:" + port, "", 403, "forbidden_host"},
		{"forwarded.example", "", 403, "forbidden_host"},
		{"localhost", "", 403, "forbidden_host"},
		{"localhost:1", "", 403, "forbidden_host"},
		{"10.0.0.1:" + port, "", 403, "forbidden_host"},
	} {
		for _, method := range []string{"GET", "POST"} {
			path, want := "/gendac.admin.v1.Control/Switchover", c.status
			if method == "GET" {
				path = "/gendac.admin.v1.Member/Status?encoding=json&message={}"
				if c.code != "forbidden_host" {
					want = 200 // a browser does not show the answer to another site
				}
			}
			r, err := http.NewRequestWithContext(t.Context(), method, "http://"+s.Addr()+path, strings.NewReader(map[string]string{"POST": `{"unit":"pair"}`}[method]))
			if err != nil {
				t.Fatal(err)
			}
			r.Host = c.host
			if method == "POST" {
				r.Header.Set("Content-Type", "application/json")
			}
			if c.origin != "" {
				r.Header.Set("Origin", c.origin)
			}
			transport := &http.Transport{DisableKeepAlives: true}
			resp, err := transport.RoundTrip(r)
			if err != nil {
				t.Fatal(err)
			}
			body, _ := io.ReadAll(resp.Body)
			_ = resp.Body.Close()
			if resp.StatusCode != want || want == 403 && !strings.Contains(dense(string(body)), `"code":"`+c.code+`"`) {
				t.Errorf("%s with Host %q, Origin %q: %d %s, want %d %s", method, c.host, c.origin, resp.StatusCode, body, want, c.code)
			}
		}
	}
	if len(f.ordered) != 7 {
		t.Errorf("%d orders reached the member, want 7", len(f.ordered))
	}
}

func TestTheSocketIsItsOwnersAndTheClientUsesIt(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a1.sock")
	want := admin.Status{Cluster: "demo", Member: "a1"}
	s := open(t, admin.UnixPrefix+path, &fake{status: want})
	if s.Addr() != admin.UnixPrefix+path {
		t.Errorf("the server's address is %q", s.Addr())
	}
	if info, err := os.Stat(path); err != nil || info.Mode() != fs.ModeSocket|0o600 {
		t.Errorf("the socket is %v, %v", info.Mode(), err)
	}
	c := admin.Client{Addr: s.Addr()}
	if got, err := c.Status(t.Context()); err != nil || got.Member != "a1" {
		t.Errorf("through the socket: %+v, %v", got, err)
	}
	if err := c.Switchover(t.Context(), "pair"); err != nil {
		t.Error(err)
	}
	if _, err := (admin.Client{Addr: admin.UnixPrefix + path + "x"}).Status(t.Context()); !errors.Is(err, admin.ErrUnreachable) {
		t.Errorf("where no socket is: %v", err)
	}
	open(t, admin.UnixPrefix+path+".group", &fake{}, SocketGroup(fmt.Sprint(os.Getgid())))
	if info, err := os.Stat(path + ".group"); err != nil || info.Mode() != fs.ModeSocket|0o660 {
		t.Errorf("the socket of a group is %v, %v", info.Mode(), err)
	}
}

func TestASocketLeftBehindIsTakenOverAndNoOther(t *testing.T) {
	dir := t.TempDir()
	left := filepath.Join(dir, "left")
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: left, Net: "unix"})
	if err != nil {
		t.Fatal(err)
	}
	l.SetUnlinkOnClose(false) // as after kill -9
	_ = l.Close()
	s := open(t, admin.UnixPrefix+left, &fake{})
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, []byte("kept"), 0o600); err != nil {
		t.Fatal(err)
	}
	for addr, text := range map[string]string{
		s.Addr():                "address already in use",
		admin.UnixPrefix + file: "address already in use",
		admin.UnixPrefix:        "the path of the socket is missing",
		"unix:/no/such/dir":     "no such file or directory",
		admin.UnixPrefix + strings.Repeat("x", maxPath+1): "at most 103 bytes",
	} {
		if s, err := NewServer(addr, &fake{}); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%s: %v, want %s", addr, err, text)
			if s != nil {
				_ = s.Close(t.Context())
			}
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != "kept" {
		t.Errorf("the file became %q, %v", got, err)
	}
	if _, err := NewServer("127.0.0.1:0", &fake{}, SocketAccess("0", admin.Viewer)); err == nil {
		t.Error("access by group was taken for a loopback address")
	}
	if _, err := NewServer(admin.UnixPrefix+left+"1", &fake{}, SocketAccess("0", 0)); err == nil {
		t.Error("no access was taken for one")
	}
	if _, err := NewServer("127.0.0.1:0", &fake{}, SocketGroup("0")); err == nil {
		t.Error("a group for a TCP address was accepted")
	}
	if _, err := NewServer(admin.UnixPrefix+left+"2", &fake{}, SocketGroup("no such group")); err == nil {
		t.Error("a group that does not exist was accepted")
	}
}

func TestWhoMayUseASocket(t *testing.T) {
	own, grouped := peerRule{on: true, uid: 7, gid: -1}, peerRule{on: true, uid: 7, gid: 50}
	further := peerRule{on: true, uid: 7, gid: 50, further: map[int]admin.Access{51: admin.Viewer, 52: admin.Operator}}
	for _, c := range []struct {
		rule peerRule
		who  credentials
		may  admin.Access
	}{
		{own, credentials{uid: 7, groups: []int{7}}, admin.Admin},
		{own, credentials{uid: 0, groups: []int{0}}, admin.Admin},
		{own, credentials{uid: 8, groups: []int{7}}, 0},
		{own, credentials{uid: 8, groups: []int{50}}, 0},
		{own, credentials{uid: 8, groups: []int{-1}}, 0},
		{grouped, credentials{uid: 8, groups: []int{8, 50}}, admin.Admin},
		{grouped, credentials{uid: 8, groups: []int{8, 51}}, 0},
		{further, credentials{uid: 7, groups: []int{51}}, admin.Admin},
		{further, credentials{uid: 8, groups: []int{50, 51}}, admin.Admin},
		{further, credentials{uid: 8, groups: []int{51}}, admin.Viewer},
		{further, credentials{uid: 8, groups: []int{52, 51, 8}}, admin.Operator},
		{further, credentials{uid: 8, groups: []int{8}}, 0},
	} {
		if may, err := c.rule.judge(c.who); may != c.may || (err == nil) != (may > 0) || err != nil && !errors.Is(err, admin.ErrPeer) {
			t.Errorf("%+v by %+v: %v, %v", c.rule, c.who, may, err)
		}
	}
}

// TestTheKernelSaysWhoConnects: even where the file lets everybody connect, another user's request is refused.
func TestTheKernelSaysWhoConnects(t *testing.T) {
	if runtime.GOOS != "linux" || os.Getuid() != 0 {
		t.Skip("needs root on Linux, to connect as another user")
	}
	dir, err := os.MkdirTemp("", "gendac-admin-")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, "s")
	f := &fake{}
	s := open(t, admin.UnixPrefix+path, f)
	if err := errors.Join(os.Chmod(dir, 0o755), os.Chmod(path, 0o777)); err != nil {
		t.Fatal(err)
	}
	answers := make(chan string)
	go func() { // on a thread of its own, which ends with it
		runtime.LockOSThread()
		const nobody, keep = 65534, ^uintptr(0)
		if _, _, errno := syscall.RawSyscall(syscall.SYS_SETRESUID, keep, nobody, keep); errno != 0 {
			answers <- errno.Error()
			return
		}
		conn, err := net.Dial("unix", path)
		if err != nil {
			answers <- err.Error()
			return
		}
		defer conn.Close()
		fmt.Fprintf(conn, "GET /readyz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
		all, _ := io.ReadAll(conn)
		answers <- string(all)
	}()
	if got := <-answers; !strings.Contains(got, "403 Forbidden") || !strings.Contains(got, "user 65534") {
		t.Errorf("another user is answered %q", got)
	}
	if err := (admin.Client{Addr: s.Addr()}).Switchover(t.Context(), "pair"); err != nil || len(f.ordered) != 1 {
		t.Errorf("the owner: %v, %d orders", err, len(f.ordered))
	}
}

// TestIdleConnectionsMakeRoom: whoever connects and says nothing, or half a request, keeps nobody else out; a connection with a
// request under way stays.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	f := &slow{begun: make(chan struct{}), end: make(chan struct{})}
	s := open(t, "127.0.0.1:0", f)
	s.doors[0].mu.Lock()
	s.doors[0].most = 4
	s.doors[0].mu.Unlock()
	order := func() chan error {
		done := make(chan error, 1)
		go func() { done <- admin.Client{Addr: s.Addr()}.Switchover(t.Context(), "pair") }()
		return done
	}
	first := order()
	<-f.begun
	for i := range 20 {
		conn, err := net.Dial("tcp", s.Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if i%2 == 0 {
			fmt.Fprintf(conn, "GET /readyz HT")
		}
	}
	if _, err := (admin.Client{Addr: s.Addr()}).Status(t.Context()); err != nil {
		t.Errorf("among idle connections: %v", err)
	}
	for s.underWay() > 1 { // the connection of the answer counts until the server has closed it
		runtime.Gosched()
	}
	busy := []chan error{first}
	for range 3 {
		busy = append(busy, order())
		<-f.begun
	}
	if n := s.places(); n != 4 {
		t.Errorf("%d connections are open, want 4", n)
	}
	conn, err := net.Dial("tcp", s.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil || resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("one too many is answered %v, %v", resp, err)
	} else {
		_ = resp.Body.Close()
	}
	close(f.end)
	for _, done := range busy {
		if err := <-done; err != nil {
			t.Errorf("a request under way was cut: %v", err)
		}
	}
}

func (s *Server) places() int {
	s.doors[0].mu.Lock()
	defer s.doors[0].mu.Unlock()
	return len(s.doors[0].guests)
}

func (s *Server) underWay() (n int) {
	s.doors[0].mu.Lock()
	defer s.doors[0].mu.Unlock()
	for _, g := range s.doors[0].guests {
		if g.busy {
			n++
		}
	}
	return n
}

// slow carries orders out when it is told to.
type slow struct {
	fake
	begun, end chan struct{}
}

func (s *slow) Switchover(context.Context, string) error {
	s.begun <- struct{}{}
	<-s.end
	return nil
}

// call sends one message to a procedure of the dictionary.
func call(h http.Handler, procedure, kind string, body io.Reader) *httptest.ResponseRecorder {
	r := httptest.NewRequest("POST", "/gendac.admin.v1.Dictionary/"+procedure, body)
	r.Header.Set("Content-Type", "application/"+kind)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// TestEntriesAreCountedBeforeTheyAreDecoded: an empty entry has two bytes in a request and a hundred in memory.
func TestEntriesAreCountedBeforeTheyAreDecoded(t *testing.T) {
	h := Handler(&keeper{Member: gdicttest.Start(t)}, "example.com")
	for n, want := range map[int]string{maxEntries: "different keys", maxEntries + 1: "more than 1024 entries", 2 << 20: "more than 1024 entries"} {
		inBinary, inJSON := strings.Repeat("\x0a\x00", n), `{"entries":[{}`+strings.Repeat(",{}", n-1)+"]}"
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		binary := call(h, "StoreMany", "proto", strings.NewReader(inBinary))
		text := call(h, "StoreMany", "json", strings.NewReader(inJSON))
		runtime.ReadMemStats(&after)
		for kind, w := range map[string]*httptest.ResponseRecorder{"binary": binary, "JSON": text} {
			if w.Code == http.StatusOK || !strings.Contains(w.Body.String(), want) {
				t.Errorf("%d entries in %s: %d %s, want %s", n, kind, w.Code, w.Body, want)
			}
		}
		if used := after.TotalAlloc - before.TotalAlloc; used > 10*maxMessage {
			t.Errorf("%d entries cost %d bytes of memory", n, used)
		}
	}
}

// TestBodiesOfAllRequestsShareABudget: what slow requests have sent is bounded together, and given back at their end.
func TestBodiesOfAllRequestsShareABudget(t *testing.T) {
	h := Handler(&keeper{Member: gdicttest.Start(t)}, "example.com")
	value := &adminv1.StoreRequest{Key: []byte("k")}
	value.Value = make([]byte, maxMessage-len("k")-7) // and the numbers and lengths of both fields
	large, err := proto.Marshal(value)
	if err != nil || len(large) != maxMessage {
		t.Fatalf("%d bytes, %v", len(large), err)
	}
	done := make(chan string)
	var ends []*io.PipeWriter
	for range maxBodies / maxMessage {
		out, in := io.Pipe()
		ends = append(ends, in)
		go func() { done <- call(h, "Store", "proto", out).Body.String() }()
		// A pipe takes the second piece, of no bytes, when the next read begins: once the first has been counted.
		for _, piece := range [][]byte{large, nil} {
			if _, err := in.Write(piece); err != nil {
				t.Fatal(err)
			}
		}
	}
	if w := call(h, "Store", "json", strings.NewReader(`{"key":"aw=="}`)); w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), `"overloaded"`) {
		t.Errorf("beyond the budget: %d %s", w.Code, w.Body)
	}
	for _, in := range ends {
		_ = in.Close()
		if answer := <-done; !strings.Contains(answer, `"too_big"`) {
			t.Errorf("a value of %d bytes: %s", len(value.Value), answer)
		}
	}
	if w := call(h, "Store", "json", strings.NewReader(`{"key":"aw=="}`)); w.Code != http.StatusOK {
		t.Errorf("afterwards: %d %s", w.Code, w.Body)
	}
}

// TestARequestWithinTheBudgetIsNotRefusedForAnother: the bytes that did not fit count for nobody.
func TestARequestWithinTheBudgetIsNotRefusedForAnother(t *testing.T) {
	var all bodies
	first := &meter{ReadCloser: io.NopCloser(bytes.NewReader(make([]byte, maxBodies))), all: &all}
	if n, err := io.ReadFull(first, make([]byte, maxBodies)); err != nil {
		t.Fatalf("within the budget: %d bytes, %v", n, err)
	}
	second := &meter{ReadCloser: io.NopCloser(strings.NewReader("x")), all: &all}
	if _, err := second.Read(make([]byte, 1)); !errors.Is(err, admin.ErrOverloaded) {
		t.Errorf("beyond the budget: %v", err)
	}
	if _, err := first.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("at the end of what was within it: %v", err)
	}
}
