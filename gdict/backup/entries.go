package backup

import (
	"bufio"
	"io"
	"iter"

	"github.com/gendac/gendac/gdict"
)

// Entries reads a backup once, in the order of its keys. It ends with an *Error if the backup is damaged. A value is valid until the next entry.
func Entries(from io.Reader) iter.Seq2[gdict.Entry, error] {
	r := reader{from: bufio.NewReaderSize(from, bufferSize)}
	return r.entries()
}
