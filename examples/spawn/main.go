// Spawn shows a plain actor that spawns a supervisor with a server below it. The server fails, and is restarted.
package main

import (
	"errors"
	"fmt"
	"log"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/supervisor"
)

var started = make(chan *actor.PID, 1)

type printer struct{ genserver.Defaults }

func (printer) HandleCast(_ *genserver.Context, page any) genserver.Return {
	fmt.Println("printing", page)
	return genserver.Stop(errors.New("paper jam")) // the supervisor starts a new printer
}

func office(ctx actor.Context) {
	if _, is := ctx.Message().(*actor.Started); is {
		printers := genserver.Props(func() genserver.Server { return printer{} })
		ctx.Spawn(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "printer", Props: printers}}}))
	}
}

func (printer) Init(ctx *genserver.Context) error {
	fmt.Println("a printer starts")
	started <- ctx.Self()
	return nil
}

func main() {
	quiet := actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) })
	root := actor.NewActorSystem(quiet).Root
	parent := root.Spawn(actor.PropsFromFunc(office))
	genserver.Cast(root, <-started, "page 1")
	<-started
	if err := root.StopFuture(parent).Wait(); err != nil {
		log.Fatal(err)
	}
}
