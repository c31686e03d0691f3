package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

type postgres struct{}

func (postgres) user() string    { return "postgres" }
func (postgres) program() string { return "postgres" }
func (postgres) port() int       { return 5432 }

func (postgres) prepare(ctx context.Context, s *site) error {
	var failures []error
	for _, server := range servers {
		_, err := s.run(ctx, server, as("postgres", "psql", "-X", "-h", s.path(server), "-c",
			"set synchronous_commit = local; create role client login password '"+password+"'; create table log (id bigint); alter table log owner to client")...)
		if err == nil {
			return nil
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

func (p postgres) open(ctx context.Context, s *site, server string) (postgresSession, error) {
	config, err := pgx.ParseConfig("host=127.0.0.1 sslmode=disable user=client dbname=postgres password=" + password)
	if err != nil {
		return postgresSession{}, err
	}
	config.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) { return s.dial(ctx, server, p.port()) }
	conn, err := pgx.ConnectConfig(ctx, config)
	return postgresSession{conn}, err
}

func (p postgres) connect(ctx context.Context, s *site, server string) (session, error) {
	return p.open(ctx, s, server)
}

func (p postgres) replicated(ctx context.Context, s *site, server string, id int64) error {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	c, err := p.open(ctx, s, server)
	if err != nil {
		return err
	}
	defer c.close()
	return c.conn.QueryRow(ctx, "select id from log where id = $1 and pg_is_in_recovery()", id).Scan(&id)
}

type postgresSession struct{ conn *pgx.Conn }

func (c postgresSession) writable(ctx context.Context) error {
	var standby bool
	if err := c.conn.QueryRow(ctx, "select pg_is_in_recovery()").Scan(&standby); err != nil || !standby {
		return err
	}
	return errReadOnly
}

// write takes the timeline for the term. Scan returns when the server has committed.
func (c postgresSession) write(ctx context.Context, id int64) (uint64, error) {
	var timeline string
	if err := c.conn.QueryRow(ctx, "insert into log values ($1) returning left(pg_walfile_name(pg_current_wal_lsn()), 8)", id).Scan(&timeline); err != nil {
		return 0, err
	}
	return strconv.ParseUint(timeline, 16, 32)
}

func (c postgresSession) all(ctx context.Context) (ids []int64, err error) {
	err = c.conn.QueryRow(ctx, "select array_agg(id) from log").Scan(&ids)
	return ids, err
}

func (c postgresSession) close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = c.conn.Close(ctx) // the server may be gone
}

type redis struct{}

func (redis) user() string                         { return "redis" }
func (redis) program() string                      { return "redis-server" }
func (redis) port() int                            { return 6379 }
func (redis) prepare(context.Context, *site) error { return nil }

func (r redis) open(ctx context.Context, s *site, server string) (redisSession, error) {
	conn, err := s.dial(ctx, server, r.port())
	if err != nil {
		return redisSession{}, err
	}
	c := redisSession{conn, bufio.NewReader(conn)}
	if _, err = c.do(ctx, "AUTH "+password); err != nil {
		c.close()
	}
	return c, err
}

func (r redis) connect(ctx context.Context, s *site, server string) (session, error) {
	return r.open(ctx, s, server)
}

func (r redis) replicated(ctx context.Context, s *site, server string, id int64) error {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	c, err := r.open(ctx, s, server)
	if err != nil {
		return err
	}
	defer c.close()
	has, err := c.do(ctx, fmt.Sprint("SISMEMBER log ", id))
	if err == nil && (has[0] != "1" || !errors.Is(c.writable(ctx), errReadOnly)) {
		err = fmt.Errorf("%s is no replica with the write %d", server, id)
	}
	return err
}

type redisSession struct {
	conn net.Conn
	in   *bufio.Reader
}

// do sends an inline command, and returns the strings and numbers of the reply, none of which may have several lines.
func (c redisSession) do(ctx context.Context, command string) (words []string, err error) {
	defer context.AfterFunc(ctx, c.close)()
	if _, err := fmt.Fprint(c.conn, command, "\r\n"); err != nil {
		return nil, err
	}
	for left := 1; left > 0; left-- {
		line, err := c.in.ReadString('\n')
		if err != nil {
			return nil, err
		}
		rest := strings.TrimSpace(line[1:])
		switch line[0] {
		case '-':
			return nil, errors.New(rest)
		case '*':
			n, _ := strconv.Atoi(rest)
			left += n
			continue
		case '$':
			if rest, err = c.in.ReadString('\n'); err != nil {
				return nil, err
			}
		}
		words = append(words, strings.TrimSpace(rest))
	}
	return words, nil
}

func (c redisSession) writable(ctx context.Context) error {
	role, err := c.do(ctx, "ROLE")
	if err == nil && role[0] != "master" {
		return errReadOnly
	}
	return err
}

func (c redisSession) write(ctx context.Context, id int64) (uint64, error) {
	_, err := c.do(ctx, fmt.Sprint("SADD log ", id))
	return 0, err
}

func (c redisSession) all(ctx context.Context) (ids []int64, err error) {
	words, err := c.do(ctx, "SMEMBERS log")
	for _, word := range words {
		id, bad := strconv.ParseInt(word, 10, 64)
		ids, err = append(ids, id), errors.Join(err, bad)
	}
	return ids, err
}

func (c redisSession) close() { c.conn.Close() }
