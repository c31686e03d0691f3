package redis

import (
	"bufio"
	"errors"
	"io"
	"net"
	"strings"
	"time"
)

// A primary may be lost right after a replica has got its data. The replica must then be promotable without another probe of either.

// settleWithin is how long a promotion waits for settleHistory.
const settleWithin = 2 * time.Second

// settleHistory gives a new primary its lasting replication id, before a probe reports one. A server that has not replicated since its
// start changes the id when its first replica connects, and that replica does not learn the former. So the driver is the first, for a moment.
func (s site) settleHistory() error {
	const hasBacklog = "repl_backlog_active"
	if i, err := s.info(); err != nil || i[hasBacklog] == "1" {
		return err
	}
	password, err := s.note("password")
	if err != nil {
		return err
	}
	conn, err := net.Dial("unix", s.path("run", "socket"))
	if err != nil {
		return err
	}
	defer conn.Close() // the server then drops the snapshot that it has begun
	deadline := time.Now().Add(settleWithin)
	if err := conn.SetDeadline(deadline); err != nil {
		return err
	}
	in := bufio.NewReader(conn)
	for _, command := range [][]string{{"AUTH", password}, {"REPLCONF", "capa", "eof"}} { // with eof, no snapshot is written to the disk
		_, _ = io.WriteString(conn, encode(command...)) // the reply tells
		if _, err := readReply(in); err != nil {
			return err
		}
	}
	if _, err := io.WriteString(conn, encode("PSYNC", "?", "-1")); err != nil {
		return err
	}
	for ; time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		if i, err := s.info(); err != nil || i[hasBacklog] == "1" {
			return err
		}
	}
	return errors.New("PSYNC has had no effect")
}

// noteDeparture notes the history of a server that has just been made a replica of an activation. After a restart in place of the primary,
// the replica may have connected by itself.
func (s site) noteDeparture(activation string) error {
	i, err := s.info()
	if err != nil {
		return err
	}
	left := i["master_replid"]
	if i["master_link_status"] == "up" {
		left = "" // it has the primary's already
	}
	return s.write("left", strings.Join([]string{activation, i["run_id"], left}, "\n"))
}

// hasSynchronized says whether a replica has got the data of an activation, even if its link is down again. Only a synchronization that has
// succeeded changes the replication id of a running replica.
func (s site) hasSynchronized(activation string, i info) bool {
	text, _ := s.note("left") // without the note, only a link that is up shows it
	left, sameServer := strings.CutPrefix(text, activation+"\n"+i["run_id"]+"\n")
	follows := i["role"] == "slave" && strings.HasSuffix(activation, " "+i["master_host"])
	return sameServer && follows && i["loading"] == "0" && i["master_replid"] != left
}
