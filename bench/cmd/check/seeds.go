package main

import (
	"math/rand/v2"
	"strconv"
)

// freshSeeds runs the property tests and the simulation with seeds drawn now. A failure prints its seed.
func (r *runner) freshSeeds() error {
	if err := r.do("env", "RAPID_SEED=0", "go", "test", "-vet=off", "-count=1", "-timeout=30m", "-run", ".", "./..."); err != nil {
		return err
	}
	first := strconv.FormatUint(1_000_000+rand.Uint64N(1_000_000_000), 10)
	return r.do("go", "test", "-vet=off", "-count=1", "-timeout=60m", "-run", "^TestOperations$", "./cluster/gendactest", "-first", first, "-seeds", "2000")
}
