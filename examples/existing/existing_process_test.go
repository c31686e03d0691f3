//go:build process

package main

import (
	"fmt"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/bench/rig"
)

// TestAnExistingProgramGainsACluster runs it as its comment says. A client that is no member and knows only protoactor's remote pays at a
// member that does not have the till, before and after the one that has it is killed.
func TestAnExistingProgramGainsACluster(t *testing.T) {
	binary := rig.Program(t, ".")
	tills := make(chan int, 10) // the processes that have the till
	paid, members := map[string]*atomic.Int64{}, map[string]*exec.Cmd{}
	for name, port := range map[string]string{"a1": "8121", "b1": "8122", "w1": "8123"} {
		member := exec.Command(binary, name, port)
		paid[name] = &atomic.Int64{}
		payments := paid[name]
		member.Stdout = rig.EachLine(func(line string) {
			if strings.HasSuffix(line, "} <nil>") {
				payments.Add(1)
			}
			pid := 0
			if _, err := fmt.Sscanf(line, "the till is here, in process %d", &pid); err == nil {
				tills <- pid
			}
		})
		rig.Start(t, member)
		members[name] = member
	}
	allPay := func(except int) {
		t.Helper()
		for name, payments := range paid {
			if before := payments.Load(); members[name].Process.Pid != except {
				rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Until(t, name+" pays with a struct", func() bool { return payments.Load() > before })
			}
		}
	}
	client := actor.NewActorSystem()
	remote.NewRemote(client, remote.Configure("127.0.0.1", 0)).Start()
	pay := func() int64 {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
			taken, err := client.Root.RequestFuture(actor.NewPID("127.0.0.1:8123", "to-active/till/till"), wrapperspb.Int64(1), 5*time.Second).Result()
			if sum, is := taken.(*wrapperspb.Int64Value); err == nil && is {
				return sum.GetValue()
			}
		}
		t.Fatal("nobody answers")
		return 0
	}
	first := rig.Receive(t, tills, time.Minute, "somebody has the till")
	if once, again := pay(), pay(); again <= once {
		t.Errorf("paid twice: %d, %d", once, again)
	}
	allPay(0)
	if err := syscall.Kill(first, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if second := rig.Receive(t, tills, time.Minute, "somebody has the till"); second == first {
		t.Error("the till is in the process that was killed")
	}
	pay()
	allPay(first)
}
