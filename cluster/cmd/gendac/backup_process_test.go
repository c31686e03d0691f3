//go:build process

package main

import "testing"

func TestTheBackupPagePrintsWhatItSays(t *testing.T) {
	t.Parallel()
	startShell(t).follow(t, readPage(t, "../../../docs/operate/backup.md"))
}
