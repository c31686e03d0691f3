package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
)

// fleet runs the row in the simulation. Virtual time is only to be had in a test, so it needs the source of this module.
func fleet() error {
	workers := membersOr(1000)
	cmd := exec.CommandContext(context.Background(), "go", "test", "github.com/gendac/gendac/cluster/gendactest", "-v", "-count=1", "-timeout=0",
		"-run=^TestATenthOfAFleetIsReplaced$", fmt.Sprint("-fleet-workers=", workers), fmt.Sprint("-fleet-units=", cmp.Or(*units, 10*workers)))
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}
