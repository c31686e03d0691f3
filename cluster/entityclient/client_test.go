package entityclient_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/entityclient"
)

// scripted returns a client of two members that give the answers of a script in turn, and a function that says who was asked.
func scripted(t *testing.T, script ...string) (entityclient.Group, func() string) {
	var (
		mu      sync.Mutex
		asked   string
		members []string
	)
	for _, name := range []string{"a", "b"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), ":0") {
				t.Errorf("an older member may refuse the unset field of %s", body)
			}
			mu.Lock()
			defer mu.Unlock()
			answer := script[min(len(asked), len(script)-1)]
			asked += name
			switch answer {
			case "7", `"7"`:
				fmt.Fprint(w, answer)
			case "cut":
				panic(http.ErrAbortHandler)
			case "proxy":
				http.Error(w, "bad gateway", http.StatusBadGateway)
			default:
				http.Error(w, `{"code":"`+answer+`"}`, http.StatusTeapot)
			}
		}))
		t.Cleanup(server.Close)
		members = append(members, server.Listener.Addr().String())
	}
	client, err := entityclient.New(entityclient.Config{Members: members})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client.In("wallets"), func() string {
		mu.Lock()
		defer mu.Unlock()
		return asked
	}
}

func TestACallIsRepeatedOnlyWhereThatIsSafe(t *testing.T) {
	for _, c := range []struct {
		id, script, asked string
		err               error
	}{
		{"", "not_done 7", "ab", nil},
		{"", "overloaded not_done", "ab", admin.ErrNotDone},
		{"", "uncertain 7", "a", admin.ErrUncertain},
		{"", "cut 7", "a", admin.ErrUncertain},
		{"", "proxy 7", "a", admin.ErrUncertain},
		{"1", "cut not_done uncertain 7", "abab", nil},
		{"1", "cut proxy 7", "ab", entity.ErrOutlived},
		{"1", `uncertain","reason":"gendac/entity/outlived 7`, "a", entity.ErrOutlived},
		{"1", "uncertain rejected", "ab", entity.ErrRejected},
		{"1", "uncertain not_exposed", "ab", admin.ErrUncertain},
		{"1", "try_again 7", "a", entity.ErrTryAgain},
		{"1", "uncertain try_again 7", "abb", nil},
		{"1", "forbidden_token 7", "a", admin.ErrToken},
	} {
		wallets, asked := scripted(t, strings.Fields(c.script)...)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		var (
			got int64
			err error
		)
		if c.id == "" {
			got, err = entityclient.Ask(ctx, wallets, "ann", Deposit{})
		} else {
			got, err = entityclient.AskOnce(ctx, wallets, "ann", c.id, Deposit{})
		}
		cancel()
		if !errors.Is(err, c.err) || (err == nil && got != 7) || asked() != c.asked {
			t.Errorf("id %q, %s: %d, %v after asking %s", c.id, c.script, got, err, asked())
		}
	}
}

func TestProtobufTravelsAsItsJSON(t *testing.T) {
	wallets, _ := scripted(t, `"7"`)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	got, err := entityclient.Call[*wrapperspb.Int64Value](ctx, wallets, "ann", wrapperspb.Int64(1))
	if err != nil || got.GetValue() != 7 {
		t.Errorf("%v, %v", got, err)
	}
}

func TestAStringThatIsNotUTF8IsNotSent(t *testing.T) {
	wallets, asked := scripted(t, "7")
	if _, err := entityclient.Call[int](t.Context(), wallets, "ann", "J\xf6rg"); !errors.Is(err, admin.ErrBadRequest) || asked() != "" {
		t.Error(err)
	}
}
