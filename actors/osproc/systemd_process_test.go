//go:build process && linux

package osproc_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
)

// The unit of a member kills what that has left in its cgroup.
func TestTheUnitOfAMemberSparesWhatIsDetached(t *testing.T) {
	t.Parallel()
	for _, cgroups := range []string{"on", "off"} {
		t.Run("cgroups="+cgroups, func(t *testing.T) {
			t.Parallel()
			asRoot(t)
			unit, dir := filepath.Join(delegate(t, &syscall.Credential{}), "member.service"), t.TempDir()
			rig.Check(t, os.Mkdir(unit, 0o755))
			t.Cleanup(func() { eventually(t, "an empty unit", func() bool { return os.Remove(unit) == nil }) })
			opened := rig.Must(os.Open(unit))
			defer opened.Close()
			inUnit := func(cmd *exec.Cmd) *exec.Cmd {
				cmd.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(opened.Fd())}
				cmd.Env = append(os.Environ(), "GENDAC_CGROUP="+cgroups, "SERVICE_RESULT=success")
				return cmd
			}
			cmd := inUnit(member{App: database(dir), Lease: roleLease, Maintained: true}.command())
			member, left := awaitStarted(t, rig.Talk(t, cmd)).Process, inUnit(exec.CommandContext(t.Context(), "sleep", "1000"))
			rig.Check(t, left.Start())
			go func() { _ = left.Wait() }()
			pid := pidOf(t, dir)
			rig.Check(t, member.Kill())
			if out, err := inUnit(exec.Command("sh", "../../cluster/systemd/units/await-guards")).CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
			gone(t, []int{left.Process.Pid}, 30*time.Second)
			newSite(t, database(dir)).start(app.Active, 2)
			if pidOf(t, dir) != pid {
				t.Error("the service was killed")
			}
		})
	}
}
