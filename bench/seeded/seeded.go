// Package seeded gives property tests a fixed seed, so that a commit passes or fails the same way each time. Import it for that effect.
// With -rapid.seed=0 or RAPID_SEED=0 they explore at random.
package seeded

import (
	"flag"
	"os"

	_ "pgregory.net/rapid" // defines the flag
)

func init() {
	if _, given := os.LookupEnv("RAPID_SEED"); given {
		return
	}
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}
}
