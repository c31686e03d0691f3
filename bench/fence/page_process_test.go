//go:build process && linux

package fence

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/cluster/porttest"
)

// pageProgram runs the program of docs/fencing.md. It has to charge an account, and to shut older epochs out.
func pageProgram(t *testing.T, s fence.SQL, source string) {
	if _, err := s.DB.ExecContext(t.Context(), `CREATE TABLE account AS SELECT 0 AS paid, 5 AS due`); err != nil {
		t.Fatal(err)
	}
	dir := buildPageProgram(t)
	member := exec.CommandContext(t.Context(), filepath.Join(dir, "billing"), "solo")
	member.Dir, member.Env, member.Stderr = dir, []string{"DATABASE_URL=" + source, "STATE_DIRECTORY=" + dir}, os.Stderr
	if err := member.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = member.Wait() }) // the test's context has killed it
	for paid, began := 0, time.Now(); paid != 5; time.Sleep(20 * time.Millisecond) {
		if err := s.DB.QueryRowContext(t.Context(), `SELECT paid FROM account`).Scan(&paid); err != nil || time.Since(began) > time.Minute {
			t.Fatalf("the account is not charged: %v", err)
		}
	}
	if err := s.Admit(t.Context(), "books/billing", 1); !errors.Is(err, fence.ErrStale) {
		t.Errorf("an older epoch: %v", err)
	}
}

// buildPageProgram returns a directory with the program and its specification. The program needs more modules than this one lists, so it
// gets a copy of go.mod.
func buildPageProgram(t *testing.T) string {
	t.Helper()
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	_, code, _ := strings.Cut(read("../../docs/fencing.md"), "```go\n")
	code, _, _ = strings.Cut(code, "```")
	addr, err := porttest.Addr()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{
		"main.go":      strings.Replace(code, "import (", `import (_ "github.com/jackc/pgx/v5/stdlib"`, 1),
		"page.mod":     read("go.mod"),
		"page.sum":     read("go.sum") + read("../../go.sum"),
		"cluster.yaml": fmt.Sprintf("{cluster: page, members: {solo: {addr: %q}}, applications: {billing: {}}, groups: [{name: books, run: [billing]}]}", addr),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	build := exec.Command("go", "build", "-mod=mod", "-modfile", filepath.Join(dir, "page.mod"), "-o", filepath.Join(dir, "billing"), filepath.Join(dir, "main.go"))
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir
}
