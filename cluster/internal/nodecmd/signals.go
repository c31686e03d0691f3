package nodecmd

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/gendac/gendac/cluster/admin"
)

// UntilSignal returns a context that ends at the first SIGINT or SIGTERM. A second one ends the process, whose name is given. Nothing is
// stopped in order then: for the others this process has died.
func UntilSignal(name string) context.Context {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		<-signals
		stop()
		fmt.Fprintf(os.Stderr, "%s: a second signal (%v): ended at once, nothing was stopped in order\n", name, <-signals)
		os.Exit(admin.ExitOther)
	}()
	return ctx
}
