package main

import (
	"errors"
	"math/rand/v2"

	"github.com/gendac/gendac/actors/entity"
)

// This file is left out for a former commit that has no typed handlers.

type ledger struct{ History []int }

func init() { typedApp = entity.Of(withHandlers, entity.OnCall(handle)).App() }

func handle(_ *entity.Entity, l *ledger, r request) (int, error) {
	if r.Reject {
		return 0, errors.New(rejection)
	}
	for len(l.History) < r.Grow {
		l.History = append(l.History, rand.Int())
	}
	return len(l.History), nil
}
