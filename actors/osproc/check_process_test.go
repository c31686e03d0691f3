//go:build process && linux

package osproc_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
)

// ask starts a process with a check, and returns what one check says within so long.
func ask(t *testing.T, check osproc.Check, within time.Duration) string {
	t.Helper()
	cfg := config("exec sleep 1000")
	cfg.Dir, cfg.Check = t.TempDir(), &check
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 7})
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	return fmt.Sprint(b.app.(app.Checked).Health(ctx))
}

func TestACheckByCommandRunsAsTheProcessDoes(t *testing.T) {
	script := `test "$COLOUR,$GENDAC_EPOCH" = blue,7`
	if got := ask(t, osproc.Check{Command: []string{"sh", "-c", script}}, time.Minute); got != "<nil>" {
		t.Error(got)
	}
	got := ask(t, osproc.Check{Command: []string{"sh", "-c", "echo the queue; echo is full >&2; exit 3"}}, time.Minute)
	if got != "osproc: sh ended: exit status 3: the queue is full" {
		t.Error(got)
	}
	got = ask(t, osproc.Check{Command: []string{"/there/is/no/such/program"}}, time.Minute)
	if !strings.Contains(got, "no such file") {
		t.Error(got)
	}
}

func TestACheckByCommandThatHangsIsEndedWithAllItStarted(t *testing.T) {
	file := filepath.Join(t.TempDir(), "pids")
	script := `trap "" TERM; sleep 1000 & echo $$ $! > ` + file + `; wait`
	got := ask(t, osproc.Check{Command: []string{"sh", "-c", script}}, 10*time.Second) // guard and shell must start in that time, on a busy machine too
	if got != "osproc: sh has not ended: context deadline exceeded" {
		t.Error(got)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	gone(t, pids(t, string(text)), 5*time.Second)
}

func TestAPortAndAPageAreChecked(t *testing.T) {
	status := http.StatusOK
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
	defer server.Close()
	addr := server.Listener.Addr().String()
	for _, check := range []osproc.Check{{Connect: addr}, {Get: server.URL}} {
		if got := ask(t, check, time.Minute); got != "<nil>" {
			t.Errorf("%+v: %s", check, got)
		}
	}
	status = http.StatusServiceUnavailable
	if got := ask(t, osproc.Check{Get: server.URL}, time.Minute); got != "osproc: "+server.URL+" answers 503 Service Unavailable" {
		t.Error(got)
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0") // takes connections and answers nothing
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	if got := ask(t, osproc.Check{Get: "http://" + silent.Addr().String()}, 100*time.Millisecond); !strings.Contains(got, "deadline exceeded") {
		t.Error(got)
	}
	server.Close()
	if got := ask(t, osproc.Check{Connect: addr}, time.Minute); !strings.Contains(got, "refused") {
		t.Error(got)
	}
}
