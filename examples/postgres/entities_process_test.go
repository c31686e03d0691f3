//go:build process && linux

package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/gendac/gendac/cluster/porttest"
)

// A cable leads to a server. While it is pulled, it accepts connections and passes nothing on.
type cable struct {
	port     int
	isPulled atomic.Bool
}

func newCable(t *testing.T, to string) *cable {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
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
	in             io.WriteCloser
	out            *bufio.Scanner
	cmd            *exec.Cmd
}

func (m *till) open() {
	m.cmd = exec.CommandContext(m.t.Context(), m.binary, "-data", m.path("shop.state"), m.path("shop.yaml"), "m1")
	m.cmd.Env = []string{"DATABASE_URL=" + m.source}
	m.in, _ = m.cmd.StdinPipe()
	out, _ := m.cmd.StdoutPipe()
	m.out = bufio.NewScanner(out)
	m.must(m.cmd.Start())
}

func (m *till) shut() {
	m.in.Close()
	_ = m.cmd.Wait() // after a failure of the test it has been killed
}

func (m *till) deposit(wallet string, cents int) (string, error) {
	if _, err := fmt.Fprintln(m.in, "deposit", wallet, cents); err != nil || !m.out.Scan() {
		m.t.Fatalf("the shop has ended: %v", err)
	}
	return m.out.Text(), nil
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
	ctx, program := t.Context(), filepath.Join(t.TempDir(), "shop")
	if _, err := run(ctx, nil, "go", "build", "-C", "../shop/postgres", "-mod=mod", "-o", program, "."); err != nil {
		t.Fatal(err)
	}
	s := newShop(t)
	first := newCable(t, net.JoinHostPort(hosts["a1"], s.port))
	ports, err := porttest.Free(1)
	s.must(err)
	s.must(os.WriteFile(s.path("shop.yaml"), fmt.Appendf(nil, `cluster: shop
members: {m1: {addr: "127.0.0.1:%d"}}
applications: {wallet: {}}
groups: [{name: wallets, copies: 3, run: [wallet]}]
timing: {lease: 3s, start_after: 4s}
`, ports[0]), 0o600))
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
