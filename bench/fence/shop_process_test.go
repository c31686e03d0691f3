//go:build process && linux

package fence

import (
	"bufio"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/porttest"
)

// A shopMember is a process of examples/shop.
type shopMember struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.Writer
	out *bufio.Scanner
}

func (m *shopMember) do(line string) string {
	m.t.Helper()
	if _, err := fmt.Fprintln(m.in, line); err != nil || !m.out.Scan() {
		m.t.Fatalf("%s: the member has ended: %v", line, err)
	}
	return m.out.Text()
}

func (m *shopMember) says(line, want string) {
	m.t.Helper()
	if got := m.do(line); got != want {
		m.t.Fatalf("%s: %q, wanted %q", line, got, want)
	}
}

// awaits repeats a line that changes nothing.
func (m *shopMember) awaits(line, want string) {
	m.t.Helper()
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		got := m.do(line)
		if got == want {
			return
		}
		if time.Since(began) > time.Minute {
			m.t.Fatalf("%s: %q, wanted %q", line, got, want)
		}
	}
}

// startShop builds the program in a directory below examples/shop, and starts its three members.
func startShop(t *testing.T, program string, env ...string) (members []*shopMember) {
	const example = "../../examples/shop"
	dir := t.TempDir()
	binary, file := filepath.Join(dir, "shop"), filepath.Join(dir, "cluster.yaml")
	if out, err := exec.Command("go", "build", "-C", filepath.Join(example, program), "-mod=mod", "-o", binary, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	text, err1 := os.ReadFile(filepath.Join(example, "cluster.yaml"))
	ports, err2 := porttest.Free(3)
	what := string(text)
	for i, port := range ports {
		what = strings.Replace(what, fmt.Sprintf(`:715%d"`, i+1), fmt.Sprintf(`:%d"`, port), 1)
	}
	if err := errors.Join(err1, err2, os.WriteFile(file, []byte(what), 0o600)); err != nil {
		t.Fatal(err)
	}
	for i := range ports {
		m := &shopMember{t: t, cmd: exec.CommandContext(t.Context(), binary, "-data", dir, "-expire", "4s", file, fmt.Sprint("m", i+1))}
		m.cmd.Env = env
		m.in, _ = m.cmd.StdinPipe()
		out, _ := m.cmd.StdoutPipe()
		if err := m.cmd.Start(); err != nil {
			t.Fatal(err)
		}
		m.out = bufio.NewScanner(out)
		t.Cleanup(func() { _ = m.cmd.Wait() }) // it is killed
		members = append(members, m)
	}
	return members
}

// shopStory sells tea, lets trouble happen while an order is open, and then kills a member while another is.
func shopStory(t *testing.T, members []*shopMember, trouble func()) {
	m := members[1]
	for _, order := range []string{"o1", "o2", "o3"} {
		m.awaits("status "+order, "unknown")
	}
	m.awaits("deposit ann 0", "0")
	m.awaits("restock tea 0 0", "0")
	m.says("deposit ann 500", "500")
	m.says("restock tea 10 120", "10")
	m.says("order o1 ann tea 2", "reserving")
	m.says("pay o1", "paying")
	m.awaits("deposit shop 0", "240")
	m.says("order o2 ann tea 3", "reserving")
	trouble()
	m.awaits("status o2", "expired")
	m.awaits("restock tea 0 0", "8")
	m.awaits("status o3", "unknown")
	m.says("order o3 ann tea 4", "reserving")
	m.awaits("status o3", "open")
	if err := members[0].cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	m.awaits("restock tea 0 0", "8") // nobody has asked for the order
	m.awaits("status o3", "expired")
	m.awaits("status o1", "paid")
	m.awaits("deposit ann 0", "260")
}

func TestTheShopOnTheDictionary(t *testing.T) {
	t.Parallel()
	shopStory(t, startShop(t, "."), func() {})
}

func TestTheShopOnPostgresThroughItsCrash(t *testing.T) {
	t.Parallel()
	source, crash := startCrashablePostgres(t)
	members := startShop(t, "postgres", "DATABASE_URL="+source)
	epochs := func() (all string) {
		db, err := sql.Open("pgx", source)
		if err == nil {
			err = db.QueryRowContext(t.Context(), `SELECT string_agg(unit || '=' || epoch, ' ' ORDER BY unit) FROM gendac_entity_unit`).Scan(&all)
			err = errors.Join(err, db.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	shopStory(t, members, func() {
		before := epochs()
		crash(func() {
			if said := members[1].do("deposit bob 5"); !strings.Contains(said, "the store is unavailable") {
				t.Errorf("while the database is down: %q", said)
			}
			time.Sleep(4 * time.Second) // the open order expires meanwhile
		})
		members[1].awaits("deposit bob 0", "0")
		members[1].awaits("status o2", "expired")
		for _, unit := range strings.Fields(before) {
			if after := epochs(); !strings.Contains(after, unit) {
				t.Errorf("the units have moved from %s to %s", before, after)
			}
		}
	})
}
