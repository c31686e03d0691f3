//go:build process

package main

import (
	"testing"

	"github.com/gendac/gendac/examples/internal/stage/stagetest"
)

func TestTheSparesTakeOver(t *testing.T) {
	stagetest.Tells(t, nil,
		`m1 to m6 start: four are to work, two to be spare`,
		`crew/1 works on m\d, crew/2 works on m\d, crew/3 works on m\d, crew/4 works on m\d`,
		`kill -9 (m\d) (m\d)`,
		`crew/1 works on m\d, failover\(m\d\), after \d+\.\d ms`,
		`crew/2 works on m\d, failover\(m\d\), after \d+\.\d ms`,
		`alarm: crew: few-spares: 0 of 2 spares are left`,
		`m\d and m\d are back, as spares: the alarm is over`,
		`nothing else has moved`,
	)
}
