package shop

import "github.com/gendac/gendac/actors/entity"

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

// A shelf is the state of an item.
type shelf struct{ Pieces, Price int64 }

func stock() *entity.Kind {
	return entity.Of(Stock, entity.OnCall(onRestock), entity.OnMessage(onReserve), entity.OnMessage(onRelease))
}

func onRestock(_ *entity.Entity, s *shelf, r Restock) (int64, error) {
	if min(r.Pieces, r.Price) < 0 || max(r.Pieces, r.Price) > maxAmount {
		return 0, errAmount
	}
	s.Pieces += r.Pieces
	if r.Price > 0 {
		s.Price = r.Price
	}
	return s.Pieces, nil
}

func onReserve(self *entity.Entity, s *shelf, r reserve) error {
	inStock := r.Pieces <= s.Pieces
	if inStock {
		s.Pieces -= r.Pieces
	}
	self.Send(r.Order, reserved{InStock: inStock, Cents: r.Pieces * s.Price})
	return nil
}

func onRelease(_ *entity.Entity, s *shelf, r release) error {
	s.Pieces += r.Pieces
	return nil
}
