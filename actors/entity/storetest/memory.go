package storetest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/storage"
)

// A Memory is a store for tests, which fails as a database does. Give it to entity.Config.Store on all members of a simulated cluster,
// and call its faults from any goroutine. Each fault ends the one before it.
type Memory struct {
	name string

	mu        sync.Mutex
	data      *tables
	confirmed *tables // what the standby has while replication stalls; otherwise nil
	fault     fault
	ended     chan struct{}     // closed when that fault ends; nil without one
	failovers int               // so far
	opened    map[string]uint64 // the latest epoch of each unit whose Open was acknowledged
}

var _ storage.Redactor = (*Memory)(nil)

type fault uint8

const (
	healthy fault = iota
	refusing
	stalling
	unreplicated
)

var memories atomic.Uint64

// NewMemory returns an empty store.
func NewMemory() *Memory {
	return &Memory{name: fmt.Sprint("memory/", memories.Add(1)), data: newTables(), opened: map[string]uint64{}}
}

// Refuse makes every request fail at once with storage.ErrUnavailable, as if the server were down.
func (m *Memory) Refuse() { m.begin(refusing) }

// Stall makes every request wait until the fault or its context ends, as if the server were silent.
func (m *Memory) Stall() { m.begin(stalling) }

// StallReplication makes every write wait for a synchronous standby that does not answer. A write whose context ends fails, and yet
// reads show it. Heal makes such writes durable, and Failover loses them.
func (m *Memory) StallReplication() { m.begin(unreplicated) }

// Heal ends the present fault.
func (m *Memory) Heal() { m.begin(healthy) }

// Failover ends the present fault, and loses the writes that StallReplication has kept from being acknowledged.
func (m *Memory) Failover() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.confirmed != nil {
		m.data = m.confirmed
	}
	m.failovers++
	m.change(healthy)
}

// Backup returns a function that takes the store back to what it has now, as a restore does, or a failover to an asynchronous standby.
func (m *Memory) Backup() (restore func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	backup := m.data.clone()
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.data = backup.clone()
		if m.confirmed != nil {
			m.confirmed = backup.clone()
		}
	}
}

func (m *Memory) begin(f fault) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.change(f)
}

// change is called with mu held.
func (m *Memory) change(f fault) {
	if m.ended != nil {
		close(m.ended)
	}
	m.fault, m.ended, m.confirmed = f, nil, nil
	if f != healthy {
		m.ended = make(chan struct{})
	}
	if f == unreplicated {
		m.confirmed = m.data.clone()
	}
}

var errFailover = errors.New("storetest: the connection was lost in a failover")

// request calls do with mu held, unless a fault keeps the request from the data.
func (m *Memory) request(ctx context.Context, isWrite bool, do func() error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for failovers := m.failovers; m.fault == stalling || (m.fault == unreplicated && isWrite); {
		ended := m.ended
		m.mu.Unlock()
		select {
		case <-ended:
		case <-ctx.Done():
		}
		m.mu.Lock()
		switch {
		case m.failovers != failovers:
			return errFailover
		case ctx.Err() != nil && m.fault == unreplicated:
			_ = do() // its caller has gone
			return ctx.Err()
		case ctx.Err() != nil:
			return ctx.Err()
		}
	}
	if m.fault == refusing {
		return fmt.Errorf("%w: connection refused", storage.ErrUnavailable)
	}
	return do()
}

// Open implements storage.Store.
func (m *Memory) Open(ctx context.Context, owner storage.Owner) (string, error) {
	tenant, _ := storage.TenantOf(ctx)
	err := m.request(ctx, true, func() error {
		if m.data.epochs[owner.Unit] < m.opened[owner.Unit] {
			delete(m.opened, owner.Unit)
			return fmt.Errorf("%w: it has forgotten that %s has opened it", storage.ErrWentBack, owner.Unit)
		}
		err := m.data.open(owner, tenant.Cluster)
		if err == nil && m.fault != unreplicated {
			m.opened[owner.Unit] = owner.Epoch
		}
		return err
	})
	return m.name, err
}

// Load implements storage.Store.
func (m *Memory) Load(ctx context.Context, of storage.Address) (r storage.Record, err error) {
	err = m.request(ctx, false, func() error {
		r = m.data.records[of]
		return nil
	})
	return r, err
}

// Reply implements storage.Store.
func (m *Memory) Reply(ctx context.Context, of storage.Address, id string) (value []byte, err error) {
	err = m.request(ctx, false, func() error {
		value = m.data.replies[replyID{of, id}].Value
		return nil
	})
	return value, err
}

// ReplyIDs implements storage.IDLister.
func (m *Memory) ReplyIDs(ctx context.Context, of storage.Address, limit int) (ids []string, isAll bool, err error) {
	err = m.request(ctx, false, func() error {
		for stored := range m.data.replies {
			if stored.of == of {
				ids = append(ids, stored.id)
			}
		}
		return nil
	})
	return ids[:min(limit, len(ids))], len(ids) <= limit, err
}

// Commit implements storage.Store.
func (m *Memory) Commit(ctx context.Context, owner storage.Owner, change storage.Change) (version uint64, err error) {
	err = m.request(ctx, true, func() (err error) {
		version, err = m.data.commit(owner, change)
		return err
	})
	return version, err
}

// Inbox implements storage.Store.
func (m *Memory) Inbox(ctx context.Context, q storage.InboxQuery) (page []storage.Message, err error) {
	err = m.request(ctx, false, func() error {
		page = m.data.inbox(q)
		return nil
	})
	return page, err
}

// Due implements storage.Store.
func (m *Memory) Due(ctx context.Context, q storage.DueQuery) (page []storage.Wake, err error) {
	err = m.request(ctx, false, func() error {
		page = m.data.due(q)
		return nil
	})
	return page, err
}

// Forget implements storage.Store.
func (m *Memory) Forget(ctx context.Context, owner storage.Owner, before time.Time) error {
	return m.request(ctx, true, func() error {
		for id, r := range m.data.replies {
			if id.of.Group == owner.Group && r.At.Before(before) {
				delete(m.data.replies, id)
			}
		}
		return nil
	})
}

// Redact implements storage.Redactor.
func (m *Memory) Redact(ctx context.Context, owner storage.Owner, key string, value []byte) error {
	return m.request(ctx, true, func() error {
		if err := m.data.checkEpoch(owner); err != nil {
			return err
		}
		for id, r := range m.data.replies {
			if id.of == (storage.Address{Group: owner.Group, Key: key}) {
				r.Value = value
				m.data.replies[id] = r
			}
		}
		return nil
	})
}
