//go:build process

package main

import "testing"

func TestTheBackupPagePrintsWhatItSays(t *testing.T) {
	t.Parallel()
	pageRun{startShell(t), newPortMap()}.follow(t, readPage(t, "../../../docs/backup.md"))
}
