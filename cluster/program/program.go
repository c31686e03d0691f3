// Package program is the whole main function of a Go program that is a member of a cluster.
//
//	func main() { program.Main("bank", entity.Of("accounts", entity.OnCall(deposit))) }
//
// That is short for a [Program] with only entities. A Program also declares pairs and pools of actors, and leader behaviours:
//
//	program.Program{
//		Cluster: "switch",
//		Groups:  []program.Group{program.Pair("billing", actor.PropsFromFunc(billing))},
//		Leaders: program.Leaders{locks}, // from replicated.Of
//		Run:     serve,                  // your own code, which gets the member and can call the others
//	}.Main()
//
// The program has the flags, log, signals, graceful stop, telemetry and admin API of "gendac node"; --help lists them. It needs no
// specification file: it derives one, which --print-spec prints. See docs/start/programs.md.
//
//	bank                                    alone, with its state on disk; each further start on this machine adds a member
//	bank --discovery consul                 a server: start three, with lasting disks
//	bank --discovery consul --type worker   a worker: start any number
//
// This is the recommended way to start a member. A program that needs a main function of its own gives [Program.Config] to node.Start.
package program

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/guard"
	"github.com/gendac/gendac/cluster/internal/nodecmd"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// Main runs a Program that has only entities. It does not return.
func Main(cluster string, entities ...*entity.Kind) {
	Program{Cluster: cluster, Entities: entities}.Main()
}

// A Program is what a member runs.
type Program struct {
	// Cluster is the name of the cluster, and of the directory of its state. The flags --cluster and -f replace it.
	Cluster string
	// Entities are run by one group each, whose application has the same name.
	Entities []*entity.Kind
	// Apps are applications for groups that you write yourself, in a file or in Edit; otherwise prefer Groups.
	// Without a file, each is a singleton, in a group of its own name.
	Apps app.Registry
	// Run, if it is not nil, runs beside the member in every process, such as your own HTTP server. Its context ends when the member is to
	// stop, and the member keeps serving until Run has returned, for 10 s at most. If Run returns an error before that, the member stops in
	// order and the program exits with 1. If it returns nil, the member goes on.
	Run func(ctx context.Context, n *node.Node) error
	// Groups come from Pair, Pool, Singleton and EachMember.
	Groups []Group
	// Setup, if it is not nil, is called once, after the flags are parsed and before the member starts. It may open a database, change the
	// fields of the Entities, and complete the member's configuration, such as its System or Placement. Its context ends at SIGINT or
	// SIGTERM. If it returns an error, nothing starts, and the program exits with 1. It is not called for --help and --print-spec.
	Setup func(ctx context.Context, member *node.Config) error
	// Leaders are leader behaviours, from replicated.Of and genleader.Of. The servers keep their state, and every member can call them. They
	// are no part of the specification.
	Leaders Leaders
	// Edit, if it is not nil, changes the derived specification, for all that has no method. It gets the groups in their general form, with
	// the defaults filled in, except for Timing. It may be called several times, and must do the same on every member. A file of -f is not edited.
	// The default Check of a func() app.App counts only if Edit changes or replaces it.
	//
	// Unless Edit sets a timing, such as spec.DefaultTiming, a new cluster gets spec.LenientTiming, and an existing one keeps its own.
	Edit func(*spec.Spec)
}

// Leaders is the type of Program.Leaders, and of the field of that name in node.Config.
type Leaders = []genleader.Declaration

// Main runs the member until SIGINT or SIGTERM, and exits: with 0 after an orderly stop, 2 if a flag or the specification is wrong, and 1
// for any other failure. It also parses the flags that the program has defined with package flag.
//
// Main panics if an entity is nil, if a group is the zero Group, if two applications have one name, or if one of your flags has the name of
// one of its own.
func (p Program) Main() {
	guard.Init()
	name := filepath.Base(os.Args[0])
	os.Exit(p.run(nodecmd.UntilSignal(name), name, os.Args[1:], os.Stdout, os.Stderr))
}

// Registry returns all applications by name, as node.Config and gendactest take them. It does not call Setup. It panics as Main does.
func (p Program) Registry() app.Registry {
	apps := app.Registry{}
	maps.Copy(apps, p.Apps)
	add := func(name string, newApp func() app.App) {
		if _, isTaken := apps[name]; isTaken {
			panic(fmt.Sprintf("program: two applications are named %q", name))
		}
		apps[name] = newApp
	}
	for i, kind := range p.Entities {
		if kind == nil {
			panic(fmt.Sprintf("program: Entities[%d] is nil: make it with entity.Of", i))
		}
		add(kind.Group(), kind.App())
	}
	declared := map[Application]bool{}
	for i, g := range p.Groups {
		if g.layout.apps == nil {
			panic(fmt.Sprintf("program: Groups[%d] is empty: make it with program.Pair or program.Pool", i))
		}
		for at, a := range g.layout.apps {
			if a.code == nil {
				panic(fmt.Sprintf("program: the group %s is With an empty Application: make it with program.App", g.name))
			}
			if isShared := at > 0 && declared[a]; !isShared {
				add(a.name, a.constructor(nil))
			}
			declared[a] = true
		}
	}
	return apps
}

// Spec returns the specification that is derived from the program. Unless Edit sets a timing, it has the short one, which a new
// cluster and --print-spec replace by spec.LenientTiming.
func (p Program) Spec() (*spec.Spec, error) { return parse(p.derived(p.Cluster), p.Edit) }

// Config calls Setup, and returns what the program contributes to a member: its specification, applications and leader behaviours. It is
// for a main function of your own, which adds the member's Type and addresses, and calls node.Start. It panics as Main does.
func (p Program) Config(ctx context.Context) (node.Config, error) {
	member := node.Config{Apps: p.Registry(), ApplyFile: true, MayReplace: p.mayReplaceFounded, LenientIfNew: p.leavesTiming()}
	var err error
	if member.Spec, err = p.Spec(); err != nil {
		return member, err
	}
	err = p.setUp(ctx, &member)
	return member, err
}

// setUp calls Setup, and then makes the applications of the entities anew, since Setup may have changed their kinds.
func (p Program) setUp(ctx context.Context, member *node.Config) error {
	member.Leaders = p.Leaders
	for _, g := range p.Groups {
		for _, a := range g.layout.apps {
			member.Apps[a.name] = a.constructor(member.Spec)
		}
	}
	if p.Setup != nil {
		if err := p.Setup(ctx, member); err != nil {
			return fmt.Errorf("setup: %w", err)
		}
		for _, kind := range p.Entities {
			member.Apps[kind.Group()] = kind.App()
		}
	}
	for _, g := range p.Groups {
		if function := g.layout.placement; function != "" && member.Placement[function] == nil {
			return nodecmd.Usage("the group %s is PlacedBy(%q), but Setup has put no such function into Placement", g.name, function)
		}
	}
	return nil
}
