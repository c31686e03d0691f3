package agentcheck

import (
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/gendac/gendac/actors/app"
)

func activeForOne(unit string, role app.Role) error {
	if unit == "billing/1" && role == app.Active {
		return nil
	}
	return errors.New("not here")
}

// A line that is cut short is no question: "billing/1" may be the beginning of "billing/12".
func FuzzOnlyAWholeQuestionForAHeldRoleIsUp(f *testing.F) {
	for _, seed := range []string{"active billing/1\n", "active billing/1\r\n", "active billing/1", "standby billing/1\n", "active x\n", ""} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, question string) {
		up := strings.HasSuffix(question, "\n") && strings.Join(strings.Fields(question), " ") == "active billing/1"
		if got := answer(question, activeForOne); up && got != "up" || !up && !strings.HasPrefix(got, "down #") {
			t.Errorf("%q: %q", question, got)
		}
	})
}

type pipes struct {
	net.Listener
	conns chan net.Conn
}

func (p pipes) Accept() (net.Conn, error) {
	if conn, open := <-p.conns; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) dial() net.Conn {
	client, server := net.Pipe()
	p.conns <- server
	return client
}

func TestSilentStrangersKeepNoCheckOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, served := pipes{conns: make(chan net.Conn)}, make(chan struct{})
		go func() { Serve(l, activeForOne); close(served) }()
		oldest := l.dial()
		for range maxConnections {
			l.dial()
		}
		if got, _ := io.ReadAll(oldest); len(got) > 0 {
			t.Errorf("the oldest connection has kept its place: %q", got)
		}
		check := l.dial()
		_, _ = io.WriteString(check, "active billing/1\n")
		if got, err := io.ReadAll(check); string(got) != "up\n" {
			t.Errorf("%q, %v", got, err)
		}
		close(l.conns)
		<-served
	})
}
