// Shop has an entity for each order, wallet and item, and keeps them in the cluster's dictionary. The program in the directory postgres
// keeps them in PostgreSQL. Start three members, each in a terminal of its own:
//
//	go run ./examples/shop -data /tmp/shop examples/shop/cluster.yaml m1      # and m2, m3
//
// Then type these lines into any of them. Kill one whenever you like. An order that is not paid within -expire gives its items back.
//
//	deposit ann 500
//	restock tea 10 120
//	order o1 ann tea 2
//	pay o1
//	status o1
package main

import (
	"log"

	"github.com/gendac/gendac/examples/shop/shop"
)

func main() {
	if err := shop.Main(nil); err != nil {
		log.Fatal(err)
	}
}
