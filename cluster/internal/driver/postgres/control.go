package postgres

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// limits maps the settings that a standby needs at least as high as its primary to their names in the control file.
var limits = map[string]string{
	"max_connections":           "max_connections setting",
	"max_worker_processes":      "max_worker_processes setting",
	"max_wal_senders":           "max_wal_senders setting",
	"max_prepared_transactions": "max_prepared_xacts setting",
	"max_locks_per_transaction": "max_locks_per_xact setting",
}

// A control is what the control file says of a data directory.
type control struct {
	system      string
	shutDown    bool // cleanly, and as a primary
	checkpoint  lsn
	timeline    uint32 // of the checkpoint
	walFile     string // with the checkpoint's redo location, which after a shutdown is the checkpoint itself
	pageSize    uint64 // of the log
	segmentSize uint64
	limits      map[string]uint64 // of the primary that wrote the log
}

// parseControl reads the output of pg_controldata.
func parseControl(out string) (control, error) {
	fields := map[string]string{}
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(line, ":")
		fields[name] = strings.TrimSpace(value)
	}
	var failures []error
	number := func(name string) uint64 {
		n, err := strconv.ParseUint(fields[name], 10, 32)
		if err != nil {
			failures = append(failures, fmt.Errorf("pg_controldata: %s is %q", name, fields[name]))
		}
		return n
	}
	checkpoint, err := parseLSN(fields["Latest checkpoint location"])
	c := control{
		system:      fields["Database system identifier"],
		shutDown:    fields["Database cluster state"] == "shut down",
		checkpoint:  checkpoint,
		timeline:    uint32(number("Latest checkpoint's TimeLineID")),
		walFile:     fields["Latest checkpoint's REDO WAL file"],
		pageSize:    max(number("WAL block size"), 1024),
		segmentSize: max(number("Bytes per WAL segment"), 1024),
		limits:      map[string]uint64{},
	}
	for setting, name := range limits {
		c.limits[setting] = number(name)
	}
	return c, errors.Join(append(failures, err)...)
}

// checkpointEnd returns where the checkpoint's record ends, given its length. A page that it continues on begins with a header.
func (c control) checkpointEnd(length uint64) lsn {
	const alignment, pageHeader, segmentHeader = 8, 24, 40
	start := uint64(c.checkpoint)
	end := start + (length+alignment-1)/alignment*alignment
	switch nextPage := start - start%c.pageSize + c.pageSize; {
	case end <= nextPage:
	case nextPage%c.segmentSize == 0:
		end += segmentHeader
	default:
		end += pageHeader
	}
	return lsn(end)
}
