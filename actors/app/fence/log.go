package fence

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"iter"
	"math"
	"os"
	"strconv"
	"sync"
)

// A Log is a file to which the actives of a unit append records, one line each. It takes no lock: which records count follows
// from their order in the file. A record counts unless a newer epoch had opened the log before it. So an active that was paused
// at any moment neither harms its successor nor holds it up.
//
// The file system must put each append at the end, also between processes. Local ones do, NFS does not.
type Log struct {
	mu    sync.Mutex
	file  *os.File
	epoch uint64
	seen  reader
	at    int64 // seen has read the file up to here
}

// A Record is one line of a Log.
type Record struct {
	Epoch uint64
	Data  []byte
}

// OpenLog opens the log for an active of that epoch, and creates it for its owner alone if it is missing. Afterwards no record of an older epoch is
// added to those that count: read them now, with Records. It returns a *StaleError if a newer epoch has opened the log.
func OpenLog(path string, epoch uint64) (*Log, error) {
	if err := checkEpoch(path, epoch); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return nil, wrap(path, err)
	}
	l := &Log{file: f, epoch: epoch}
	if err := errors.Join(syncDir(path), l.append(nil)); err != nil {
		f.Close()
		return nil, err
	}
	return l, nil
}

// Append stores a record and returns when it is on the disk and counts. Data must not be empty, and must be one line; JSON is.
// A *StaleError means that the record does not count. After another error it may.
func (l *Log) Append(data []byte) error {
	if len(data) == 0 || bytes.IndexByte(data, '\n') >= 0 {
		return fmt.Errorf("fence: %s: a record must be one line that is not empty: %.40q", l.file.Name(), data)
	}
	return l.append(data)
}

// Close closes the file.
func (l *Log) Close() error { return l.file.Close() }

// append writes a line, and looks whether another epoch has opened the log before it. An epoch opens the log by an empty record.
func (l *Log) append(data []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	line := encode(l.epoch, data)
	if _, err := l.file.Write(append([]byte{'\n'}, line...)); err != nil { // first the end of a line that another one left torn
		return wrap(l.file.Name(), err)
	}
	if err := l.file.Sync(); err != nil {
		return wrap(l.file.Name(), err)
	}
	rest := bufio.NewReader(io.NewSectionReader(l.file, l.at, math.MaxInt64-l.at))
	for {
		next, err := rest.ReadBytes('\n')
		next, ended := bytes.CutSuffix(next, []byte{'\n'})
		l.at += int64(len(next))
		_, _, _ = l.seen.take(next) // what is damaged is the business of Records
		if bytes.Equal(next, line) {
			break
		}
		if err != nil {
			return wrap(l.file.Name(), fmt.Errorf("the record is not in the file; was that cut short? %w", err))
		}
		if ended {
			l.at++
		}
	}
	if l.epoch < l.seen.newest {
		return &StaleError{Unit: l.file.Name(), Epoch: l.epoch, Newest: l.seen.newest}
	}
	return nil
}

// Records returns the records that count, in order. A line that was never written to its end is left out: nobody was told that it
// is stored. For one that was damaged later there is an error, and the records after it follow.
func Records(log io.Reader) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		var seen reader
		lines := bufio.NewReader(log)
		for n := 1; ; n++ {
			line, end := lines.ReadBytes('\n')
			if end != nil && !errors.Is(end, io.EOF) {
				yield(Record{}, fmt.Errorf("fence: line %d of the log: %w", n, end))
				return
			}
			r, counts, err := seen.take(bytes.TrimSuffix(line, []byte{'\n'}))
			if err != nil {
				err = fmt.Errorf("fence: line %d of the log: %w", n, err)
			}
			if (counts || err != nil) && !yield(r, err) || end != nil {
				return
			}
		}
	}
}

// A reader decides which lines count.
type reader struct{ newest uint64 }

func (s *reader) take(line []byte) (r Record, counts bool, err error) {
	r, whole, err := decode(line)
	if !whole || err != nil || r.Epoch < s.newest {
		return Record{}, false, err
	}
	s.newest = r.Epoch
	return r, len(r.Data) > 0, nil
}

// ErrDamaged is a line of a log that is not what was written.
var ErrDamaged = errors.New("the line is damaged")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// encode returns a line: the checksum of the rest, the length of data, the epoch, data.
func encode(epoch uint64, data []byte) []byte {
	rest := fmt.Appendf(nil, "%d %d %s", len(data), epoch, data)
	return append(fmt.Appendf(nil, "%08x ", crc32.Checksum(rest, castagnoli)), rest...)
}

// decode reads what encode wrote. A line is not whole if its end is missing.
func decode(line []byte) (r Record, whole bool, err error) {
	fields := bytes.SplitN(line, []byte{' '}, 4)
	if len(fields) < 4 {
		return Record{}, false, nil
	}
	sum, err1 := strconv.ParseUint(string(fields[0]), 16, 32)
	length, err2 := strconv.ParseUint(string(fields[1]), 10, 31)
	epoch, err3 := strconv.ParseUint(string(fields[2]), 10, 64)
	if err := errors.Join(err1, err2, err3); err != nil {
		return Record{}, false, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if len(fields[3]) < int(length) {
		return Record{}, false, nil
	}
	if uint32(sum) != crc32.Checksum(line[len(fields[0])+1:], castagnoli) {
		return Record{}, false, fmt.Errorf("%w: its checksum differs", ErrDamaged)
	}
	return Record{Epoch: epoch, Data: fields[3]}, true, nil
}
