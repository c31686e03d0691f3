// Package shop is a service of three kinds of entities. They work together by durable messages, so no code here retries, times or
// deduplicates anything.
//
//	         Place, Pay             Reserve, Release
//	client ------------> order --------------------> stock
//	                       |  Charge          Credit
//	                       +--------> wallet -------> wallet of the shop
package shop

import (
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/genstatem"
)

// The groups of cluster.yaml.
const (
	Orders  = "orders"
	Wallets = "wallets"
	Stock   = "stock"
)

// Apps returns the applications of the shop. A nil store is the dictionary. A shop that has begun there stays until gendac migrate moves it.
// An order expires if it is not paid in time.
func Apps(store entity.Store, expire time.Duration) app.Registry {
	exposing := func(requests ...any) entity.Config { // these can be called over HTTP
		return entity.Config{Store: store, Movable: true, Exposed: entity.Expose(requests...)}
	}
	return app.Registry{
		"order":  entity.App(genstatem.Props(orderSpec(expire)), exposing(Place{}, Pay{}, Look{})),
		"wallet": entity.App(genserver.Props(func() genserver.Server { return &wallet{} }), exposing(Deposit{})),
		"stock":  entity.App(genserver.Props(func() genserver.Server { return &item{} }), exposing(Restock{})),
	}
}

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
