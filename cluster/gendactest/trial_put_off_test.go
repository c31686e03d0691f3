package gendactest

import "testing"

// A standby takes over with the former definition, and a restart gives it the new one. The other unit must wait for that trial.
func TestARolloutWaitsForAUnitThatARestartHasRenewed(t *testing.T) {
	Run(t, parse(t, siteOf(4288)), services(), Operations(), Replay(`
		seed 4288
		1.96s kill leader: for 500ms
		3.337s restart shards/1
		4.1s redefine db`))
}
