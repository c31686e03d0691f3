package memory_test

import (
	"context"
	"fmt"
	"log"

	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/memory"
)

// Members that share a board find each other. Given board.Discovery() as node.Config.Discovery, a node joins by itself.
func Example() {
	ctx, board := context.Background(), memory.NewBoard()
	for _, self := range []member.Member{{Name: "a1", Addr: "127.0.0.1:7101", Incarnation: 1}, {Name: "b1", Addr: "127.0.0.1:7102", Incarnation: 1}} {
		session, err := board.Discovery().Join(ctx, self)
		if err != nil {
			log.Fatal(err)
		}
		view := <-session.Views()
		fmt.Println(self.Name, "sees", len(view.Members))
	}
	// Output:
	// a1 sees 1
	// b1 sees 2
}
