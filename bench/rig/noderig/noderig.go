// Package noderig adds to the rig what needs the admin API. It is apart, so that the tests of the packages below that API can use the rig.
package noderig

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// A Member is a process that serves the admin API.
type Member struct {
	*rig.Process
	Admin string
}

// Start runs "gendac node" with an admin address of its own. Without --data its state is in a directory of the test, where a later
// member of that name finds it.
func Start(t testing.TB, name string, flags ...string) *Member {
	t.Helper()
	addr := rig.Addr(t)
	args := slices.Concat([]string{"node", "--name", name, "--admin", addr}, flags)
	cmd := exec.Command(rig.Program(t, rig.Command), args...)
	cmd.Env = append(cmd.Environ(), "STATE_DIRECTORY=", "XDG_STATE_HOME="+filepath.Dir(t.TempDir()))
	return &Member{rig.Start(t, cmd), addr}
}

// Status asks the member.
func (m *Member) Status(t testing.TB) (admin.Status, error) {
	return admin.Client{Addr: m.Admin}.Status(t.Context())
}

// Await asks the member until its status is as wanted. The test fails at once if the member has ended.
func (m *Member) Await(t testing.TB, p rig.Patience, what string, wanted func(admin.Status) bool) {
	t.Helper()
	p.Await(t, what, func() (any, bool) {
		s, err := m.Status(t)
		if err != nil && m.Process != nil && m.HasEnded() {
			t.Fatalf("%s: the member has ended with %v", what, m.ProcessState)
		}
		if err != nil {
			return err, false
		}
		return s, wanted(s)
	})
}
