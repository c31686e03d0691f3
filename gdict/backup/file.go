package backup

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"iter"

	"github.com/gendac/gendac/gdict"
)

// A backup is a file: a line that says what it is, and records. Each record is its kind (one byte), the length of its body
// (a varint), its body, and the CRC-32C of everything before it in the file (four bytes, the most significant first). So
// the first record whose checksum is wrong is the one that was damaged, exchanged or left out.
//
//	'h'  once, first    the revision (a varint)
//	'e'  once per entry its revision (a varint), the length of its key (a varint), its key, its value; keys ascend
//	't'  once, last     how many entries there are (a varint)
const (
	firstLine = "gendac dictionary backup, format 1\n"

	recordHead  byte = 'h'
	recordEntry byte = 'e'
	recordTail  byte = 't'

	maxRecord  = 1 << 30 // bytes that the body of a record may claim to have
	bufferSize = 64 << 10
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// ErrDamaged is what every *Error wraps.
var ErrDamaged = errors.New("backup: not a whole backup")

// An Error says where a file stops being a backup. It wraps ErrDamaged, and Err if reading failed.
type Error struct {
	Offset  int64 // of the record that cannot be used, in bytes from the beginning of the file
	Problem string
	Err     error
}

func (e *Error) Error() string {
	return fmt.Sprintf("backup: offset %d: %s", e.Offset, e.Problem)
}

// Unwrap returns ErrDamaged and what reading failed with.
func (e *Error) Unwrap() []error {
	if e.Err == nil {
		return []error{ErrDamaged}
	}
	return []error{ErrDamaged, e.Err}
}

// Export writes the entries of v for which keep is true, or all if keep is nil, and returns how many it wrote. It holds one
// record in memory and does not delay writes to the dictionary. It refuses the view of a thin member, which is not all of one revision.
func Export(w io.Writer, v gdict.View, keep func(gdict.Entry) bool) (entries int, err error) {
	if !v.Follows("") { // only a member that follows every key follows the empty one
		return 0, &gdict.RefusedError{Problem: "an export on a thin member, which holds no replica: ask a server"}
	}
	b := writer{to: bufio.NewWriterSize(w, bufferSize)}
	b.put([]byte(firstLine))
	b.record(recordHead, binary.AppendUvarint(nil, v.Rev()))
	var body []byte
	for e := range v.All() {
		if keep != nil && !keep(e) {
			continue
		}
		body = binary.AppendUvarint(body[:0], e.Rev)
		body = binary.AppendUvarint(body, uint64(len(e.Key)))
		body = append(append(body, e.Key...), e.Value...)
		if b.record(recordEntry, body); b.err != nil {
			break
		}
		entries++
	}
	b.record(recordTail, binary.AppendUvarint(nil, uint64(entries)))
	if b.err == nil {
		b.err = b.to.Flush()
	}
	if b.err != nil {
		return 0, fmt.Errorf("backup: writing revision %d: %w", v.Rev(), b.err)
	}
	return entries, nil
}

// A writer writes records. After an error it does nothing.
type writer struct {
	to  *bufio.Writer
	crc uint32
	err error
}

func (b *writer) put(part []byte) {
	if b.err == nil {
		b.crc = crc32.Update(b.crc, castagnoli, part)
		_, b.err = b.to.Write(part)
	}
}

func (b *writer) record(kind byte, body []byte) {
	b.put(binary.AppendUvarint([]byte{kind}, uint64(len(body))))
	b.put(body)
	b.put(binary.BigEndian.AppendUint32(nil, b.crc))
}

// Info says what a file holds.
type Info struct {
	Rev     uint64 // the revision it was taken at
	Entries int
	Bytes   int64 // of the file
}

// Check reads a whole backup and returns what is in it, or an *Error that says where it is damaged.
func Check(from io.Reader) (Info, error) {
	r := reader{from: bufio.NewReaderSize(from, bufferSize)}
	for _, err := range r.entries() {
		if err != nil {
			return Info{}, err
		}
	}
	return Info{Rev: r.rev, Entries: int(r.count), Bytes: r.offset}, nil
}

// A reader takes a backup apart.
type reader struct {
	from   *bufio.Reader
	crc    uint32 // of everything before offset
	offset int64
	body   bytes.Buffer // of the last record
	rev    uint64
	count  uint64
	last   string // key
}

// entries goes through all entries. It ends after the first error, which is a *Error, and without one only if the
// backup was whole and nothing follows it.
func (r *reader) entries() iter.Seq2[gdict.Entry, error] {
	return func(yield func(gdict.Entry, error) bool) {
		begin := int64(0)
		err := r.line()
		for first := true; err == nil; first = false {
			begin = r.offset
			var kind byte
			if kind, err = r.record(); err != nil {
				break
			}
			var e gdict.Entry
			switch {
			case first != (kind == recordHead):
				err = errors.New("a backup has one head, and begins with it")
			case kind == recordHead:
				err = r.head()
			case kind == recordEntry:
				if e, err = r.entry(); err == nil && !yield(e, nil) {
					return
				}
			case kind == recordTail:
				if err = r.tail(); err == nil {
					return
				}
			default:
				err = fmt.Errorf("a record of kind %q, which is not known", kind)
			}
		}
		yield(gdict.Entry{}, &Error{Offset: begin, Problem: err.Error(), Err: err})
	}
}

func (r *reader) line() error {
	b, err := r.take(len(firstLine))
	switch {
	case err == nil && string(b) != firstLine:
		return errors.New("it does not begin as a backup of format 1 does")
	case err != nil:
		return fmt.Errorf("it does not begin as a backup does: %w", err)
	}
	return nil
}

// record reads one record into r.body and checks its checksum.
func (r *reader) record() (kind byte, err error) {
	if kind, err = r.ReadByte(); err != nil {
		return 0, err
	}
	length, err := binary.ReadUvarint(r)
	if err != nil {
		return 0, err
	}
	if length > maxRecord {
		return 0, fmt.Errorf("a record of %d bytes, at most %d", length, maxRecord)
	}
	if _, err := r.take(int(length)); err != nil {
		return 0, err
	}
	want := r.crc
	var sum [4]byte
	if _, err := io.ReadFull(r.from, sum[:]); err != nil {
		return 0, early(err)
	}
	if got := binary.BigEndian.Uint32(sum[:]); got != want {
		return 0, fmt.Errorf("damaged: the checksum is %08x where %08x was written", want, got)
	}
	r.crc = crc32.Update(r.crc, castagnoli, sum[:])
	r.offset += int64(len(sum))
	return kind, nil
}

// take reads n bytes, which are valid until the next call. Its memory grows with what it has read and not with n, because a
// damaged file may claim any length.
func (r *reader) take(n int) ([]byte, error) {
	r.body.Reset()
	if _, err := io.CopyN(&r.body, r.from, int64(n)); err != nil {
		return nil, early(err)
	}
	r.read(r.body.Bytes())
	return r.body.Bytes(), nil
}

// ReadByte reads one byte, of a kind or a varint.
func (r *reader) ReadByte() (byte, error) {
	b, err := r.from.ReadByte()
	if err != nil {
		return 0, early(err)
	}
	r.read([]byte{b})
	return b, nil
}

// read counts bytes that were read.
func (r *reader) read(b []byte) {
	r.crc = crc32.Update(r.crc, castagnoli, b)
	r.offset += int64(len(b))
}

func early(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("the file ends too early")
	}
	return err
}

