package replicated

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

type customer struct {
	Name    string
	Balance int64
	Opened  time.Time
	Tags    []string
}

// BenchmarkLargeState times the work for which calls wait when a state has 500,000 keys.
func BenchmarkLargeState(b *testing.B) {
	sample := func(i int) customer {
		return customer{fmt.Sprint("customer ", i), int64(i), time.Unix(int64(i), 0).UTC(), []string{"new", "retail"}}
	}
	benchmarkState(b, "numbers", func(i int) int { return i })
	benchmarkState(b, "texts", func(i int) string { return fmt.Sprintf("%0100d", i) })
	benchmarkState(b, "structs", sample)
	benchmarkState(b, "pointers", func(i int) *customer { return new(sample(i)) })
	type noted struct {
		Balance int64
		Notes   map[string]string `json:",omitempty"`
	}
	benchmarkState(b, "omitted maps", func(i int) noted { return noted{Balance: int64(i)} })
}

func benchmarkState[V any](b *testing.B, name string, value func(int) V) {
	type state struct{ Items map[string]V }
	b.Run(name, func(b *testing.B) {
		replica := Of("large", func(*state, int) (int, error) { return 0, nil }).New().(*behaviour[state, int, int])
		replica.state.Items = map[string]V{}
		random := rand.New(rand.NewPCG(1, 2))
		for i := range 500_000 {
			replica.state.Items[fmt.Sprintf("customer/%x", random.Uint64())] = value(i)
		}
		b.Run("checkpoint", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := replica.checkpoint(); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run("json.Marshal alone", func(b *testing.B) {
			for b.Loop() {
				if _, err := json.Marshal(replica.state); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run("digest", func(b *testing.B) {
			for b.Loop() {
				replica.StateDigest()
			}
		})
	})
}
