//go:build process && linux

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// A cable leads to a server. While it is pulled, it accepts connections and passes nothing on.
type cable struct {
	port     int
	isPulled atomic.Bool
}

func newCable(t *testing.T, to string) *cable {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	rig.Check(t, err)
	context.AfterFunc(t.Context(), func() { listener.Close() })
	c := &cable{port: listener.Addr().(*net.TCPAddr).Port}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			context.AfterFunc(t.Context(), func() { client.Close() })
			if c.isPulled.Load() {
				continue
			}
			server, err := net.Dial("tcp", to)
			if err != nil {
				client.Close()
				continue
			}
			go c.pass(client, server)
			go c.pass(server, client)
		}
	}()
	return c
}

func (c *cable) pass(from, to net.Conn) {
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if c.isPulled.Load() {
			return
		}
		if _, failure := to.Write(buf[:n]); err != nil || failure != nil {
			to.Close()
			return
		}
	}
}

// A till is one process of examples/shop/postgres.
type till struct {
	trial
	binary, source string
	process        *rig.Process
}

func (m *till) open() {
	cmd := exec.Command(m.binary, "--data", m.path("shop.state"), "-f", m.path("shop.yaml"), "--name", "m1", "--admin", "")
	cmd.Env = []string{"DATABASE_URL=" + m.source}
	m.process = rig.Talk(m.t, cmd)
}

func (m *till) shut() {
	_ = m.process.Process.Signal(syscall.SIGTERM)
	_ = m.process.Wait()
}

func (m *till) deposit(wallet string, cents int) (string, error) {
	_, err := fmt.Fprintln(m.process.In, "deposit", wallet, cents)
	m.must(err)
	return m.process.Line(patience), nil
}

// adds waits until each wallet takes a write and has a balance, and then adds 1.
func (m *till) adds(balance int) {
	m.t.Helper()
	for _, wallet := range []string{"ann", "bob", "cy", "di"} {
		_, err := await(m.t.Context(), fmt.Sprintf("^%d$", balance), func(context.Context) (string, error) { return m.deposit(wallet, 0) })
		m.must(err)
		if got, _ := m.deposit(wallet, 1); got != strconv.Itoa(balance+1) {
			m.t.Fatalf("%s had %d, and has %s", wallet, balance, got)
		}
	}
}

func TestEntitiesOutliveASilentPrimaryASwitchoverAndARestore(t *testing.T) {
	ctx := t.Context()
	program, err := rig.Build("../shop/postgres", ".", "-mod=mod")
	rig.Check(t, err)
	s := newShop(t)
	first := newCable(t, net.JoinHostPort(hosts["a1"], s.port))
	s.must(os.WriteFile(s.path("shop.yaml"), fmt.Appendf(nil, `cluster: shop
members: {m1: {addr: %q}}
applications: {wallets: {}}
groups: [{name: wallets, copies: 3, run: [wallets]}]
timing: {lease: 3s, start_after: 4s}
`, rig.Addr(t)), 0o600))
	_, err = s.local(ctx, "a1", "create schema production authorization shop")
	s.must(err)
	m := &till{trial: s, binary: program, source: fmt.Sprintf(
		"host=127.0.0.1,%s port=%d,%s target_session_attrs=read-write connect_timeout=2 user=shop password=%s dbname=postgres search_path=production",
		hosts["b1"], first.port, s.port, s.password)}
	m.open()
	defer m.shut()
	m.adds(0)

	first.isPulled.Store(true)
	s.must(s.end("a1", syscall.SIGKILL))
	m.adds(1)

	first.isPulled.Store(false)
	s.must(s.start("a1"))
	s.must(s.awaitStandby(ctx, "a1"))
	_, err = s.order(ctx, "switchover", "db", "--wait", patience.String())
	s.must(err)
	m.adds(2)

	server := []string{"-h", s.path("a1"), "-p", s.port, "-d", "postgres"}
	s.as(s.program("pg_dump"), append(server, "--schema=production", "--format=custom", "-f", s.path("dump"))...)
	m.shut()
	m.open()
	m.adds(3)
	s.as(s.program("pg_restore"), append(server, "--clean", "--single-transaction", s.path("dump"))...)
	m.adds(3)
}
