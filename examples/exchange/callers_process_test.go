//go:build process

package main

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	pb "google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/cluster/node"
)

const memberVariable = "EXCHANGE_TEST_MEMBER"

// With memberVariable, the test binary is the exchange with callers, and with a ledger that hangs when it finds the file "hang".
func TestMain(m *testing.M) {
	if os.Getenv(memberVariable) == "" {
		os.Exit(m.Run())
	}
	ledgers.Configure(actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			if _, isCall := envelope.Message.(*pb.StringValue); isCall && os.Remove("hang") == nil {
				select {}
			}
			next(c, envelope)
		}
	}))
	exchange.Groups[0] = exchange.Groups[0].HangAfter(8 * time.Second)
	exchange.Run = func(ctx context.Context, n *node.Node) error {
		switch n.Name() {
		case "routing-a":
			go keepCalling(ctx, n)
			return printCharges(ctx, n)
		case "routing-b":
			keepCalling(ctx, n)
		}
		return nil
	}
	main()
}

// keepCalling repeats each charge until it is acknowledged.
func keepCalling(ctx context.Context, n *node.Node) {
	for i := 0; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		call := fmt.Sprint(n.Name(), "/", i)
		within, cancel := context.WithTimeout(ctx, time.Second)
		if charge(within, n.Active, call) == nil {
			fmt.Println("acknowledged", call)
			i++
		}
		cancel()
	}
}

// printCharges prints every write of a charge.
func printCharges(ctx context.Context, n *node.Node) error {
	charges := n.Dict().Watch("charges/")
	context.AfterFunc(ctx, charges.Close)
	for e := range charges.Events() {
		fmt.Println("stored", e.Key)
	}
	return charges.Err()
}
