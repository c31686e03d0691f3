//go:build process && linux

package compat

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// TestAnOpenClusterIsClosed takes the upgrade step of the changelog on three machines, under writes and calls.
func TestAnOpenClusterIsClosed(t *testing.T) {
	t.Parallel()
	gendac(t, head) // not while members run
	c := newCluster(t)
	old, current := sharedProgram(t, "calls")
	c.programs, c.flags, c.network = map[string]string{latest: old, head: current}, map[string][]string{}, rig.Network(t, names...)
	for _, name := range names {
		c.admin[name] = "unix:" + filepath.Join(c.dir, name+".sock")
	}
	c.write("cluster.yaml", fileAt(c.network.Addr, "  reply: {}\n  wallets: {}\n", ", {name: reply, run: [reply]}, {name: wallets, copies: 4, run: [wallets]}"))
	c.write("secret", "the-secret-of-the-closed-cluster\n")
	c.start(latest, names...)
	c.settled(0)
	w := startWriters(c)

	c.stop(syscall.SIGTERM, "a")
	before := filesBelow(t, filepath.Join(c.dir, "a"))
	c.start(head, "a")
	if p := c.running["a"]; p.Exit(patience) != 2 || !strings.Contains(p.Log.String(), "--trust-network") {
		t.Errorf("without the step: %s", p.Log.String())
	}
	if !reflect.DeepEqual(filesBelow(t, filepath.Join(c.dir, "a")), before) {
		t.Error("a member that was refused has changed its directory")
	}
	c.start(latest, "a")

	for _, name := range names {
		c.settled(0)
		c.stop(syscall.SIGTERM, name)
		c.flags[name] = []string{"--trust-network"}
		c.start(head, name)
		c.settled(0)
		w.awaitMore()
		c.awaitMoreCalls()
	}
	if said := c.ask(head, "a", "doctor", 0); !strings.Contains(said, "3 of 3 members trust the network") {
		t.Errorf("the doctor says: %s", said)
	}
	for _, name := range names {
		c.running[name].Signal(syscall.SIGTERM)
		c.running[name].Exit(patience) // the last one has no majority to take its leave of
		c.flags[name] = []string{"--secret-file", "secret"}
		c.start(head, name)
		if name == "b" {
			c.ask(head, name, "ready --wait 60s", 0)
		}
	}
	c.settled(0)
	w.awaitMore()
	c.awaitMoreCalls()
	w.verify()
	c.verifyCalls()
	c.judge()
}

func filesBelow(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	rig.Check(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			files[path] = fmt.Sprint(rig.Must(d.Info()).ModTime(), string(rig.Must(os.ReadFile(path))))
		}
		return err
	}))
	return files
}
