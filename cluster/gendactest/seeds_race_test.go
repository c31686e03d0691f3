//go:build race

package gendactest

const defaultSeeds = 15
