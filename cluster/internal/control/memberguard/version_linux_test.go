package memberguard

import (
	"runtime/debug"
	"testing"
)

func TestAGuardOfAnotherVersionOfTheModuleIsRefused(t *testing.T) {
	ours := versionIn(&debug.BuildInfo{Main: debug.Module{Path: "example.com/till", Version: "v2.0.0"}, Deps: []*debug.Module{{Path: module, Version: "v0.4.0"}}})
	for version, passes := range map[string]bool{"v0.4.0": true, "(devel)": true, "v0.3.0": false} {
		theirs := versionIn(&debug.BuildInfo{Main: debug.Module{Path: module, Version: version}})
		if err := compareVersions("gendac", theirs, ours); (err == nil) != passes {
			t.Errorf("%s: %v", version, err)
		}
	}
}
