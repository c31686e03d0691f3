package memberguard

import (
	"debug/buildinfo"
	"fmt"
	"os/exec"
	"runtime/debug"
)

const module = "github.com/gendac/gendac"

// sameVersion refuses a program that was built with another version of this module: an earlier guard may prove an end that it has not checked.
// A program whose version is unknown, such as a script, passes.
func sameVersion(program string) error {
	path, _ := exec.LookPath(program) // its start tells what is wrong
	theirs, _ := buildinfo.ReadFile(path)
	ours, _ := debug.ReadBuildInfo()
	return compareVersions(program, versionIn(theirs), versionIn(ours))
}

func compareVersions(program, theirs, ours string) error {
	if theirs == "" || ours == "" || theirs == ours {
		return nil
	}
	return fmt.Errorf("guard: %s has gendac %s, and this program has %s: use the same version", program, theirs, ours)
}

// versionIn returns the version of this module in a build; empty if it is not recorded.
func versionIn(info *debug.BuildInfo) string {
	if info == nil {
		return ""
	}
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if m.Path == module && m.Replace == nil && m.Version != "(devel)" {
			return m.Version
		}
	}
	return ""
}
