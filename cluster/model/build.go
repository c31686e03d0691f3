package model

import (
	"cmp"
	"runtime/debug"
)

// cluster/packaging sets these with the linker's -X.
var version, commit string

// Build returns the version and the commit of this program. Each is empty if the build has not recorded it.
func Build() (itsVersion, itsCommit string) {
	if info, ok := debug.ReadBuildInfo(); ok {
		itsVersion = info.Main.Version
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				itsCommit = s.Value
			}
		}
	}
	return cmp.Or(version, itsVersion), cmp.Or(commit, itsCommit)
}
