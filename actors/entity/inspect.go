package entity

import (
	"context"
	"errors"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// An Inspection is where a key lives, and what is stored of it.
type Inspection struct {
	Unit   string
	Member string // empty: the unit is active nowhere
	Epoch  uint64

	Live    bool      // the unit holds the key in memory
	Version int       // of the state, as KeepVersion counts; 0: there is no state
	State   []byte    // JSON or protobuf
	Machine []byte    // the state of a genstatem, as JSON
	Pending []Pending // the first 20 durable messages to the key
}

// A Pending is a durable message that has not taken effect yet.
type Pending struct {
	From       Address
	Name, Type string    // the type is "timeout" for the next timeout of a genstatem
	Due        time.Time // zero: at once
}

// Inspect asks the unit of a key what its store has. It does not start the entity. If the unit cannot answer, the result still says where
// it is.
func (g *Group) Inspect(ctx context.Context, key string) (Inspection, error) {
	if err := checkKey(key, ""); err != nil {
		return Inspection{}, err
	}
	copies, err := copiesOf(g.find, g.name)
	if err != nil {
		return Inspection{}, err
	}
	count, _ := copies.Count()
	in := Inspection{Unit: Unit(g.name, key, count)}
	target, err := g.find(in.Unit)
	if err != nil {
		return in, err
	}
	where := target.Activation()
	in.Member, in.Epoch = where.Member, where.Epoch
	found, err := active.Call[*wire.Inspection](ctx, target.AtOnce(), &wire.Inspect{Key: []byte(key)})
	if err != nil {
		return in, err
	}
	in.Live = found.GetLive()
	return in, in.read(found)
}

func (in *Inspection) read(found *wire.Inspection) (err error) {
	for _, m := range found.GetPending() {
		in.Pending = append(in.Pending, Pending{
			From: Address{Group: m.GetFromGroup(), Key: string(m.GetFromKey())}, Name: string(m.GetName()), Type: m.GetType(), Due: timing.FromMicros(m.GetDue()),
		})
	}
	if len(found.GetState()) > 0 {
		in.Version, in.State, err = statecodec.Split(found.GetState())
	}
	var machine wire.Machine
	err = errors.Join(err, proto.Unmarshal(found.GetMachine(), &machine))
	in.Machine = machine.GetState()
	return err
}
