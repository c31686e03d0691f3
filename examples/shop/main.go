// Shop has an entity for each order, wallet and item, and keeps them in the cluster's dictionary. The program in the directory postgres
// keeps them in PostgreSQL. Start it three times, each in a terminal of its own:
//
//	go run ./examples/shop
//
// Then type these lines into any of them. Kill one whenever you like. An order that is not paid within --expire gives its items back.
//
//	deposit ann 500
//	restock tea 10 120
//	order o1 ann tea 2
//	pay o1
//	status o1
//
// cluster.yaml is the same shop on three named members, for -f examples/shop/cluster.yaml --name m1.
package main

import "github.com/gendac/gendac/examples/shop/shop"

func main() { shop.Program(nil).Main() }
