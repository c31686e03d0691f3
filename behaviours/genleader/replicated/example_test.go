package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type Show struct{ Guests []string }

var errSoldOut = errors.New("sold out")

func book(show *Show, guest string) (seat int, err error) {
	if len(show.Guests) == 2 {
		return 0, errSoldOut
	}
	show.Guests = append(show.Guests, guest)
	return len(show.Guests), nil
}

func Example() {
	what, err := spec.Parse([]byte("{cluster: theatre, members: {a1: {}}}"))
	if err != nil {
		log.Fatal(err)
	}
	n, err := node.Start(node.Config{Name: "a1", Spec: what, Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(), InMemory: true})
	if err != nil {
		log.Fatal(err)
	}
	show, err := replicated.Open(n.Group, "show", book)
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	for _, guest := range []string{"ann", "bob", "cy"} {
		fmt.Println(show.Call(ctx, guest))
	}
	err = show.Read(ctx, func(s *Show) { fmt.Println(s.Guests) })
	fmt.Println(errors.Join(err, n.Stop(ctx, node.Force())))
	// Output:
	// 1 <nil>
	// 2 <nil>
	// 0 sold out
	// [ann bob]
	// <nil>
}
