//go:build process

package browser

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const many = `
cluster: many
timing: {election: 2s, lease: 20s, start_after: 25s}
members: {solo: {addr: %q}}
applications: {account: {stop_timeout: 1m}}
groups: [{name: accounts, copies: 9000, run: [account]}, {name: cards, copies: 1000, run: [account]}]
`

type account struct{ app.Defaults }

func (account) Start(*app.Context, app.Start) error { return nil }

// onManyUnits returns a browser that shows a member with 10,000 running units.
func onManyUnits(t testing.TB) *browser {
	b := newBrowser(t)
	s, err := spec.Parse(fmt.Appendf(nil, many, rig.Addr(t)))
	rig.Check(t, err)
	n, err := node.Start(node.Config{
		Name: "solo", Spec: s, Apps: app.Registry{"account": func() app.App { return account{} }}, InMemory: true, Admin: "127.0.0.1:0",
	})
	rig.Check(t, err)
	t.Cleanup(func() { rig.Check(t, n.Stop(context.Background(), node.Force())) })
	b.enter("http://" + n.Admin() + "/ui/")
	b.sees("#summary", "10000 of 10000 units running")
	b.sees("#groups", "cards1000 1000")
	return b
}

func (b *browser) turnPage() {
	b.open("overview?after=accounts/8000")
	b.sees("#connection", "live")
	b.do(chromedp.Click("[rel=next]"))
	b.sees("#units th[scope=row]", "accounts/8051")
}

// BenchmarkNextPage reports the time from a click until the next page of units is there.
func BenchmarkNextPage(b *testing.B) {
	page, ms := onManyUnits(b), 0.0
	for b.Loop() {
		page.turnPage()
		ms += eval[float64](page, `performance.getEntriesByType("navigation")[0].domInteractive`)
	}
	b.ReportMetric(ms/float64(b.N), "ms/page")
}

//check:release it takes half a minute in a browser
func TestTenThousandUnitsArePaged(t *testing.T) {
	b := onManyUnits(t)
	b.turnPage()
	b.do(chromedp.SendKeys("[name=prefix]", "cards/99\r"))
	b.sees("#units th[scope=row]", "cards/99")
	b.examine("many")
	b.open("overview?group=cars")
	b.sees("#units", "unknown group")
	b.open("member?name=solo")
	b.sees("main", "Lease marginat least ") // this member has never lost its lease
	b.open("actors")
	b.sees("main", "leads in term") // the leader comes after the 10,000 children of the agent
}
