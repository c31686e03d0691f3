package moving

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/gdict"
)

// moveKey has the latest move, as the JSON of a Record.
const moveKey = dictstore.MoveKey

// A Stored is the record of the latest move at one revision.
type Stored struct {
	Record
	Rev uint64
}

// Read returns the latest move. It takes a damaged record for none: that ends a pause, and no mover can change it.
func Read(view gdict.View) Stored {
	e, has := view.Find(moveKey)
	m := Stored{Rev: e.Rev}
	if has && (json.Unmarshal(e.Value, &m.Record) != nil || len(m.Groups) == 0) {
		m.Record = Record{}
	}
	return m
}

var errMoveChanged = errors.New("entity: the record of the move has changed")

// Unchanged is the condition that the record is still this one.
func (m Stored) Unchanged() gdict.Cond { return gdict.RevIs(moveKey, m.Rev) }

// replace stores the next record. The one that decides the move names the target in the records of the groups too, and the last one gives
// them the epoch of their storeconn.Mark.
func (m Stored) replace(ctx context.Context, dict *gdict.Dict, next Record) (Stored, error) {
	value, err := json.Marshal(next)
	if err != nil {
		return m, err
	}
	ops := []gdict.Op{gdict.Store(moveKey, value)}
	for _, group := range next.Groups {
		switch keys := dictstore.PrefixOf(group); {
		case m.Phase != Cleaning && next.Phase == Cleaning:
			ops = append(ops, gdict.Store(keys.Store(), []byte(next.Target())))
		case next.Phase == Done:
			ops = append(ops, gdict.Store(keys.Moved(), strconv.AppendUint(nil, next.Epoch, 10)))
		}
	}
	done, err := dict.Txn(ctx, gdict.If(m.Unchanged(), gdict.UsingReserve()), gdict.Then(ops...))
	switch {
	case err != nil:
		return m, err
	case !done.Succeeded:
		return m, errMoveChanged
	}
	return Stored{next, done.Rev}, nil
}

// Stalled returns the problem of a group's move that has not advanced for a while.
func Stalled(view gdict.View, group string) storeconn.Trouble {
	r := Read(view)
	if !r.Moves(group) || r.Problem == "" || time.Since(r.ProblemSince) < stallAfter {
		return storeconn.Trouble{}
	}
	return storeconn.Trouble{Since: r.ProblemSince, Why: fmt.Sprintf("its move is still %s: %s", r.Phase, r.Problem)}
}
