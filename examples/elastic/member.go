package main

import (
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/program"
)

type account struct{ Balance int64 }

// Deposit adds to an account, and returns its balance.
type Deposit struct {
	entity.Returns[int64]
	Cents int64
}

func deposit(_ *entity.Entity, a *account, d Deposit) (int64, error) {
	a.Balance += d.Cents
	return a.Balance, nil
}

var accounts = entity.Of("accounts", entity.OnCall(deposit))

// member is the main function of a server or a worker. The flag --type says which.
func member() { program.Main("bank", accounts) }
