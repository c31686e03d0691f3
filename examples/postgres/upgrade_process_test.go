//go:build process && linux && upgrade

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// debian has a directory for each release.
const debian = "/usr/lib/postgresql"

// inOwnMounts runs a test again in a mount namespace, and says whether this process is that run.
func inOwnMounts(t *testing.T) bool {
	t.Helper()
	const inside = "GENDAC_TEST_OWN_MOUNTS"
	if os.Getenv(inside) != "" {
		return true
	}
	t.Parallel()
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", "^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")
	again.Env, again.SysProcAttr = append(os.Environ(), inside+"=1"), &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	if out, err := again.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Fatalf("%v:\n%s", err, out)
	}
	return false
}

// ownReleases hides all releases but 15 from this mount namespace. The function that it returns shows 18 too.
func ownReleases(t *testing.T) (install18 func() error) {
	t.Helper()
	stage := t.TempDir()
	old, next := filepath.Join(stage, "15"), filepath.Join(debian, "18")
	rig.Check(t, errors.Join(os.Mkdir(old, 0o755), syscall.Mount(filepath.Join(debian, "15"), old, "", syscall.MS_BIND, "")))
	if err := syscall.Mount("tmpfs", debian, "tmpfs", 0, "mode=755"); err != nil {
		t.Fatal(errors.Join(err, syscall.Unmount(old, 0)))
	}
	shown := filepath.Join(debian, "15")
	rig.Check(t, errors.Join(os.Mkdir(shown, 0o755), syscall.Mount(old, shown, "", syscall.MS_BIND, ""), syscall.Unmount(old, 0)))
	return func() error {
		return errors.Join(os.Mkdir(next, 0o755), syscall.Mount(os.Getenv("GENDAC_POSTGRES_18"), next, "", syscall.MS_BIND, ""))
	}
}

// The step postgres of the release check runs this test. It needs root.
func TestTheGuideUpgradesPostgres(t *testing.T) {
	for name, bin := range map[string]string{"by_release": "", "with_bin": "\n      bin: " + debian + "/15/bin"} {
		t.Run(name, func(t *testing.T) {
			if inOwnMounts(t) {
				upgradeByTheGuide(t, strings.Replace(specification, "db.password", "db.password"+bin, 1))
			}
		})
	}
}

func upgradeByTheGuide(t *testing.T, specification string) {
	t.Helper()
	install18 := ownReleases(t)
	s := newTrial(t, specification, "postgres", "listen_addresses")
	s.psql = debian + "/15/bin/psql"
	s.must(s.begin(t.Context()))
	s.must(s.switchover(t.Context()))

	s.must(install18())
	text := rig.Read(s.t, s.path("cluster.yaml"))
	s.must(os.WriteFile(s.path("cluster.yaml"), []byte(strings.Replace(text, "/15/bin", "/18/bin", 1)), 0o600))
	s.follow("Upgrading to a new major release")
	s.takes("a1", "b1")
	s.awaitLocal("show server_version_num", `18\d+`, "a1", "b1")

	t.Log("a standby that still has the old data")
	s.must(s.end("b1", syscall.SIGTERM))
	s.as("sh", "-ec", `cd "$0"; rm -r data; mv data.15 data`, s.path("b1"))
	s.must(s.start("b1"))
	s.awaitOrder(`(?m)^b1 .*(another|holds the) (database|release).*\[db: standby`, "why", "db")
	s.must(s.reclone("b1"))
	s.takes("a1", "b1")
	s.awaitLocal("show server_version_num", `18\d+`, "a1", "b1")
	s.must(s.switchover(t.Context()))
}
