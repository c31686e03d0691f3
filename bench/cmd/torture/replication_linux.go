package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
)

const (
	replicationPort = "7999" // in the member's own network namespace, so cuts stop replication too
	fetchWithin     = 500 * time.Millisecond
)

// replication uses no proxy, whatever the environment says.
var replication = &http.Client{Transport: &http.Transport{}, Timeout: fetchWithin}

// A fetchRequest asks an activation for its entries, and confirms those that the standby has.
type fetchRequest struct {
	Database, Member string
	Epoch            uint64
	Ends             map[string]int
}

// A fetchReply has the entries after those that both logs share.
type fetchReply struct {
	Shared  int
	Entries []string
}

// replicas are a member's copies, by database.
type replicas map[string]*replica

// host opens the logs in dir, serves them until the process ends, and registers their applications.
func (rs replicas) host(cfg node.Config, dir string, tell func(event)) error {
	for _, database := range databaseNames {
		r, err := openReplica(dir, database, cfg.Name, tell)
		if err != nil {
			return err
		}
		rs[database] = r
		cfg.Apps[database] = func() app.App { return &server{replica: r} }
	}
	listener, err := net.Listen("tcp", ":"+replicationPort)
	if err != nil {
		return err
	}
	go func() { _ = (&http.Server{Handler: rs, ReadHeaderTimeout: patience}).Serve(listener) }()
	return nil
}

func (rs replicas) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var asked fetchRequest
	if json.NewDecoder(req.Body).Decode(&asked) != nil || rs[asked.Database] == nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	reply, ok := rs[asked.Database].serve(asked)
	if !ok {
		w.WriteHeader(http.StatusConflict)
		return
	}
	_ = json.NewEncoder(w).Encode(reply) // the standby asks again
}

// serve also answers after a demotion, so that a switchover gets the final entries.
func (r *replica) serve(asked fetchRequest) (reply fetchReply, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role == app.FoundStopped || r.term.standbys == nil || r.term.epoch != asked.Epoch {
		return reply, false
	}
	for history, end := range r.ends() {
		reply.Shared = max(reply.Shared, min(end, asked.Ends[history]))
	}
	reply.Entries = slices.Clone(r.log[reply.Shared:])
	r.term.standbys[asked.Member] = progress{reply.Shared, time.Now()}
	return reply, true
}

// fetch brings the log up to date with the upstream.
func (s *server) fetch(ctx context.Context, mayRewind bool) error {
	r := s.replica
	r.mu.Lock()
	asked := fetchRequest{Database: r.database, Member: r.member, Epoch: s.upstream.Epoch, Ends: r.ends()}
	r.mu.Unlock()
	reply, err := asked.send(ctx, s.upstream.Host)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.server != s || ctx.Err() != nil {
		return errors.New("the standby has ended")
	}
	if reply.Shared < len(r.log) {
		if !mayRewind {
			return errors.New("the logs have diverged")
		}
		r.tell(event{Kind: rewound, At: clock(), Database: r.database, Member: r.member, Log: asked.Ends, Position: reply.Shared})
		if err := r.truncate(reply.Shared); err != nil {
			return err
		}
	}
	r.term, r.caughtUp = activation{}, s
	return r.append(reply.Entries...)
}

func (asked fetchRequest) send(ctx context.Context, host string) (reply fetchReply, err error) {
	if host == "" {
		return reply, errors.New("the active has no address")
	}
	body, _ := json.Marshal(asked) // it is made of strings and numbers
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+net.JoinHostPort(host, replicationPort), bytes.NewReader(body))
	if err != nil {
		return reply, err
	}
	res, err := replication.Do(req)
	if err != nil {
		return reply, err
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode != http.StatusOK {
		return reply, errors.New("the upstream answers " + res.Status)
	}
	err = json.NewDecoder(res.Body).Decode(&reply)
	return reply, err
}
