package redis

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

const askPrimaryWithin = 3 * time.Second

// keepDiverged keeps the append-only files of a former primary, unless the active is known to have all of its writes. Hard links suffice,
// because the server begins new files when it takes the active's data.
func (s site) keepDiverged(active recipe.Activation) error {
	n, err := s.recall()
	member, _, _ := strings.Cut(n.heard, " ")
	wasPrimary := member == recipe.Own().Member && n.joined == n.heard
	if err != nil || !wasPrimary || !s.hasData() {
		return err
	}
	if s.isWithin(active, n.saved) {
		return nil
	}
	end, _ := s.logEnd()
	dir, label := s.path(logDir), fmt.Sprintf("%d-%d", end.Number, end.Size)
	return recipe.Keep(dir, label, func(target string) error { return recipe.CopyTree(context.Background(), dir, target, os.Link) })
}

// isWithin reports whether the active has continued this server's history from its last write or later.
func (s site) isWithin(active recipe.Activation, saved *position) bool {
	theirs, err := s.askPrimary(active.Host)
	if err != nil {
		fmt.Fprintf(os.Stderr, "redis: it is not known which writes %s has: %v\n", active.Member, err)
		return false
	}
	fork := forkOf(theirs)
	end, _ := s.logEnd()
	isSavedCurrent := saved != nil && saved.Log == end
	if isSavedCurrent && saved.History == fork.History && cmp.Or(saved.QuietFrom, saved.Offset) <= fork.Position {
		return true
	}
	mine, err := s.info()
	offset := mine.number("master_repl_offset") // zero after a restart
	return err == nil && mine["master_replid"] == fork.History && offset > 0 && offset <= fork.Position
}

func (s site) askPrimary(host string) (info, error) {
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(host, strconv.Itoa(s.Port)), askPrimaryWithin)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(askPrimaryWithin)); err != nil {
		return nil, err
	}
	text, err := s.askOver(conn, "INFO", "replication")
	return parseInfo(text), err
}
