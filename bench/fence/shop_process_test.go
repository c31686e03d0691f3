//go:build process && linux

package fence

import (
	"database/sql"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
)

const shopExample = "../../examples/shop"

var patience = rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}

// A shopMember is a process of examples/shop.
type shopMember struct {
	noderig.Member
	t *testing.T
}

// startShopMember starts a process that has its state below home. Source is for the shop on PostgreSQL.
func startShopMember(t *testing.T, binary, home, source, adminAddr string, flags ...string) *shopMember {
	cmd := exec.Command(binary, append(flags, "--admin", adminAddr)...)
	cmd.Env = []string{"STATE_DIRECTORY=" + home, "RUNTIME_DIRECTORY=" + home, "DATABASE_URL=" + source}
	return &shopMember{noderig.Member{Process: rig.Talk(t, cmd), Admin: adminAddr}, t}
}

// buildIn builds the program of a directory within its own module, which this one is not.
func buildIn(t *testing.T, dir string, flags ...string) string {
	binary, err := rig.Build(dir, ".", flags...)
	rig.Check(t, err)
	return binary
}

func shopOnPostgres(t *testing.T) string { return buildIn(t, shopExample+"/postgres", "-mod=mod") }

// shopFile returns a copy of the shop's specification that has free ports.
func shopFile(t *testing.T) string {
	text := regexp.MustCompile(`127.0.0.1:\d+`).ReplaceAllStringFunc(rig.Read(t, shopExample, "cluster.yaml"), func(string) string { return rig.Addr(t) })
	return rig.Write(t, t.TempDir(), "cluster.yaml", text, 0o600)
}

func (m *shopMember) do(line string) string {
	m.t.Helper()
	_, err := fmt.Fprintln(m.In, line)
	rig.Check(m.t, err)
	return m.Line(patience.Within)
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
	patience.Await(m.t, fmt.Sprintf("%s: %q", line, want), func() (any, bool) {
		got := m.do(line)
		return got, got == want
	})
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
	members[0].Kill()
	m.awaits("restock tea 0 0", "8") // nobody has asked for the order
	m.awaits("status o3", "expired")
	m.awaits("status o1", "paid")
	m.awaits("deposit ann 0", "260")
}

// TestTheShopOnTheDictionary starts the shop three times without a file or a name.
func TestTheShopOnTheDictionary(t *testing.T) {
	t.Parallel()
	binary, home := buildIn(t, shopExample), t.TempDir()
	members := make([]*shopMember, 3)
	for i := range members {
		members[i] = startShopMember(t, binary, home, "", rig.Addr(t), "--expire", "4s")
	}
	for _, m := range members {
		m.Await(t, patience, "three voters that share the units", sharesAllUnits)
	}
	shopStory(t, members, func() {})

	members[1].Signal(syscall.SIGTERM) // its console is waiting for a line
	if status := members[1].Exit(patience.Within); status != 0 {
		t.Errorf("after SIGTERM: exit status %d", status)
	}
}

func sharesAllUnits(s admin.Status) bool {
	units := map[string]int{}
	for _, g := range s.Groups {
		if g.Phase != "running" {
			return false
		}
		units[g.Active]++
	}
	for _, m := range s.Members {
		if !m.Voter || units[m.Name] < len(s.Groups)/4 {
			return false
		}
	}
	return len(s.Members) == 3 && !s.Changing
}

func TestTheShopOnPostgresThroughItsCrash(t *testing.T) {
	t.Parallel()
	source, crash := startCrashablePostgres(t)
	binary, home, file := shopOnPostgres(t), t.TempDir(), shopFile(t)
	members := make([]*shopMember, 3)
	for i := range members {
		members[i] = startShopMember(t, binary, home, source, rig.Addr(t), "--expire", "4s", "-f", file, "--name", fmt.Sprint("m", i+1))
	}
	epochs := func() (all string) {
		db, err := sql.Open("pgx", source)
		if err == nil {
			err = db.QueryRowContext(t.Context(), `SELECT string_agg(unit || '=' || epoch, ' ' ORDER BY unit) FROM gendac_entity_unit WHERE unit NOT LIKE '/%'`).Scan(&all)
			err = errors.Join(err, db.Close())
		}
		rig.Check(t, err)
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
