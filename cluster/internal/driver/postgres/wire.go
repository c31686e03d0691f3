package postgres

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
)

// maxMessage bounds what the server may send at once. The driver's queries have short answers.
const maxMessage = 1 << 20

// A session is a way into the server of this machine.
type session struct {
	socket, user, database string
	walSender              bool   // it may also run IDENTIFY_SYSTEM, and counts against max_wal_senders in place of max_connections
	options                string // as on the server's command line
}

// ask runs statements one by one, and returns the rows of all. NULL is empty.
// It knows peer authentication only. Other machines are asked through psql, which has SCRAM and TLS.
func (s session) ask(ctx context.Context, statements ...string) ([][]string, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", s.socket)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	const version = "\x00\x03\x00\x00"
	parameters := []string{"user", s.user, "database", s.database, "application_name", "gendac-keeper", "options", s.options}
	if s.walSender {
		parameters = append(parameters, "replication", "database")
	}
	messages := [][]byte{message("", version+strings.Join(parameters, "\x00")+"\x00\x00")}
	for _, statement := range statements {
		messages = append(messages, message("Q", statement+"\x00"))
	}
	var all [][]string
	in := bufio.NewReader(conn)
	for _, m := range messages {
		if _, err := conn.Write(m); err != nil {
			return nil, err
		}
		rows, err := readAnswer(in)
		if err != nil {
			return nil, errors.Join(ctx.Err(), err)
		}
		all = append(all, rows...)
	}
	_, _ = conn.Write(message("X", "")) // a courtesy to the server's log
	return all, nil
}

// The codes with which a server refuses a session.
const (
	cannotConnectNow      = "57P03" // it starts, recovers or shuts down
	tooManyConnections    = "53300"
	notAuthorized         = "28000"
	insufficientPrivilege = "42501"
	noSuchDatabase        = "3D000"
	databaseClosed        = "55000"
)

// refusedWith says whether the server has ended a session with one of these codes. The failure of a single statement does not count.
func refusedWith(err error, codes ...string) bool {
	refusal, answered := errors.AsType[*serverError](err)
	return answered && refusal.fatal && slices.Contains(codes, refusal.code)
}

// A serverError is an error that the server has sent.
type serverError struct {
	code, text string
	fatal      bool // it ends the session
}

func (e *serverError) Error() string { return "the server says: " + e.text }

func errorField(body []byte, kind string) string {
	_, rest, _ := strings.Cut(string(body), "\x00"+kind)
	value, _, _ := strings.Cut(rest, "\x00")
	return value
}

func message(kind, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body))), body...)
}

// readAnswer reads until the server is ready for a query.
func readAnswer(in io.Reader) (rows [][]string, err error) {
	for {
		var head [5]byte
		if _, err := io.ReadFull(in, head[:]); err != nil {
			return nil, err
		}
		size := binary.BigEndian.Uint32(head[1:])
		if size < 4 || size > maxMessage {
			return nil, fmt.Errorf("the server sends a message of %d bytes", size)
		}
		body := make([]byte, size-4)
		if _, err := io.ReadFull(in, body); err != nil {
			return nil, err
		}
		switch head[0] {
		case 'Z':
			return rows, nil
		case 'R':
			if string(body) != "\x00\x00\x00\x00" {
				return nil, errors.New("the server wants a password on its local socket")
			}
		case 'E':
			return nil, &serverError{code: errorField(body, "C"), text: errorField(body, "M"), fatal: errorField(body, "V") == "FATAL"}
		case 'D':
			row, whole := parseRow(body)
			if !whole {
				return nil, errors.New("the server sends a malformed row")
			}
			rows = append(rows, row)
		}
	}
}

func parseRow(body []byte) (row []string, whole bool) {
	if len(body) < 2 {
		return nil, false
	}
	columns, body := int(binary.BigEndian.Uint16(body)), body[2:]
	for len(body) >= 4 {
		size := max(0, int(int32(binary.BigEndian.Uint32(body))))
		if size > len(body)-4 {
			return nil, false
		}
		row, body = append(row, string(body[4:4+size])), body[4+size:]
	}
	return row, len(body) == 0 && len(row) == columns
}

// shaped says whether rows begins with rows of at least these widths.
func shaped(rows [][]string, widths ...int) error {
	for i, width := range widths {
		if i >= len(rows) || len(rows[i]) < width {
			return fmt.Errorf("unexpected answer of the server: %q", rows)
		}
	}
	return nil
}
