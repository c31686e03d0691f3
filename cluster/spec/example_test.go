package spec_test

import (
	"fmt"
	"log"

	"github.com/gendac/gendac/cluster/spec"
)

func Example() {
	s, err := spec.Parse([]byte(`
cluster: shop
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {till: {}}
groups: [{name: tills, copies: 2, run: [till], standby: 1}]`))
	if err != nil {
		log.Fatal(err)
	}
	for _, unit := range s.Units().All {
		fmt.Println(unit.Name, unit.Run, unit.Tiers)
	}
	_, err = spec.Parse([]byte("cluster: shop\nmembers: {a1: {witness: maybe}}"))
	fmt.Println(err)
	// Output:
	// tills/1 [till] [[a1 b1]]
	// tills/2 [till] [[a1 b1]]
	// spec: members.a1.witness: "maybe": neither true nor false (line 2)
}
