// Elastic keeps accounts as entities on processes that come and go. Three servers remember. While a front end makes deposits, thin workers
// grow from none to 8, shrink to 3, and are replaced. Then all workers stop, and a new one finds every balance. No file names a member,
// and nothing is kept on disk.
//
//	go run ./examples/elastic                           # the servers wait until the story does what "gendac bootstrap" does
//	go run ./examples/elastic -consul 127.0.0.1:8500    # they find each other in Consul, which also chooses the founder
//
// It exits with 0 only if no call has failed and every deposit is there. member.go is all that a program of your own needs: the
// story starts it as "elastic member", with the flags that "elastic member --help" lists.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == "member" {
		os.Args = slices.Delete(os.Args, 1, 2)
		member()
	}
	var how options
	flag.StringVar(&how.consul, "consul", "", "address of a Consul agent")
	flag.StringVar(&how.cluster, "cluster", fmt.Sprintf("bank-%d", os.Getpid()), "name of the cluster")
	flag.Parse()
	runtime.LockOSThread() // Linux kills the workers when the thread that started them ends
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := tell(ctx, how); err != nil {
		fmt.Fprintln(os.Stderr, "elastic:", err)
		os.Exit(1)
	}
}
