// Postgres is the shop with its entities in PostgreSQL. It is a module of its own, so that gendac does not depend on a driver.
//
//	export DATABASE_URL=postgres://shop@localhost/shop
//	go run -C examples/shop/postgres .      # three times
package main

import (
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/examples/shop/shop"
)

func main() {
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	shop.Program(pgstore.New(db)).Main()
}
