// Messages DIRECTORY send|receive starts a cluster of one admitted member. With send it leaves durable messages behind that their receiver
// refuses, and two reminders. With receive it prints what arrives.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const file = `
cluster: post
member_types: {worker: {open: true}}
applications: {box: {}}
groups: [{name: boxes, types: [worker], copies: 2, run: [box]}]
`

type (
	post struct {
		entity.Returns[int]
		To string
	}
	list   struct{ entity.Returns[string] }
	letter struct{ Text string }
)

func init() {
	entity.Register[post]("post")
	entity.Register[list]("list")
	entity.Register[letter]("letter")
}

type box struct {
	genserver.Defaults
	self  *entity.Entity
	state struct {
		Posts int
		Got   []string
	}
}

func (b *box) Init(ctx *genserver.Context) error {
	b.self = entity.From(ctx)
	return b.self.Keep(&b.state)
}

func (b *box) HandleCall(_ *genserver.Context, _ genserver.From, request any) genserver.Return {
	p, is := request.(post)
	if !is {
		return request.(list).Reply(strings.Join(b.state.Got, " "))
	}
	for _, text := range []string{"one", "two", "three"} {
		b.self.Send(entity.Address{Group: "boxes", Key: p.To}, letter{text})
	}
	b.self.Send(entity.Address{Group: "boxes", Key: "delayed"}, letter{"late"}, entity.After(time.Second))
	b.self.Send(entity.Address{Group: "boxes", Key: "repeated"}, letter{"daily"}, entity.Named("n"), entity.After(time.Second), entity.Every(100*365*24*time.Hour))
	b.state.Posts++
	return p.Reply(b.state.Posts)
}

func (b *box) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	if os.Args[2] == "send" {
		return genserver.Stop(errors.New("not yet"))
	}
	b.state.Got = append(b.state.Got, msg.(letter).Text)
	return genserver.NoReply()
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	config := entity.Config{Remember: 100 * 365 * 24 * time.Hour} // the recorded reply must outlast the test data
	n := must(node.Start(node.Config{
		Name: "a", Type: "worker", Bind: "127.0.23.12:7231", Bootstrap: os.Args[2] == "send", Spec: must(spec.Parse([]byte(file))), DataDir: os.Args[1],
		Apps: app.Registry{"box": entity.OfProps("boxes", genserver.Props(func() genserver.Server { return &box{} }), config).App()},
	}))
	boxes := entity.In("boxes", n.Active)
	fmt.Println("posts:", must(entity.AskOnce(ctx, boxes, "ann", "first", post{To: "bob"})))
	if os.Args[2] == "send" {
		return // as a crash would, so that the member stays admitted
	}
	for key, want := range map[string]int{"bob": 3, "delayed": 1, "repeated": 1} {
		var got string
		for ; len(strings.Fields(got)) < want; time.Sleep(10 * time.Millisecond) {
			got = must(entity.Ask(ctx, boxes, key, list{}))
		}
		fmt.Printf("%s: %s, and %d pending\n", key, got, len(must(boxes.Inspect(ctx, key)).Pending))
	}
	must(0, n.Stop(ctx, node.Force()))
}
