//go:build process

package main

import (
	"testing"

	"github.com/gendac/gendac/examples/internal/stage/stagetest"
)

func TestBillingGoesBackToWhereItBelongs(t *testing.T) {
	stagetest.Tells(t, nil,
		`cp1, cp2 and cp3 start; billing belongs on cp1`,
		`billing runs on cp1: (normal|takeover.*)`,
		`kill -9 cp1: it has a second to come back`,
		`billing runs on cp[23]: failover\(cp1\), after \d{4,}\.\d ms`, // not before its second is over
		`cp1 starts again`,
		`billing runs on cp1: takeover\(cp[23]\), after \d+\.\d ms`,
		`an operator bars cp1 from billing`,
		`billing runs on cp[23]: takeover\(cp1\), after \d+\.\d ms`,
		`the bar is done; the operator takes it back`,
		`billing runs on cp1: takeover\(cp[23]\), after \d+\.\d ms`,
	)
}
