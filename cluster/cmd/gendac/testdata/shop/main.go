// Shop is the program of a user: a member with applications in Go, of which there are two versions. Whatever an application becomes is a
// line in a file that all members share.
package main

import (
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

var version = "1.0" // the linker sets it

type till struct {
	app.Defaults
	diary *os.File
}

func (t till) Start(ctx *app.Context, s app.Start) error { return t.write(ctx, s.Role.String()) }

func (t till) Stop(ctx *app.Context) ([]byte, error) { return nil, t.write(ctx, "nothing") }

func (t till) write(ctx *app.Context, role string) error {
	_, err := fmt.Fprintf(t.diary, "%s %s %s %s\n", ctx.Instance(), ctx.Member(), role, version)
	return err
}

func main() {
	name := flag.String("name", "", "of the member")
	file := flag.String("f", "", "the specification")
	diary := flag.String("diary", "", "what the applications have become")
	flag.Parse()
	what, err := spec.Load(*file)
	if err != nil {
		log.Fatal(err)
	}
	lines, err := os.OpenFile(*diary, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		log.Fatal(err)
	}
	create := func() app.App { return till{diary: lines} }
	apps := app.Registry{"till": create}
	if version != "1.0" {
		apps["loyalty"] = create
	}
	n, err := node.Start(node.Config{
		Type: os.Getenv("TYPE"), Bind: os.Getenv("BIND"), Join: strings.Fields(os.Getenv("JOIN")), Bootstrap: os.Getenv("FOUNDS") == *name,
		Name: *name, Spec: what, Apps: apps, DataDir: "state", Admin: os.Getenv("GENDAC_ADMIN"), Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		log.Fatal(err)
	}
	<-n.Done() // after "gendac stop"
}
