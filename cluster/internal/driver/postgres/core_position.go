package postgres

// smallestPage divides every size of a page of the log.
const smallestPage = 1024

// mayEndInRecord says whether a flush ends with a page. It may then end within a record, which recovery discards.
func mayEndInRecord(flushed lsn) bool { return flushed%smallestPage == 0 }

// A durableEnd follows the end of the last whole record on a primary's disk. A copy has that position also after a crash.
type durableEnd struct {
	position lsn
	pending  lsn // the end of a record that is not known to be on disk yet
}

// step takes how far the log is flushed, and where its next record will begin.
func (d durableEnd) step(flushed, insert lsn) durableEnd {
	if !mayEndInRecord(flushed) {
		d.position = max(d.position, flushed)
	}
	if d.pending > flushed {
		return d
	}
	d.position, d.pending = max(d.position, d.pending), endBefore(insert)
	if d.pending <= flushed {
		d.position = max(d.position, d.pending)
	}
	return d
}

// endBefore returns a position up to the end of the record before the one that begins at insert. A page's header may lie between the two.
func endBefore(insert lsn) lsn {
	const longestHeader = 40
	if offset := insert % smallestPage; offset <= longestHeader {
		return insert - offset
	}
	return insert
}
