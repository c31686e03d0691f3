package adminserver

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

type (
	newerBackend  struct{ Backend }
	newerControls struct{ admin.Controls }
)

func (newerBackend) Controls() admin.Controls { return newerControls{} }

func (newerControls) Wishes(context.Context) ([]model.Wish, error) {
	return []model.Wish{{ID: 1, What: 200, By: "ann", Reason: "waits"}, {ID: 2, What: model.Rebalance}}, nil
}

func TestAnUnknownKindDoesNotFailAListing(t *testing.T) {
	server := httptest.NewServer(Handler(newerBackend{}))
	defer server.Close()
	c := admin.Client{Addr: strings.TrimPrefix(server.URL, "http://")}
	got, err := c.Controls().Wishes(t.Context())
	want := model.Wish{ID: 1, By: "ann", Reason: `its kind "model.Asked(200)" needs a newer client; waits`}
	if err != nil || len(got) != 2 || got[0] != want || got[1].What != model.Rebalance {
		t.Errorf("%+v, %v", got, err)
	}
}
