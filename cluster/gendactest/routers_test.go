//go:build !race

package gendactest

import "github.com/asynkron/protoactor-go/router"

func init() { poolOf = router.NewRoundRobinPool }
