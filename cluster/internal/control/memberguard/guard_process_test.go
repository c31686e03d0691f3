//go:build process && linux

package memberguard_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/control/memberguard"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/model"
)

// memberVariable makes this test binary a member with a guard. It holds a memberConfig.
const memberVariable = "GENDAC_GUARD_TEST_MEMBER"

var patience = rig.Patience{Within: 30 * time.Second, Every: 10 * time.Millisecond}

type memberConfig struct {
	Peer string // its address
	TLS  *remoting.TLS
	// Door is where the guard reaches the peer.
	Door string
	Note memberguard.Note
}

func init() {
	if text := os.Getenv(memberVariable); text != "" {
		var c memberConfig
		fmt.Fprintln(os.Stderr, json.Unmarshal([]byte(text), &c), member(c))
		os.Exit(1)
	}
}

// member starts a process that is none of the guard's concern, and a grandchild by it, says their numbers, and waits for its own end.
func member(c memberConfig) error {
	secret := memberguard.NewSecret()
	r := rig.Must(remoting.Start(actor.NewActorSystem(), remoting.Config{Name: "a", Cluster: "test", Incarnation: 7, TLS: c.TLS, Seal: remoting.SealOf(secret)}))
	peers := map[string]string{"a": r.Addr(), "b": c.Peer}
	g := rig.Must(memberguard.Start(memberguard.Config{
		Self: model.Member{Name: "a", Incarnation: 7}, Cluster: "test", Secret: secret, TLS: c.TLS, Within: time.Minute, Logger: slog.Default(),
		Note: c.Note,
	}))
	g.SetLease(10 * time.Second)
	g.Meet(map[string]string{"a": r.Addr(), "b": c.Door})
	cmd := exec.Command("sh", "-c", "echo $$; sleep 600 & echo $!; wait") // in this order: the end of sleep ends both
	cmd.Stdout = os.Stdout
	if err := cmd.Start(); err != nil {
		return err
	}
	r.SetPeers(peers)
	r.Open()
	return cmd.Wait()
}

// TestAGuardSpeaksWhenNothingRunsAnyMore: not when its member is killed, nor when a child of that is, but when the last grandchild has ended. The guard
// that was there first is killed before, and its successor knows of processes that are older than itself.
func TestAGuardSpeaksWhenNothingRunsAnyMore(t *testing.T) {
	playGuard(t, "", func(peer string) string { return peer })
}

// The note is a pipe that nobody reads, so opening it blocks.
func TestAGuardSpeaksThoughItsDiskHangs(t *testing.T) {
	note := filepath.Join(t.TempDir(), "7")
	rig.Check(t, syscall.Mkfifo(note, 0o600))
	playGuard(t, memberguard.Note(note), func(peer string) string { return peer })
	if text := rig.Must(os.ReadFile(note)); len(text) == 0 {
		t.Error("the guard has not filled the note")
	}
}

func TestAGuardWaitsForAPeerThatTakesASecondToAccept(t *testing.T) {
	playGuard(t, "", func(peer string) string {
		door := rig.Must(net.Listen("tcp", "127.0.0.1:0"))
		t.Cleanup(func() { door.Close() })
		go func() {
			for in, err := door.Accept(); err == nil; in, err = door.Accept() {
				go relayLate(in, peer)
			}
		}()
		return door.Addr().String()
	})
}

func relayLate(in net.Conn, to string) {
	defer in.Close()
	time.Sleep(time.Second)
	if out, err := net.Dial("tcp", to); err == nil {
		defer out.Close()
		go func() { _, _ = io.Copy(in, out) }()
		_, _ = io.Copy(out, in)
	}
}

func playGuard(t *testing.T, note memberguard.Note, doorOf func(peer string) string) {
	t.Helper()
	authority := keyringtest.New(t)
	system := actor.NewActorSystem(actor.WithDeadLetterThrottleInterval(time.Millisecond))
	b, err := remoting.Start(system, remoting.Config{Name: "b", Cluster: "test", TLS: authority.Issue(t, "b")})
	if err != nil {
		t.Fatal(err)
	}
	events := make(chan remoting.LinkEvent, 10)
	b.Links(func(ev remoting.LinkEvent) { events <- ev })
	b.Open()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := b.Stop(ctx); err != nil {
			t.Error(err)
		}
	})

	cmd := rig.Talk(t, rig.Self(memberVariable+"="+string(rig.Must(json.Marshal(memberConfig{b.Addr(), authority.Issue(t, "a"), doorOf(b.Addr()), note})))))
	var children [2]int
	for i := range children {
		children[i], err = strconv.Atoi(cmd.Line(patience.Within))
		rig.Check(t, err)
	}
	if ev, up := next(t, events).(remoting.LinkUp); !up || ev.Peer.Name != "a" {
		t.Fatalf("%v", ev)
	}
	first := guardOf(t, cmd.Process.Pid, 0)
	kill(t, first)
	guardOf(t, cmd.Process.Pid, first)
	time.Sleep(300 * time.Millisecond) // it has yet to get its orders

	kill(t, cmd.Process.Pid)
	_ = cmd.Wait()
	if ev, down := next(t, events).(remoting.LinkDown); !down || ev.Ended {
		t.Fatalf("%+v while children live", ev)
	}
	for _, child := range children {
		select {
		case ev := <-events:
			t.Fatalf("%+v while %v live", ev, children)
		case <-time.After(200 * time.Millisecond):
		}
		kill(t, child)
	}
	if ev, down := next(t, events).(remoting.LinkDown); !down || !ev.Ended || !ev.Refused {
		t.Fatalf("%+v when all had ended", ev)
	}
}

func next(t *testing.T, events <-chan remoting.LinkEvent) remoting.LinkEvent {
	t.Helper()
	return rig.Receive(t, events, patience.Within, "an event")
}

func kill(t *testing.T, pid int) {
	t.Helper()
	rig.Check(t, syscall.Kill(pid, syscall.SIGKILL))
}

// guardOf waits for a guard of a member that is not a former one, and has its orders.
func guardOf(t *testing.T, member, former int) (pid int) {
	t.Helper()
	patience.Until(t, "a guard", func() bool {
		all, _ := exec.Command("pgrep", "-x", "member-guard", "-P", strconv.Itoa(member)).Output()
		pid, _ = strconv.Atoi(strings.TrimSpace(string(all)))
		return pid > 0 && pid != former
	})
	return pid
}

func TestCloseEndsAGuardThatDoesNotRun(t *testing.T) {
	g := rig.Must(memberguard.Start(memberguard.Config{Cluster: "test", Logger: slog.Default()}))
	pid := guardOf(t, os.Getpid(), 0)
	rig.Check(t, syscall.Kill(pid, syscall.SIGSTOP))
	g.Close()
	patience.Until(t, "the guard is gone", func() bool { return !rig.Alive(pid) })
}
