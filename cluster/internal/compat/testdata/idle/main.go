// Idle FILE is the only server of a cluster with an empty queue. Idle FILE TYPE SERVER is a worker that waits at that queue, and prints its
// alarms about calls. It compiles against every release from e2884430 on.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type emptyQueue struct{ genleader.Stateless }

func (emptyQueue) HandleLeaderCall(_ *genleader.Election, _ genleader.From, request []byte) genleader.Answer {
	if string(request) == "take" {
		return genleader.NoReply()
	}
	return genleader.Reply(nil)
}

var queue = genleader.Of("queue", func() genleader.Behaviour { return emptyQueue{} })

func main() {
	cfg := node.Config{Name: "server", Spec: spec.MustLoad(os.Args[1]), InMemory: true, Leaders: []genleader.Declaration{queue}}
	if len(os.Args) > 2 {
		cfg.Name, cfg.Type, cfg.Join, cfg.Bind = os.Args[2]+"1", os.Args[2], os.Args[3:], "127.0.0.1:0"
	}
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	call := func(request string, within time.Duration) {
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		log.Println(queue.Call(ctx, n.System(), []byte(request)))
	}
	for call("ping", time.Minute); ; call("take", time.Second) {
		for _, alarm := range n.Status().Alarms {
			if strings.HasPrefix(alarm, "queue: calls-") {
				fmt.Println(alarm)
			}
		}
	}
}
