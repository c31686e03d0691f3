package pgstore_test

import (
	"database/sql"
	"log"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
)

// The Props of your entities, and the Apps of your node.Config.
var (
	orders, wallets *actor.Props
	apps            = app.Registry{}
)

// Two groups share a store, so they can exchange durable messages. The program imports a driver, here github.com/jackc/pgx/v5/stdlib.
func Example() {
	db, err := sql.Open("pgx", "host=/run/postgresql dbname=shop search_path=production")
	if err != nil {
		log.Fatal(err)
	}
	config := entity.Config{Store: pgstore.New(db)}
	apps["order"] = entity.App(orders, config)
	apps["wallet"] = entity.App(wallets, config)
}
