//go:build process

package browser

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/porttest"
	"github.com/gendac/gendac/cluster/spec"
)

const many = `
cluster: many
timing: {election: 2s, lease: 20s, start_after: 25s}
members: {solo: {addr: %q}}
applications: {account: {}}
groups: [{name: accounts, copies: 9000, run: [account]}, {name: cards, copies: 1000, run: [account]}]
`

type account struct{ app.Defaults }

func (account) Start(*app.Context, app.Start) error { return nil }
func (account) Stop(*app.Context) ([]byte, error)   { return nil, nil }

func TestTenThousandUnitsArePaged(t *testing.T) {
	b := newBrowser(t)
	addr, err := porttest.Addr()
	must(t, err)
	s, err := spec.Parse(fmt.Appendf(nil, many, addr))
	must(t, err)
	n, err := node.Start(node.Config{
		Name: "solo", Spec: s, Apps: app.Registry{"account": func() app.App { return account{} }}, InMemory: true, Admin: "127.0.0.1:0",
	})
	must(t, err)
	defer func() { must(t, n.Stop(context.Background(), node.Force())) }()
	b.enter("http://" + n.Admin() + "/ui/")
	b.sees("#summary", "10000 of 10000 units running")
	b.sees("#groups", "cards1000 1000")

	b.open("overview?after=accounts/8000")
	var took []float64
	for page := 1; page <= 7; page++ {
		b.sees("#connection", "live")
		b.do(chromedp.Click("[rel=next]"))
		b.sees("#units th[scope=row]", fmt.Sprint("accounts/", 8001+50*page))
		took = append(took, eval[float64](b, `performance.getEntriesByType("navigation")[0].domInteractive`))
	}
	slices.Sort(took)
	t.Logf("from the click until the page was there: %.0f ms", took)
	if best := took[0]; best > 300 { // other programs on the machine can only add time
		t.Errorf("a page takes %.0f ms, want at most 300", best)
	}

	b.do(chromedp.SendKeys("[name=prefix]", "cards/99\r"))
	b.sees("#units th[scope=row]", "cards/99")
	b.examine("many")
	b.open("overview?group=cars")
	b.sees("#units", "unknown group")
	b.open("actors")
	b.sees("main", "leads in term") // the leader comes after the 10,000 children of the agent
}
