package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/entityclient"
)

var calls = flag.Duration("calls", 0, "compare calls over HTTP with calls from Go, each three times for so long")

const (
	parallelCalls = 64
	calledKeys    = 1024
	callRounds    = 3
)

// add changes the state of a clock.
type add struct {
	entity.Returns[int]
	N int
}

func init() { entity.Register[add]("add") }

// rateOf returns how many calls in a second are answered. Each has a request id of its own, and changes the state of its key.
func rateOf(lasts time.Duration, call func(ctx context.Context, key, id string) error) (float64, error) {
	var (
		calling sync.WaitGroup
		count   atomic.Int64
		errs    [parallelCalls]error
	)
	began := time.Now()
	for c := range errs {
		calling.Go(func() {
			for errs[c] == nil && time.Since(began) < lasts {
				n := count.Add(1)
				errs[c] = call(context.Background(), strconv.FormatInt(n%calledKeys, 10), strconv.FormatInt(began.UnixNano()+n, 36))
			}
		})
	}
	calling.Wait()
	return float64(count.Load()) / time.Since(began).Seconds(), cmp.Or(errs[:]...)
}

func rateFromGo(clocks *entity.Group, lasts time.Duration) (float64, error) {
	return rateOf(lasts, func(ctx context.Context, key, id string) error {
		_, err := entity.AskOnce(ctx, clocks, key, id, add{N: 1})
		return err
	})
}

// measureCalls has the first member call from Go, and calls from this process by way of that member's TCP port, in turns.
func (c cluster) measureCalls() error {
	warm, err := c[:1].all(order{Calls: time.Second})
	if err != nil {
		return err
	}
	token, err := admin.Client{Addr: warm[0].Admin}.CreateToken(context.Background(), "bench", admin.Caller, time.Hour)
	if err != nil {
		return err
	}
	client, err := entityclient.New(entityclient.Config{Members: []string{warm[0].Admin}, As: admin.Client{Token: token}})
	if err != nil {
		return err
	}
	defer client.Close()
	fromGo := func() (float64, error) {
		reports, err := c[:1].all(order{Calls: *calls})
		return reports[0].Rate, err
	}
	overHTTP := func() (float64, error) {
		return rateOf(*calls, func(ctx context.Context, key, id string) error {
			_, err := entityclient.AskOnce(ctx, client.In(group), key, id, add{N: 1})
			return err
		})
	}
	var inside, outside callCost
	for range callRounds {
		if err := errors.Join(c.addRound(&inside, fromGo), c.addRound(&outside, overHTTP)); err != nil {
			return err
		}
	}
	fmt.Printf("from Go:   %v\nover HTTP: %v\nratio of the rates at %d callers: %.2f\n", inside, outside, parallelCalls, outside.rate/inside.rate)
	return nil
}

// A callCost has the means of all rounds.
type callCost struct {
	rate            float64
	members, client time.Duration // CPU for one call
}

func (c callCost) String() string {
	return fmt.Sprintf("%.0f calls/s; CPU of a call: %d µs in the members, %d µs in the client", c.rate, c.members.Microseconds(), c.client.Microseconds())
}

func (c cluster) addRound(cost *callCost, round func() (float64, error)) error {
	before, err1 := c.all(order{})
	own := usedCPU()
	rate, err2 := round()
	own = usedCPU() - own
	after, err3 := c.all(order{})
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	count := time.Duration(max(1, rate*calls.Seconds()*callRounds))
	cost.rate, cost.client = cost.rate+rate/callRounds, cost.client+own/count
	for i := range after {
		cost.members += (after[i].CPU - before[i].CPU) / count
	}
	return nil
}
