package shop

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genstatem"
)

// A Status is the state of an order.
//
//	Unknown --Place--> Reserving --> Open --Pay--> Paying --> Paid
//	                       |           |              |
//	                    SoldOut     Expired       Declined
type Status string

// The states of an order.
const (
	Unknown   Status = "unknown"
	Reserving Status = "reserving"
	Open      Status = "open"
	Paying    Status = "paying"
	Paid      Status = "paid"
	SoldOut   Status = "sold out"
	Expired   Status = "expired"
	Declined  Status = "declined"
)

type (
	// Place opens an order, and reserves its items.
	Place struct {
		entity.Returns[Status]
		Wallet, Item string
		Pieces       int64
	}
	// Pay charges the wallet of an open order. If the items are still being reserved, it waits.
	Pay struct{ entity.Returns[Status] }
	// Look changes nothing.
	Look struct{ entity.Returns[Status] }
)

type orderData struct {
	Wallet, Item  entity.Address
	Pieces, Cents int64
}

type (
	order = genstatem.Context[Status, orderData]
	step  = genstatem.Result[Status]
)

// orders returns entities that are state machines, because an order has a timeout, and postpones a payment that comes early.
func orders(expire *time.Duration) *entity.Kind {
	return entity.OfProps(Orders, genstatem.Props(orderSpec(expire)), entity.Config{Exposed: entity.Expose(Place{}, Pay{}, Look{})})
}

func orderSpec(expire *time.Duration) genstatem.Spec[Status, orderData] {
	return genstatem.Spec[Status, orderData]{
		Init: func(o *order) step {
			if err := entity.From(o).Keep(&o.Data); err != nil { // this keeps the state and its timeout too
				return o.Exit(err)
			}
			return o.Next(Unknown)
		},
		States: map[Status]genstatem.State[Status, orderData]{
			Unknown:   {On: unknown},
			Reserving: {On: func(o *order, e genstatem.Event) step { return reserving(o, e, *expire) }},
			Open:      {On: open},
			Paying:    {On: paying},
		},
		Any: genstatem.State[Status, orderData]{On: inAnyState},
	}
}

func unknown(o *order, e genstatem.Event) step {
	place, is := e.Content.(Place)
	if !is {
		return inAnyState(o, e)
	}
	if place.Pieces < 0 || place.Pieces > maxAmount {
		return o.Keep(genstatem.ReplyError(e.From, errAmount))
	}
	o.Data.Wallet = entity.Address{Group: Wallets, Key: place.Wallet}
	o.Data.Item = entity.Address{Group: Stock, Key: place.Item}
	o.Data.Pieces = place.Pieces
	self := entity.From(o)
	self.Send(o.Data.Item, reserve{Pieces: place.Pieces, Order: self.Address()})
	return o.Next(Reserving, genstatem.Reply(e.From, Reserving))
}

func reserving(o *order, e genstatem.Event, expire time.Duration) step {
	switch msg := e.Content.(type) {
	case Pay:
		return o.Keep(genstatem.Postpone())
	case reserved:
		if !msg.InStock {
			return o.Next(SoldOut)
		}
		o.Data.Cents = msg.Cents
		return o.Next(Open, genstatem.StateTimeout(expire, nil))
	}
	return inAnyState(o, e)
}

func open(o *order, e genstatem.Event) step {
	if e.Kind == genstatem.StateTimeoutEvent {
		return giveBack(o, Expired)
	}
	if _, is := e.Content.(Pay); is {
		self := entity.From(o)
		self.Send(o.Data.Wallet, charge{Cents: o.Data.Cents, Order: self.Address()})
		return o.Next(Paying, genstatem.Reply(e.From, Paying))
	}
	return inAnyState(o, e)
}

func paying(o *order, e genstatem.Event) step {
	switch msg, is := e.Content.(charged); {
	case !is:
		return inAnyState(o, e)
	case msg.Covered:
		return o.Next(Paid)
	}
	return giveBack(o, Declined)
}

func giveBack(o *order, end Status) step {
	entity.From(o).Send(o.Data.Item, release{Pieces: o.Data.Pieces})
	return o.Next(end)
}

func inAnyState(o *order, e genstatem.Event) step {
	if _, is := e.Content.(Look); is {
		return o.Keep(genstatem.Reply(e.From, o.State))
	}
	if e.Kind == genstatem.CallEvent {
		return o.Keep(genstatem.ReplyError(e.From, fmt.Errorf("the order is %s", o.State)))
	}
	return o.Keep()
}
