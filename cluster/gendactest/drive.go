package gendactest

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// A drive is the disk of one name. It outlives the processes of that name.
type drive struct {
	id     uint64
	speed  *diskSpeed // nil: writes take no time. A folder goes by its parent
	parent *drive     // of the folder of a user's group: the disk that it is on

	mu      sync.Mutex
	kept    genleader.Stored
	image   []byte
	number  disk.Number
	ended   map[uint64]bool   // the notes of its processes, by incarnation: see memberguard.Note
	stalled time.Time         // until when no write ends
	slow    time.Duration     // what each write takes; zero unless a fault slows it down
	owner   *mountedDrive     // the latest process
	groups  map[string]*drive // the folders of users' groups
}

// A diskSpeed is how long the healthy disks of a run take for a write.
type diskSpeed struct {
	seed    uint64
	longest atomic.Int64 // a time.Duration
}

// draw returns how long a write that begins now takes to become durable, and how much later its process learns that.
func (s *diskSpeed) draw(driveID uint64) (untilDurable, untilKnown time.Duration) {
	if s == nil {
		return 0, 0
	}
	d := chance(s.seed, driveID, uint64(time.Now().UnixNano()))
	takes := d.between(0, time.Duration(s.longest.Load()), time.Microsecond)
	if d.roll(4) == 0 {
		return takes / 2, takes / 2
	}
	return takes, 0
}

// open gives the disk to a process. What an earlier one still writes is lost.
func (d *drive) open() *mountedDrive {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.owner = &mountedDrive{drive: d, lost: make(chan struct{})}
	return d.owner
}

func (d *drive) slowDown(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slow = max(0, d.slow+by)
}

func (d *drive) stall(last time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stalled = later(d.stalled, time.Now().Add(last))
}

// note records whether a process is proven to have ended. A member in memory has no drive, and keeps nothing.
func (d *drive) note(incarnation uint64, hasEnded bool) {
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ended == nil {
		d.ended = map[uint64]bool{}
	}
	d.ended[incarnation] = hasEnded
}

// formersOf implements assembly.Config.Formers.
func (d *drive) formersOf(incarnation uint64) map[uint64]bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	formers := maps.Clone(d.ended)
	delete(formers, incarnation)
	return formers
}

// driveOf returns the disk of a member, which is empty at first; nil in memory.
func (r *run) driveOf(name string) *drive {
	if r.drives[name] == nil && !r.inMemory {
		r.lastDrive++
		r.drives[name] = &drive{id: r.lastDrive, speed: &r.disks, groups: map[string]*drive{}}
	}
	return r.drives[name]
}

// A mountedDrive is a drive as one process has it open.
type mountedDrive struct {
	drive *drive
	lost  chan struct{} // closed when the process has ended
}

var _ genleader.Storage = (*mountedDrive)(nil)

func (s *mountedDrive) Log() genleader.Storage { return s }

func (s *mountedDrive) Open(group string) (genleader.Storage, error) {
	d := s.drive
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.owner != s {
		return nil, errKilled
	}
	if d.groups[group] == nil {
		d.groups[group] = &drive{id: d.id, parent: d}
	}
	return d.groups[group].open(), nil
}

func (s *mountedDrive) Number() (disk.Number, error) {
	s.drive.mu.Lock()
	defer s.drive.mu.Unlock()
	return s.drive.number, nil
}

// KeepNumber takes no time: its caller holds a mutex, and virtual time stands still while somebody waits for one.
func (s *mountedDrive) KeepNumber(n disk.Number) error {
	s.drive.mu.Lock()
	defer s.drive.mu.Unlock()
	if s.drive.owner != s {
		return os.ErrClosed
	}
	s.drive.number = n
	return nil
}

// KeepSpecification keeps nothing: simulated members always start with a file.
func (s *mountedDrive) KeepSpecification(*store.Specification) error { return nil }

func (s *mountedDrive) ID() uint64 { return s.drive.id }

func (s *mountedDrive) Load() (*genleader.Stored, error) {
	d := s.drive
	d.mu.Lock()
	defer d.mu.Unlock()
	kept := genleader.Stored{Snapshot: d.kept.Snapshot, Entries: slices.Clone(d.kept.Entries), State: d.kept.State}
	image := d.image
	kept.OpenImage = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(image)), nil }
	return &kept, kept.Settle()
}

// write waits for the disk, and then keeps what a process writes, if that has not been killed meanwhile.
func (s *mountedDrive) write(keep func(d *drive) error) error {
	d, device := s.drive, cmp.Or(s.drive.parent, s.drive)
	device.mu.Lock()
	takes := max(device.slow, time.Until(device.stalled))
	device.mu.Unlock()
	untilDurable, untilKnown := device.speed.draw(d.id)
	s.wait(takes + untilDurable)
	defer s.wait(untilKnown)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.owner != s {
		return errKilled
	}
	return keep(d)
}

// wait returns after a time, or when the process has ended.
func (s *mountedDrive) wait(takes time.Duration) {
	if takes > 0 {
		select {
		case <-time.After(takes):
		case <-s.lost:
		}
	}
}

func (s *mountedDrive) Save(writes []genleader.Write) error {
	return s.write(func(d *drive) error {
		for _, w := range writes {
			if w.Snapshot != nil {
				if err := d.draw(w.Image); err != nil {
					return err
				}
			}
			if err := d.kept.Add(w); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *mountedDrive) SaveSnapshot(snapshot *raftpb.Snapshot, image genleader.Image) (size uint64, err error) {
	err = s.write(func(d *drive) error {
		if err := d.draw(image); err != nil {
			return err
		}
		d.kept.Put(snapshot)
		size = uint64(len(d.image))
		return nil
	})
	return size, err
}

func (d *drive) draw(image genleader.Image) error {
	var b bytes.Buffer
	if _, err := image.WriteTo(&b); err != nil {
		return err
	}
	d.image = b.Bytes()
	return nil
}

func (s *mountedDrive) Close() error { return nil }

// lose is the end of the process that had the disk: what it was writing is lost.
func (d *drive) lose() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.owner == nil { // a folder that the process has not opened
		return
	}
	close(d.owner.lost)
	d.owner = nil
	for _, folder := range d.groups {
		folder.lose()
	}
}
