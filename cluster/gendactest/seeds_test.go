//go:build !race

package gendactest

// defaultSeeds keeps go test short. The check plays 300.
const defaultSeeds = 40
