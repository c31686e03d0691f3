// Release is a member with two kinds of entities and a replicated state. To record 57a5b9ba, take the copy of it that bbfa6c4a has.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

type (
	Add struct {
		entity.Returns[int]
		N, Gift int
	}
	Gift struct{ N int }
)

func kind(group string) *entity.Kind {
	k := entity.Of(group,
		entity.OnCall(func(e *entity.Entity, sum *int, a Add) (int, error) {
			if a.Gift > 0 {
				e.Send(entity.Address{Group: group, Key: "bob"}, Gift{a.Gift})
			}
			*sum += a.N
			return *sum, nil
		}),
		entity.OnMessage(func(_ *entity.Entity, sum *int, g Gift) error {
			if os.Getenv("REFUSE") != "" {
				return errors.New("no gifts yet")
			}
			*sum += g.N
			return nil
		}))
	k.Config.Attempts = 1
	k.Config.Remember = 100 * 365 * 24 * time.Hour // the recorded reply must outlast the test data
	return k
}

var starts = replicated.Of("starts", func(starts *int, more int) (int, error) {
	*starts += more
	return *starts, nil
})

// countStart prints how often the program has started, by its replicated state.
func countStart(ctx context.Context, n *node.Node) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	count, err := starts.Call(ctx, n.System(), 1)
	fmt.Println("start", count)
	return err
}

func main() {
	moved := kind("moved")
	if source := os.Getenv("DATABASE_URL"); source != "" {
		db, err := sql.Open("pgx", source)
		if err != nil {
			log.Fatal(err)
		}
		moved.Config.Store, moved.Config.Movable = pgstore.New(db), true
	}
	program.Program{Entities: []*entity.Kind{moved, kind("stayed")}, Leaders: program.Leaders{starts}, Run: countStart}.Main()
}