func (r *reader) head() error {
	rev, rest := uvarint(r.body.Bytes())
	if rest == nil || len(rest) > 0 {
		return errors.New("the head is not a revision")
	}
	r.rev = rev
	return nil
}

func (r *reader) entry() (gdict.Entry, error) {
	rev, rest := uvarint(r.body.Bytes())
	length, rest := uvarint(rest)
	if rest == nil || length > uint64(len(rest)) {
		return gdict.Entry{}, errors.New("an entry without a whole key")
	}
	key := string(rest[:length])
	switch {
	case key <= r.last: // also refuses the empty key
		return gdict.Entry{}, fmt.Errorf("key %.64q is not after the one before it", key)
	case rev == 0 || rev > r.rev:
		return gdict.Entry{}, fmt.Errorf("key %.64q: revision %d is not within 1 and %d", key, rev, r.rev)
	}
	r.last = key
	r.count++
	return gdict.Entry{Key: key, Value: append([]byte(nil), rest[length:]...), Rev: rev}, nil
}

func (r *reader) tail() error {
	count, rest := uvarint(r.body.Bytes())
	if rest == nil || len(rest) > 0 || count != r.count {
		return fmt.Errorf("%d entries, where %d were written", r.count, count)
	}
	if _, err := r.from.ReadByte(); !errors.Is(err, io.EOF) {
		return errors.New("something follows the end of the backup")
	}
	return nil
}

// uvarint returns what follows the number, nil if there is none in its shortest form.
func uvarint(b []byte) (uint64, []byte) {
	n, size := binary.Uvarint(b)
	if size <= 0 || size > 1 && b[size-1] == 0 {
		return 0, nil
	}
	return n, b[size:]
}
