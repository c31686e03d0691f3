package disk

// A sync of a file that has grown must also store its new size and blocks, which takes about as long as the data. So the last
// segment has zeros behind its last batch, and most batches overwrite blocks that the file already has.
//
//  1. To a reader the zeros are sectors that were never written, as after any crash.
//  2. Zeros never reach beyond the size at which a segment gets its successor, so only the last segment has any.
//  3. Open and Close cut the zeros off.
const (
	maxZeros   = 256 << 10
	smallBatch = maxZeros / 8 // for larger batches, writing each byte twice costs more than it saves
)

var zeros [16 << 10]byte

// writeZeros follows a batch of so many bytes that was written at s.end. If that has used up the zeros, it writes more, which the
// batch's sync takes along. A short segment gets few, so that an idle group stays small.
func (s *Store) writeZeros(batch int) {
	batchEnd := s.end + int64(batch)
	if batchEnd < s.zerosEnd || batch > smallBatch {
		return
	}
	goal := min(batchEnd+min(batchEnd, maxZeros), s.roll)
	for s.zerosEnd = batchEnd; s.zerosEnd < goal; {
		n, err := s.file.WriteAt(zeros[:min(goal-s.zerosEnd, int64(len(zeros)))], s.zerosEnd)
		s.zerosEnd += int64(n)
		if err != nil {
			return // a disk that is nearly full may still have room for the next batch
		}
	}
}

// cutZeros makes the last segment end with its last batch.
func (s *Store) cutZeros() error {
	if s.zerosEnd <= s.end {
		return nil
	}
	return s.file.Truncate(s.end)
}
