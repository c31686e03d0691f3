// Package agentcheck is not for users: it answers HAProxy's agent checks. HAProxy connects and sends one line, "active UNIT" or "standby
// UNIT". The answer is "up" if the member holds that role, and else "down" with the reason.
//
// The port takes no orders and asks for no password. HAProxy keeps the last answer of an agent that is silent, so a server needs a health
// check besides: see docs/operate/balancers.md.
package agentcheck

import (
	"bufio"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/links/descriptors"
)

const (
	maxQuestion    = 512 // bytes
	maxConnections = 256
	patience       = time.Second // for the question, and then for the answer
	acceptPause    = 50 * time.Millisecond
)

// Holds returns nil if the member holds the role for the unit at this instant, and else the reason. It must not wait.
type Holds func(unit string, role app.Role) error

// Serve answers checks until l is closed. It returns when all connections have ended.
func Serve(l net.Listener, holds Holds) {
	var answering sync.WaitGroup
	defer answering.Wait()
	l = descriptors.Latest(l, maxConnections)
	for {
		conn, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			time.Sleep(acceptPause)
			continue
		}
		answering.Go(func() { converse(conn, holds) })
	}
}

// converse ignores errors: without a whole question the answer is down, and nobody is left to tell that an answer was lost.
func converse(conn net.Conn, holds Holds) {
	defer conn.Close()
	_ = conn.SetReadDeadline(time.Now().Add(patience))
	question, _ := bufio.NewReaderSize(conn, maxQuestion).ReadSlice('\n')
	_ = conn.SetWriteDeadline(time.Now().Add(patience))
	_, _ = io.WriteString(conn, answer(string(question), holds)+"\n")
}

func answer(question string, holds Holds) string {
	var role app.Role
	words := strings.Fields(question)
	if !strings.HasSuffix(question, "\n") || len(words) != 2 || role.UnmarshalText([]byte(words[0])) != nil {
		return `down #want agent-send "active UNIT\n" or "standby UNIT\n"`
	}
	if err := holds(words[1], role); err != nil {
		return "down #" + err.Error()
	}
	return "up"
}
