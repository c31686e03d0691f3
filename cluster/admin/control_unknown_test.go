package admin

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

type (
	newerBackend  struct{ Backend }
	newerControls struct{ Controls }
)

func (newerBackend) Controls() Controls { return newerControls{} }

func (newerControls) Wishes(context.Context) ([]model.Wish, error) {
	return []model.Wish{{ID: 1, What: 200, By: "ann", Reason: "waits"}, {ID: 2, What: model.Rebalance}}, nil
}

func TestAnUnknownKindDoesNotFailAListing(t *testing.T) {
	server := httptest.NewServer(Handler(newerBackend{}))
	defer server.Close()
	c := Client{Addr: strings.TrimPrefix(server.URL, "http://")}
	check := func(got []model.Wish, err error) {
		t.Helper()
		want := model.Wish{ID: 1, By: "ann", Reason: `its kind "model.Asked(200)" needs a newer client; waits`}
		if err != nil || len(got) != 2 || got[0] != want || got[1].What != model.Rebalance {
			t.Errorf("%+v, %v", got, err)
		}
	}
	check(c.Controls().Wishes(t.Context()))

	strict, err := adminv1.NewControlClient(c.rpc()).Wishes(t.Context(), &adminv1.WishesRequest{}) // as 0969cec asks and reads
	if err != nil {
		t.Fatal(err)
	}
	check(readAll(c, strict.GetWishes(), wishIn))
}
