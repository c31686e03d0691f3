//go:build process && linux

package osproc_test

import (
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/rig"
)

// No test may get the main thread: the runtime cannot end it, and /proc/net would go on showing the network that the test has left it in.
func init() { runtime.LockOSThread() }

// inItsOwnNetwork gives this test, and all that it starts, a network with one interface.
func inItsOwnNetwork(t *testing.T, device string) {
	t.Helper()
	asRoot(t)
	runtime.LockOSThread() // for good: the runtime ends the thread with the test
	rig.Need(t, "a network namespace", unix.Unshare(unix.CLONE_NEWNET))
	rig.Run(t, "ip", "link", "add", device, "type", "bridge")
	rig.Run(t, "ip", "addr", "add", "10.0.0.1/24", "dev", device)
	rig.Run(t, "ip", "link", "set", device, "up")
}

func has(t *testing.T, device, address string) bool {
	t.Helper()
	i, err := net.InterfaceByName(device)
	rig.Check(t, err)
	all, err := i.Addrs()
	rig.Check(t, err)
	return slices.ContainsFunc(all, func(a net.Addr) bool { return a.String() == address })
}

func TestAnAddressAloneIsTakenGivenBackAndLostWithItsInterface(t *testing.T) {
	inItsOwnNetwork(t, "lan0")
	cfg := config("")
	cfg.Command, cfg.VIP = nil, &osproc.VIP{Address: netip.MustParsePrefix("10.0.0.7/24")}
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	if !has(t, "lan0", "10.0.0.7/24") {
		t.Fatal("it runs, and its address is not there")
	}
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	if has(t, "lan0", "10.0.0.7/24") {
		t.Error("it has stopped, and its address is still there")
	}
	var l lease.Lease
	failed := make(chan error, 1)
	ctx, leave := app.Enter(app.Entry{
		Role: app.Active, Lease: &l, Term: l.Extend(time.Now(), time.Now().Add(2*leaseTime)), Fail: func(err error) { failed <- err },
	})
	defer leave()
	if err := b.app.Start(ctx, app.Start{Role: app.Active, Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	rig.Run(t, "ip", "link", "del", "lan0") // which it notices when the lease is renewed, and so before that has ended
	if err := rig.Receive(t, failed, soon, "failure"); !strings.Contains(err.Error(), "vip 10.0.0.7/24: no such device") {
		t.Errorf("without its interface: %v", err)
	}
	cfg.VIP.Interface = "lan1"
	if got := refused(t, cfg); !strings.Contains(got, "vip 10.0.0.7/24: interface lan1: Link not found") {
		t.Errorf("with an interface that is not there: %s", got)
	}
	cfg.VIP.Interface = ""
	if got := refused(t, cfg); !strings.Contains(got, "no interface has an address in the network of 10.0.0.7: name the interface") {
		t.Errorf("without an interface: %s", got)
	}
}

func addressAlone(address, device string) osproc.Config {
	cfg := config("")
	cfg.Command, cfg.VIP = nil, &osproc.VIP{Address: netip.MustParsePrefix(address), Interface: device}
	return cfg
}

func TestAVIPIsNotTheSourceOfTheMachinesConnections(t *testing.T) {
	inItsOwnNetwork(t, "lan0")
	rig.Run(t, "ip", "link", "set", "lo", "up")
	rig.Run(t, "ip", "addr", "add", "fd00::1/64", "dev", "lan0", "nodad")
	for _, c := range []struct{ vip, peer, own string }{
		{"fd00::7/64", "fd00::6", "fd00::1"}, {"fd00::9/128", "fd00::8", "fd00::1"}, {"10.0.0.7/24", "10.0.0.6", "10.0.0.1"}, {"10.0.0.9/28", "10.0.0.8", "10.0.0.1"},
	} {
		cfg := addressAlone(c.vip, "")
		put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
		if route := string(rig.Must(exec.Command("ip", "route", "get", c.peer).Output())); !strings.Contains(route, "src "+c.own+" ") {
			t.Errorf("with %s: %s", c.vip, route)
		}
		server := rig.Must(net.Listen("tcp", netip.AddrPortFrom(cfg.VIP.Address.Addr(), 0).String()))
		server.Close()
	}
}

func TestAVIPTakesNoAddressOfTheMachineAlong(t *testing.T) {
	inItsOwnNetwork(t, "lan0")
	for _, device := range []string{"all", "lan0"} { // of this thread's namespace
		rig.Check(t, os.WriteFile("/proc/sys/net/ipv4/conf/"+device+"/promote_secondaries", []byte("0"), 0))
	}
	b := put(t, addressAlone("10.0.1.7/24", "lan0"), app.Start{Role: app.Active, Epoch: 1})
	rig.Run(t, "ip", "addr", "add", "10.0.1.1/24", "dev", "lan0", "valid_lft", "3600", "preferred_lft", "3600") // as by DHCP, after the VIP
	rig.Must(b.app.Stop(b.ctx))
	for _, own := range []string{"10.0.0.1/24", "10.0.1.1/24"} {
		if got := refused(t, addressAlone(own, "lan0")); !strings.Contains(got, "this machine has "+own+" as an address of its own") {
			t.Error(got)
		}
		if !has(t, "lan0", own) {
			t.Errorf("%s is gone", own)
		}
	}
}

func TestAVIPFailsWithoutACarrier(t *testing.T) {
	t.Parallel()
	inItsOwnNetwork(t, "lan0")
	rig.Run(t, "ip", "link", "add", "front", "up", "type", "veth", "peer", "name", "switch")
	cfg := addressAlone("10.0.1.7/24", "front")
	if got := refused(t, cfg); !strings.Contains(got, "interface front has no carrier") {
		t.Errorf("a start without a carrier: %s", got)
	}
	rig.Run(t, "ip", "link", "set", "switch", "up")
	b := newBench(t, cfg, 2*leaseTime)
	b.start(app.Active, 1)
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(leaseTime / 10) {
			b.renew()
		}
	}()
	cut := time.Now()
	rig.Run(t, "ip", "link", "set", "switch", "down")
	if err := rig.Receive(t, b.failed, soon, "failure"); !strings.Contains(err.Error(), "interface front has no carrier") || has(t, "front", "10.0.1.7/24") {
		t.Errorf("after the loss of the carrier: %v", err)
	}
	if took := time.Since(cut); took < 2*time.Second {
		t.Errorf("it failed after %v, within the grace", took)
	}
}
