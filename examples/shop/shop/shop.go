// Package shop is a service of three kinds of entities. They work together by durable messages, so no code here retries, times or
// deduplicates anything.
//
//	         Place, Pay             Reserve, Release
//	client ------------> order --------------------> stock
//	                       |  Charge          Credit
//	                       +--------> wallet -------> wallet of the shop
package shop

import (
	"flag"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/program"
)

// The groups of the shop.
const (
	Orders  = "orders"
	Wallets = "wallets"
	Stock   = "stock"
)

// Program returns the shop with its console. A nil store is the dictionary. A shop that has begun there stays until gendac migrate
// moves it. Call Program once: it defines the flag --expire.
func Program(store entity.Store) program.Program {
	return Expiring(store, flag.Duration("expire", 30*time.Second, "how long an order waits for its payment"))
}

// Expiring is Program without the flag. It takes a pointer, because flags are parsed after the entities are made.
func Expiring(store entity.Store, expire *time.Duration) program.Program {
	kinds := []*entity.Kind{orders(expire), wallets(), stock()}
	for _, kind := range kinds {
		kind.Config.Store, kind.Config.Movable = store, true
	}
	return program.Program{Cluster: "shop", Entities: kinds, Run: runConsole}
}

// The messages of a state machine need names. Those of handlers would get their own, but stored messages have these.
func init() {
	entity.Register[Place]("order.Place")
	entity.Register[Pay]("order.Pay")
	entity.Register[Look]("order.Look")
	entity.Register[Status]("order.Status")
	entity.Register[Deposit]("wallet.Deposit")
	entity.Register[charge]("wallet.charge")
	entity.Register[charged]("wallet.charged")
	entity.Register[credit]("wallet.credit")
	entity.Register[Restock]("stock.Restock")
	entity.Register[reserve]("stock.reserve")
	entity.Register[reserved]("stock.reserved")
	entity.Register[release]("stock.release")
}
