//go:build !linux

package ocf

import (
	"os"
	"os/exec"
)

// No guard starts the driver here.

func inGroup(*exec.Cmd) {}

func tryLock(*os.File) bool { return false }

func tryShare(*os.File) bool { return false }
