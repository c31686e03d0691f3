package gendactest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

func TestEveryMemberSaysThatALostActiveIsNone(t *testing.T) {
	s := parse(t, `
cluster: shop
members: {m1: {}, m2: {}, m3: {}}
applications: {db: {}}
groups: [{name: db, on: [m1], run: [db]}]
`)
	asked := map[string]bool{}
	Run(t, s, app.Registry{"db": func() app.App { return idler{} }}, Replay("seed 1\n1s isolate m1 for 12s"),
		Invariant("why knows of the loss", func(c *Cluster) error {
			if c.Now() < 8*time.Second || c.Now() > 12*time.Second {
				return nil
			}
			for _, m := range c.Members() {
				if m.Name() == "m1" {
					continue
				}
				asked[m.Name()] = true
				why, err := m.core.Control().Why(context.Background(), model.Unit{Group: "db"})
				if err != nil || why.Active != "" || !strings.HasPrefix(why.Why, "it was active on m1") {
					t.Errorf("%s says %+v, %v", m.Name(), why, err)
				}
			}
			return nil
		}))
	if len(asked) != 2 {
		t.Errorf("asked %v, want the leader and a follower", asked)
	}
}
