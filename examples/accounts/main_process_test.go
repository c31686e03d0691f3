//go:build process

package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

var (
	patience  = rig.Patience{Within: 2 * time.Minute, Every: 100 * time.Millisecond}
	readyLine = regexp.MustCompile(`msg=ready member=(\S+) admin=(\S+)`)
)

type bank struct {
	*rig.Process
	name, addr string
}

func start(t *testing.T, home string, args ...string) *bank {
	cmd := exec.Command(rig.Program(t, "."), args...)
	cmd.Env = append(os.Environ(), "XDG_STATE_HOME="+home, "RUNTIME_DIRECTORY="+home, "STATE_DIRECTORY=")
	return &bank{Process: rig.Start(t, cmd)}
}

func ready(t *testing.T, banks ...*bank) {
	t.Helper()
	for _, b := range banks {
		patience.Until(t, "a member says that it is ready", func() bool { return readyLine.MatchString(b.Log.String()) })
		said := readyLine.FindStringSubmatch(b.Log.String())
		b.name, b.addr = said[1], said[2]
	}
}

// deposit repeats its request, as a client does, until it has an answer that counts.
func (b *bank) deposit(t *testing.T, key, id string, cents int) (reply string) {
	t.Helper()
	patience.Await(t, "an answer", func() (any, bool) {
		out, _ := exec.Command(rig.Tool(t, "curl", "curl"), "-s", "--noproxy", "*", "-w", " %{http_code}", "-H", "Idempotency-Key: "+id,
			"-d", fmt.Sprintf(`{"Cents": %d}`, cents), b.addr+"/v1/call/accounts/"+key+"/Deposit").Output()
		reply = strings.Join(strings.Fields(string(out)), " ")
		return reply, strings.HasSuffix(reply, " 200") || strings.HasSuffix(reply, " 422")
	})
	return reply
}

// TestBalancesSurviveAKill starts the program three times without flags, kills each process in turn, and then all.
func TestBalancesSurviveAKill(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	banks := []*bank{start(t, home), start(t, home), start(t, home)}
	other := start(t, home, "--cluster", "other")
	ready(t, banks[0], banks[1], banks[2], other)
	round := 0
	depositAt := func(b *bank) {
		t.Helper()
		round++
		for i := range 8 {
			if got, want := b.deposit(t, fmt.Sprint("ann", i), fmt.Sprint(round), 50), fmt.Sprint(50*round, " 200"); got != want {
				t.Fatalf("deposit %d at %s: %q, want %q", round, b.name, got, want)
			}
		}
	}
	depositAt(banks[0])
	if got := banks[1].deposit(t, "ann0", "overdraft", -51); !strings.Contains(got, "out of range") {
		t.Errorf("an overdraft: %q", got)
	}
	if got := other.deposit(t, "ann0", "1", 1); got != "1 200" {
		t.Errorf("another cluster on this machine: %q", got)
	}
	if page := rig.Run(t, "curl", "-sL", "--noproxy", "*", "-H", "Accept: text/html", banks[2].addr); !strings.Contains(page, "accounts") {
		t.Errorf("the page does not show the group:\n%s", page)
	}
	for i, b := range banks {
		b.Kill()
		depositAt(banks[(i+1)%3])
		banks[i] = start(t, home)
		if ready(t, banks[i]); banks[i].name != b.name {
			t.Fatalf("%s has come back as %s", b.name, banks[i].name)
		}
	}
	for _, b := range banks {
		b.Kill()
	}
	banks = []*bank{start(t, home), start(t, home)}
	ready(t, banks...)
	depositAt(banks[0])

	other.Signal(syscall.SIGINT)
	if status := other.Exit(time.Minute); status != 0 {
		t.Errorf("after Ctrl-C: exit status %d", status)
	}
}
