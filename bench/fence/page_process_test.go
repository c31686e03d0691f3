//go:build process && linux

package fence

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/bench/rig"
)

// pageProgram runs the program of docs/applications/fencing.md. It has to charge an account, and to shut older epochs out.
func pageProgram(t *testing.T, s fence.SQL, source string) {
	execute(t, s.DB, `CREATE TABLE account AS SELECT 0 AS paid, 5 AS due`)
	dir := buildPageProgram(t)
	member := exec.Command(filepath.Join(dir, "billing"), "--admin", rig.Addr(t))
	member.Dir, member.Env = dir, []string{"DATABASE_URL=" + source, "HOME=" + dir}
	rig.Start(t, member)
	patience.Until(t, "the account is charged", func() bool { return numberFrom(t, s.DB, `SELECT paid FROM account`) == 5 })
	if err := s.Admit(t.Context(), "billing/billing", 1); !errors.Is(err, fence.ErrStale) {
		t.Errorf("an older epoch: %v", err)
	}
}

// buildPageProgram returns a directory with the program. The program needs more modules than this one lists, so it
// gets a copy of go.mod.
func buildPageProgram(t *testing.T) string {
	t.Helper()
	dir, code := t.TempDir(), rig.Find(t, "../../docs/applications/fencing.md", "(?s)```go\n(.*?)```")
	program := rig.Write(t, dir, "main.go", strings.Replace(code, "import (", `import (_ "github.com/jackc/pgx/v5/stdlib"`, 1), 0o600)
	modules := rig.Write(t, dir, "page.mod", rig.Read(t, "go.mod"), 0o600)
	rig.Write(t, dir, "page.sum", rig.Read(t, "go.sum")+rig.Read(t, "../../go.sum"), 0o600)
	rig.Run(t, "go", "build", "-mod=mod", "-modfile", modules, "-o", filepath.Join(dir, "billing"), program)
	return dir
}
