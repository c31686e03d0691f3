//go:build process

package page_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// A diary keeps and answers what it is told, and sends it to a key that refuses it.
type diary struct {
	genserver.Defaults
	text string
}

func (d *diary) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&d.text) }

func (d *diary) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	self := entity.From(ctx)
	d.text = req.(*wrapperspb.StringValue).GetValue()
	self.Send(entity.Address{Group: self.Address().Group, Key: "bob"}, req)
	return genserver.Reply(req)
}

func (d *diary) HandleCast(*genserver.Context, any) genserver.Return {
	return genserver.ReplyError(errors.New("no room"))
}

func TestViewersSeeStateAndBodiesOnlyOfAViewableGroup(t *testing.T) {
	t.Parallel()
	const diaries = `{cluster: shop, members: {solo: {addr: %q}}, applications: {diary: {}},
groups: [{name: closed, run: [diary]}, {name: open, run: [diary], viewable: true}]}`
	dir, port := rig.Must(os.MkdirTemp("", "page")), rig.Addr(t)
	owner := admin.Client{Addr: "unix:" + dir + "/s"}
	n := rig.Must(node.Start(node.Config{
		Name: "solo", Spec: rig.Must(spec.Parse(fmt.Appendf(nil, diaries, rig.Addr(t)))), InMemory: true, Admin: owner.Addr, AdminAlso: []string{port}, AdminTokens: true,
		Apps: app.Registry{"diary": entity.OfProps("", genserver.Props(func() genserver.Server { return &diary{} }), entity.Config{Attempts: 2}).App()},
	}))
	t.Cleanup(func() { _, _ = n.Stop(context.Background(), node.Force()), os.RemoveAll(dir) })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	const key = "a&b <\xff>"
	for _, group := range []string{"closed", "open"} {
		rig.Must(entity.CallOnce[any](ctx, entity.In(group, n.Active), key, "id", wrapperspb.String("secret-of-"+group)))
	}
	viewer := admin.Client{Addr: port, Token: rig.Must(owner.CreateToken(ctx, "eve", admin.Viewer, time.Hour))}
	for _, c := range []struct {
		who   admin.Client
		group string
		sees  bool
	}{{owner, "closed", true}, {viewer, "open", true}, {viewer, "closed", false}} {
		b, secret := visit(t, c.who), "secret-of-"+c.group
		link := "entity?group=" + c.group + "&key=a%26b%20%3c%ff%3e"
		b.awaits("entities?group="+c.group, ">parked</span>")
		ways := map[string]string{
			"its messages": b.asks("entities?prefix=b&group="+c.group, "", 200, "no room"),
			"the receiver": b.asks("entity?key=bob&group="+c.group, "", 200, "2 failed attempts"),
			"its state":    b.asks(link, "", 200, `a&amp;b &lt;\xff&gt;`),
		}
		b.asks("entities?prefix=a&group="+c.group, "", 200, link)
		for _, record := range []string{"state", "request", "inbox"} {
			rig.Must(c.who.Dict().List(ctx, gdict.Range{Prefix: "entity/" + c.group + "/" + record + "/"}, gdict.Local, false, func(e gdict.Entry) error {
				ways["a list of "+record] += string(e.Value)
				ways["a read of "+record] += string(rig.Must(c.who.Dict().Get(ctx, e.Key, gdict.Local)).Value)
				return nil
			}))
		}
		_ = c.who.Dict().Watch(ctx, "entity/"+c.group+"/", nil, false, func(e gdict.Event) error {
			ways["a watch"] += string(e.Value)
			if e.Synced {
				return errors.New("enough")
			}
			return nil
		})
		for way, text := range ways {
			if strings.Contains(text, secret) != c.sees {
				t.Errorf("%s of %s, which this visitor may see: %t:\n%s", way, c.group, c.sees, text)
			}
		}
		if len(ways) != 10 {
			t.Errorf("%d ways were tried", len(ways))
		}
	}
	visit(t, viewer).asks("entities?group=nobody", "", 200, "unknown group")
}
