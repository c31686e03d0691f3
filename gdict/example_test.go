package gdict_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func Example() {
	member, stop, err := gdicttest.Run() // a program takes its dictionary from Node.Dict or Node.OpenDict
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = stop() }()
	ctx, dict := context.Background(), member.Dict()
	rev, err := dict.Store(ctx, "price/tea", []byte("3"))
	if err != nil {
		log.Fatal(err)
	}
	for _, price := range []string{"4", "5"} { // the second write has an outdated revision
		_, err := dict.CompareAndStore(ctx, "price/tea", rev, []byte(price))
		fmt.Println(price, "conflicts:", errors.Is(err, gdict.ErrConflict))
	}
	entry, _ := dict.Find("price/tea")
	fmt.Println(string(entry.Value))
	// Output:
	// 4 conflicts: false
	// 5 conflicts: true
	// 4
}
