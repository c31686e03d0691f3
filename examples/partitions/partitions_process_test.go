//go:build process

package main

import (
	"testing"

	"github.com/gendac/gendac/examples/internal/stage/stagetest"
)

func TestTheOthersShareWhatWasLost(t *testing.T) {
	stagetest.Tells(t, []string{"-pairs", "40"},
		`m1 to m5 start, with 40 pairs`,
		`all are active: (m\d \d+(, )?)+`,
		`all have a standby`,
		`kill -9 m1`,
		`its \d+ pairs are active elsewhere, the last one \d+ ms after the kill`,
		`now: (m[2-5] \d+(, )?)+; no other pair has moved`,
		`all have a standby again`,
	)
}
