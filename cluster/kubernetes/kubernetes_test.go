package kubernetes

import (
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

func TestLabelsCatchUpWhenTheAPIServerReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var held, away atomic.Bool
		var written atomic.Value
		till := model.Unit{Group: "till"}
		source := roles.NewSource(func(u model.Unit) roles.State {
			return roles.State{Unit: u, Held: held.Load(), Role: app.Active}
		}, func() []model.Unit { return nil })
		go follow(source.Watch(), map[string]model.Unit{"role": till}, func(l labels) error {
			if away.Load() {
				return errors.New("away")
			}
			written.Store(fmt.Sprint(l))
			return nil
		}, slog.New(slog.DiscardHandler))
		expect := func(when string, within time.Duration, want string) {
			t.Helper()
			time.Sleep(within)
			synctest.Wait()
			if got := written.Swap(""); got != want {
				t.Errorf("%s: wrote %q, want %q", when, got, want)
			}
		}
		expect("at the start", 0, "map[role:<nil>]")
		held.Store(true)
		source.Touch(model.Unit{Group: "other"})
		expect("for another unit", 0, "")
		away.Store(true)
		source.Touch(till)
		expect("without a server", 0, "")
		away.Store(false)
		expect("with the server back", firstRetry, "map[role:active]")
		expect("without a change", rewriteEvery, "map[role:active]")
		source.Close()
		expect("at the end", 0, "map[role:<nil>]")
	})
}

func TestARefusedPatchSaysWhyAndANewTokenIsUsed(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer new" {
			http.Error(w, `{"message": "cannot patch pods"}`, http.StatusForbidden)
		}
	}))
	defer server.Close()
	pod := &Pod{url: server.URL, account: t.TempDir()}
	write := func(name string, data []byte) {
		if err := os.WriteFile(filepath.Join(pod.account, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("ca.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	write("token", []byte("old"))
	if err := pod.patch(nil); err == nil || pod.Err() != err || !strings.Contains(err.Error(), "403 Forbidden: cannot patch pods") {
		t.Errorf("with the old token: %v", err)
	}
	write("token", []byte("new\n"))
	if err := pod.patch(nil); err != nil || pod.Err() != nil {
		t.Errorf("with the new token: %v", err)
	}
}

func TestOnlyTheDrainOfAnEarlierHookIsWithdrawn(t *testing.T) {
	for _, c := range []struct {
		wish model.Wish
		want bool
	}{
		{PreStop("a1", 6), true},
		{PreStop("a1", 7), false},
		{PreStop("a1", 8), false},
		{PreStop("b1", 6), false},
		{model.Wish{What: model.Drain, Member: "a1", Why: "6"}, false},
	} {
		c.wish.State = model.Done
		if got := outlived(c.wish, genleader.Member{Name: "a1", Incarnation: 7}); got != c.want {
			t.Errorf("%s, %s: got %v", c.wish.Subject(), c.wish.Why, got)
		}
	}
}
