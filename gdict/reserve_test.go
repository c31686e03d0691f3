package gdict_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestHalfOfTheReserveIsLentOnlyToThoseWhoAsk(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, _ *actor.ActorSystem) {
		dict := gdicttest.Start(t, gdict.MaxTotal(30_000), gdict.Reserve("own/", 20_000)).Dict()
		if _, err := dict.Store(t.Context(), "full", make([]byte, 9800)); err != nil {
			t.Fatal(err)
		}
		var writers sync.WaitGroup
		for i := range 100 {
			writers.Go(func() {
				_, _ = dict.Txn(t.Context(), gdict.If(gdict.UsingReserve()), gdict.Then(gdict.Store(fmt.Sprintf("lent/%03d", i), nil)))
			})
			writers.Go(func() { _, _ = dict.Store(t.Context(), fmt.Sprint("other/", i), nil) })
		}
		writers.Wait()
		_, err := dict.Store(t.Context(), "own/a", make([]byte, 9000))
		if lent, others := len(dict.View().FetchKeys("lent/")), len(dict.View().FetchKeys("other/")); lent != 50 || others != 0 || err != nil {
			t.Errorf("%d keys of 200 bytes have borrowed, and %d others have got in; %v", lent, others, err)
		}
	})
}
