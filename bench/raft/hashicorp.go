package main

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

// A machine is the state machine for hashicorp/raft. It takes no snapshots, which spares it work.
type machine struct{ state counters }

func (m *machine) Apply(entry *raft.Log) any {
	var a add
	if err := json.Unmarshal(entry.Data, &a); err != nil {
		return err
	}
	sum, _ := apply(&m.state, a)
	return sum
}

func (*machine) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (*machine) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }

func startHashicorp(dir string) (s system, _ error) {
	var (
		members []*raft.Raft
		voters  raft.Configuration
	)
	for _, id := range []raft.ServerID{"a", "b", "c"} {
		member, address, err := startMember(dir, id)
		if err != nil {
			return s, err
		}
		members, voters.Servers = append(members, member), append(voters.Servers, raft.Server{ID: id, Address: address})
	}
	leader := members[0] // only it knows the voters, so only it campaigns
	if err := leader.BootstrapCluster(voters).Error(); err != nil {
		return s, err
	}
	s.call = func(a add) error {
		data, err := json.Marshal(a)
		if err != nil {
			return err
		}
		return leader.Apply(data, 5*time.Second).Error()
	}
	s.stop = func() (err error) {
		for _, member := range members {
			err = errors.Join(err, member.Shutdown().Error())
		}
		return err
	}
	select {
	case <-leader.LeaderCh():
		return s, nil
	case <-time.After(30 * time.Second):
		return s, errors.New("hashicorp/raft has elected no leader")
	}
}

func startMember(dir string, id raft.ServerID) (*raft.Raft, raft.ServerAddress, error) {
	dir, err := os.MkdirTemp(dir, "wal")
	if err != nil {
		return nil, "", err
	}
	log, err := wal.Open(dir)
	if err != nil {
		return nil, "", err
	}
	cached, err := raft.NewLogCache(512, log)
	if err != nil {
		return nil, "", err
	}
	transport, err := raft.NewTCPTransport("127.0.0.1:0", nil, 3, 10*time.Second, io.Discard)
	if err != nil {
		return nil, "", err
	}
	cfg := raft.DefaultConfig()
	cfg.LocalID, cfg.LogOutput = id, io.Discard
	cfg.BatchApplyCh = true
	member, err := raft.NewRaft(cfg, &machine{}, cached, log, raft.NewDiscardSnapshotStore(), transport)
	return member, transport.LocalAddr(), err
}
