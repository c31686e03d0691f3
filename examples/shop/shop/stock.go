package shop

import (
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
)

// Restock adds pieces of an item, and returns how many are on the shelf. A price of zero leaves the price as it is.
type Restock struct {
	entity.Returns[int64]
	Pieces, Price int64
}

type (
	reserve struct {
		Pieces int64
		Order  entity.Address // is told whether they are in stock
	}
	release  struct{ Pieces int64 }
	reserved struct {
		InStock bool
		Cents   int64
	}
)

type item struct {
	genserver.Defaults
	self  *entity.Entity
	shelf struct{ Pieces, Price int64 }
}

func (i *item) Init(ctx *genserver.Context) error {
	i.self = entity.From(ctx)
	return i.self.Keep(&i.shelf)
}

func (i *item) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	restock := req.(Restock)
	if min(restock.Pieces, restock.Price) < 0 || max(restock.Pieces, restock.Price) > maxAmount {
		return genserver.ReplyError(errAmount)
	}
	i.shelf.Pieces += restock.Pieces
	if restock.Price > 0 {
		i.shelf.Price = restock.Price
	}
	return restock.Reply(i.shelf.Pieces)
}

func (i *item) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	switch msg := msg.(type) {
	case reserve:
		inStock := msg.Pieces <= i.shelf.Pieces
		if inStock {
			i.shelf.Pieces -= msg.Pieces
		}
		i.self.Send(msg.Order, reserved{InStock: inStock, Cents: msg.Pieces * i.shelf.Price})
	case release:
		i.shelf.Pieces += msg.Pieces
	}
	return genserver.NoReply()
}
