// Accounts is a bank with one actor for each account. Start it three times, each in a terminal of its own, and kill any one of them.
//
//	go run ./examples/accounts
//	curl -d '{"Cents": 50}' 127.0.0.1:7401/v1/call/accounts/ann/Deposit    # or 7402, 7403
package main

import (
	"errors"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/program"
)

type Account struct{ Balance int64 }

type Deposit struct {
	entity.Returns[int64]
	Cents int64
}

func deposit(_ *entity.Entity, a *Account, d Deposit) (int64, error) {
	if a.Balance+d.Cents < 0 {
		return 0, errors.New("the balance would be out of range")
	}
	a.Balance += d.Cents
	return a.Balance, nil
}

func main() { program.Main("bank", entity.Of("accounts", entity.OnCall(deposit))) }
