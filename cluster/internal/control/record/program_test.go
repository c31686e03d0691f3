package record

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/actors/app"
)

func TestWhatAProgramRuns(t *testing.T) {
	few, many := app.Registry{"billing": nil, "web": nil}, app.Registry{}
	for i := range maxApps + 1 {
		many[fmt.Sprintf("app-%04d", i)] = nil
	}
	for _, c := range []struct {
		program *Program
		name    string
		command bool
		want    bool
	}{
		{nil, "billing", false, true},
		{NewProgram(few, false), "billing", false, true},
		{NewProgram(few, false), "reports", false, false},
		{NewProgram(few, false), "reports", true, false},
		{NewProgram(few, true), "reports", true, true},
		{NewProgram(few, true), "reports", false, false},
		{NewProgram(many, false), "reports", false, true}, // it may be one of those that are not named
	} {
		if got := c.program.Runs(c.name, c.command); got != c.want {
			t.Errorf("%+v runs %s, which has a command: %v: %v, want %v", c.program, c.name, c.command, got, c.want)
		}
	}
}
