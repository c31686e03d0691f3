package adminserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// leastAccess is who may make each call. A new call has to be added here.
var leastAccess = map[string]admin.Access{
	"Audit/Calls": admin.Viewer, "Control/Await": admin.Viewer, "Control/Events": admin.Viewer, "Control/History": admin.Viewer, "Control/Why": admin.Viewer, "Control/Wishes": admin.Viewer,
	"Dictionary/Export": admin.Viewer, "Dictionary/Get": admin.Viewer, "Dictionary/List": admin.Viewer, "Dictionary/Watch": admin.Viewer,
	"Journal/Read": admin.Viewer, "Member/Examine": admin.Viewer, "Member/Overview": admin.Viewer, "Member/Ready": admin.Viewer, "Member/Status": admin.Viewer, "Member/Units": admin.Viewer,
	"Planning/Foresee": admin.Viewer, "Planning/OkToStop": admin.Viewer, "Raft/Group": admin.Viewer, "Raft/Groups": admin.Viewer,
	"Specification/AwaitVersion": admin.Viewer, "Specification/Show": admin.Viewer, "Specification/Versions": admin.Viewer,
	"Tokens/List": admin.Viewer, "Activity/Groups": admin.Viewer,

	"Journal/Log": admin.Operator, "Actors/Tree": admin.Operator,
	"Records/Treat": admin.Operator, "Records/Delete": admin.Operator,
	"Entities/Show": admin.Viewer, "Records/Keys": admin.Viewer, "Records/Messages": admin.Viewer, "Records/Remains": admin.Viewer, "Records/Purge": admin.Admin,

	"Control/Ask": admin.Operator, "Control/Switchover": admin.Operator, "Control/Withdraw": admin.Operator, "Member/Stop": admin.Operator, "Raft/Transfer": admin.Operator,
	"Dictionary/Erase": admin.Operator, "Dictionary/ErasePrefix": admin.Operator, "Dictionary/Store": admin.Operator, "Dictionary/StoreMany": admin.Operator, "Dictionary/Write": admin.Operator,

	"Migrations/Latest": admin.Viewer, "Migrations/Start": admin.Admin, "Migrations/Abort": admin.Admin,

	"Releases/Approve": admin.Admin, "Founder/Bootstrap": admin.Admin, "RaftList/Retire": admin.Admin, "Backups/Create": admin.Admin, "Drill/Fail": admin.Admin, "Specification/Apply": admin.Admin, "Tokens/Create": admin.Admin, "Tokens/Revoke": admin.Admin,
	"RaftRepair/SetVersion": admin.Admin, "RaftRepair/Adopt": admin.Admin,
}

// TestWhoMayMakeWhichCall tries every call with every access, by each way in. The request is broken, so that what may be done is refused for that.
func TestWhoMayMakeWhichCall(t *testing.T) {
	if have, want := slices.Sorted(maps.Keys(orders())), slices.Sorted(maps.Keys(leastAccess)); !slices.Equal(have, want) {
		t.Fatalf("the API has the calls\n%q\nand the test\n%q", have, want)
	}
	v := &vault{tokens: map[string]model.Token{}}
	h := Handler(v)
	far := secured(t, v)
	for access := admin.Viewer; access <= admin.Admin; access++ {
		token, secret := newToken(access.String(), access, "ann", time.Now().Add(time.Hour))
		v.tokens[token.Name] = token
		byCertificate, byToken := far.client(t, access.String()), far.client(t, "")
		for way, send := range map[string]func(r *http.Request) (int, string){
			"a socket": func(r *http.Request) (int, string) {
				r.Host = "localhost:80"
				w := httptest.NewRecorder()
				h.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), guestKey{}, &guest{door: &door{}, access: access})))
				return w.Code, w.Body.String()
			},
			"a certificate": func(r *http.Request) (int, string) { return fetch(t, byCertificate, r) },
			"a token": func(r *http.Request) (int, string) {
				r.Header.Set("Authorization", "Bearer "+secret)
				return fetch(t, byToken, r)
			},
		} {
			for call, least := range leastAccess {
				r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, far.url+rpcPath+call, strings.NewReader(`{"no such field": 1}`))
				if err != nil {
					t.Fatal(err)
				}
				r.Header.Set("Content-Type", "application/json")
				status, body := send(r)
				refused := strings.Contains(dense(body), `"code":"forbidden_access"`)
				if refused != (access < least) || refused != (status == http.StatusForbidden) {
					t.Errorf("%s with %v access by %s: %d %s", call, access, way, status, body)
				}
			}
		}
	}
	for _, who := range []string{"unknown", "certificate viewer", "token viewer"} {
		if !slices.ContainsFunc(v.calls, func(c model.Call) bool {
			return c.Caller.Who == who && c.Procedure == "Specification/Apply" && c.Result == "forbidden_access"
		}) {
			t.Errorf("the audit does not say that %s was refused", who)
		}
	}
}

// TestAViewerLooksAndGivesNoOrders: the kernel says in which groups another user is.
func TestAViewerLooksAndGivesNoOrders(t *testing.T) {
	if runtime.GOOS != "linux" || os.Getuid() != 0 {
		t.Skip("needs root on Linux, to connect as another user")
	}
	dir, err := os.MkdirTemp("", "gendac-admin-")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	f := &fake{status: admin.Status{Member: "a1"}}
	s := open(t, admin.UnixPrefix+filepath.Join(dir, "s"), f, SocketAccess(fmt.Sprint(os.Getgid()), admin.Viewer))
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	ask := func(call string) string {
		answer := make(chan string)
		go func() { // on a thread of its own, which ends with it
			runtime.LockOSThread()
			const nobody, keep = 65534, ^uintptr(0)
			if _, _, errno := syscall.RawSyscall(syscall.SYS_SETRESUID, keep, nobody, keep); errno != 0 {
				answer <- errno.Error()
				return
			}
			conn, err := net.Dial("unix", filepath.Join(dir, "s"))
			if err != nil {
				answer <- err.Error()
				return
			}
			defer conn.Close()
			body := `{}`
			fmt.Fprintf(conn, "POST %s%s HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", rpcPath, call, len(body), body)
			all, err := io.ReadAll(conn)
			answer <- fmt.Sprint(string(all), err)
		}()
		return <-answer
	}
	if got := ask("Member/Status"); !strings.Contains(got, "200 OK") {
		t.Errorf("a question: %s", got)
	}
	if got := ask("Control/Switchover"); !strings.Contains(got, "403 Forbidden") || !strings.Contains(got, "user 65534 has viewer access") {
		t.Errorf("an order: %s", got)
	}
	if err := (admin.Client{Addr: s.Addr()}).Switchover(t.Context(), "pair"); err != nil {
		t.Errorf("the owner: %v", err)
	}
}

// TestAccessIsReadAsItIsWritten, and zero is none.
func TestAccessIsReadAsItIsWritten(t *testing.T) {
	for r := admin.Access(0); r <= admin.Admin+1; r++ {
		read, err := admin.ParseAccess(r.String())
		if is := r >= admin.Viewer && r <= admin.Admin; is != (err == nil) || is && read != r {
			t.Errorf("%v is read as %v: %v", r, read, err)
		}
	}
	if admin.CodeOf(admin.ErrAccess) != "forbidden_access" || !errors.Is(&admin.Refusal{Code: "forbidden_access"}, admin.ErrAccess) {
		t.Error("the refusal has no code")
	}
}
