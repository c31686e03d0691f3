package main

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// keptBackup is a file of format 1, which every later release has to restore. Its folder says how it was made.
const keptBackup = "../../internal/storage/archive/testdata/format-1.backup"

// anyClock lets a test restore the kept backup on a machine whose clock is behind it.
const anyClock = "--epochs-above=1"

func TestARefusedRestoreChangesNothing(t *testing.T) {
	good, otherSpec := readPage(t, keptBackup), write(t, goodSpec)
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"good": good, "torn": good[:len(good)-1], "empty": "", "export": "gendac dictionary backup, format 1\n",
		"newer": strings.Replace(good, "format 1", "format 3", 1),
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, dir := range []string{"state", "running", "damaged"} {
		if status, _, stderr := gendac(t, "restore", "good", "--data", dir, anyClock); status != exitOK {
			t.Fatal(stderr)
		}
	}
	running, err := disk.Lock("running/gendac.cluster")
	foreign, openErr := disk.Open("foreign/gendac.cluster", disk.Owner{Cluster: "bank", Group: "gendac.cluster", Member: "a1"}, 1)
	snapshots, _ := filepath.Glob("damaged/gendac.cluster/snapshot-*")
	if err := errors.Join(err, openErr, foreign.Close(), os.Truncate(snapshots[0], 300)); err != nil {
		t.Fatal(err)
	}
	defer running.Close()
	before := filesBelow(t, ".")
	for args, want := range map[string]string{
		"torn":                              "incomplete or damaged",
		"empty":                             "not a file of gendac backup",
		"export":                            "gendac dict import",
		"newer":                             `format "3"`,
		"missing":                           "no such file",
		".":                                 "not usable as a member's data directory",
		"damaged":                           "damaged data",
		"foreign":                           "has not received the dictionary",
		"running":                           "stop the member first",
		"good --data running":               "stop the member first",
		"good --data foreign":               `of cluster "bank"`,
		"good --name b1":                    `belongs to member "a1"`,
		"good --name x1 --data new":         `"x1": not a member`,
		"good --cluster bank":               "is of cluster shop",
		"good --expect 4":                   "expect 4",
		"good --epochs-above 9999999999999": "epochs above 9999999999999",
		"good -f " + otherSpec:              `of cluster "demo"`,
	} {
		status, _, stderr := gendac(t, strings.Fields("restore --data state "+anyClock+" "+args)...)
		if status == exitOK || !strings.Contains(stderr, want) {
			t.Errorf("restore %s: %d %q, want %q", args, status, stderr, want)
		}
		if !maps.Equal(before, filesBelow(t, ".")) || exists("new") {
			t.Fatalf("restore %s has changed files", args)
		}
	}
	if status, stdout, stderr := gendac(t, "restore", "good", "--data", "damaged", anyClock); status != exitOK || !strings.Contains(stdout, "former state") {
		t.Errorf("over a damaged directory: %d %s%s", status, stdout, stderr)
	}
}
