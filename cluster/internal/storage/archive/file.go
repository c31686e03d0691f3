package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/gendac/gendac/gdict/backup"
)

// A backup file has, in this order:
//
//	firstLine, or groupsLine if it has a Group
//	one section for each dictionary, in the format of package gdict/backup
//	one section for each Group, with its image
//	the manifest, as JSON
//	the length of the manifest, in 4 bytes, big-endian
//	the SHA-256 of all of the above
const (
	formatPrefix = "gendac cluster backup, format "
	firstLine    = formatPrefix + "1\n"
	groupsLine   = formatPrefix + "2\n"

	trailerSize = 4 + sha256.Size
	maxManifest = 16 << 20
)

var errDamaged = errors.New("the backup is incomplete or damaged")

// Write streams a backup of the dictionaries' views, and fills in what it has counted.
func (a *Archive) Write(ctx context.Context, w io.Writer) (err error) {
	sum := sha256.New()
	out := &Meter{To: io.MultiWriter(w, sum), Wrote: func(int64) error { return context.Cause(ctx) }}
	line := firstLine
	if len(a.Groups) > 0 {
		line = groupsLine
	}
	if _, err := io.WriteString(out, line); err != nil {
		return err
	}
	for i := range a.Dicts {
		d, start := &a.Dicts[i], out.total
		if d.Keys, err = backup.Export(out, d.View, d.keeps); err != nil {
			return err
		}
		d.Rev, d.Bytes = d.View.Rev(), out.total-start
	}
	for i := range a.Groups {
		g, start := &a.Groups[i], out.total
		if _, err := g.Image.WriteTo(out); err != nil {
			return fmt.Errorf("group %s: %w", g.Name, err)
		}
		g.Bytes = out.total - start
	}
	manifest, err := json.Marshal(a)
	if err != nil {
		return err
	}
	if _, err := out.Write(binary.BigEndian.AppendUint32(manifest, uint32(len(manifest)))); err != nil {
		return err
	}
	_, err = w.Write(sum.Sum(nil))
	return err
}

// A Meter is a writer that reports its total after each write. An error of Wrote fails the write.
type Meter struct {
	To    io.Writer
	Wrote func(total int64) error
	total int64
}

// Write implements io.Writer.
func (m *Meter) Write(p []byte) (int, error) {
	n, err := m.To.Write(p)
	if m.total += int64(n); err == nil {
		err = m.Wrote(m.total)
	}
	return n, err
}

func read(ctx context.Context, r io.ReaderAt, size int64, progress Progress) (*Archive, error) {
	if err := checkFormat(r); err != nil {
		return nil, err
	}
	if size < int64(len(firstLine))+trailerSize {
		return nil, fmt.Errorf("%w: it has only %d bytes", errDamaged, size)
	}
	var trailer [trailerSize]byte
	if _, err := r.ReadAt(trailer[:], size-trailerSize); err != nil {
		return nil, err
	}
	sum := sha256.New()
	metered := &Meter{To: sum, Wrote: func(done int64) error {
		progress("verifying", done, size)
		return context.Cause(ctx)
	}}
	if _, err := io.Copy(metered, io.NewSectionReader(r, 0, size-sha256.Size)); err != nil {
		return nil, err
	}
	if !bytes.Equal(sum.Sum(nil), trailer[4:]) {
		return nil, fmt.Errorf("%w: its checksum does not match", errDamaged)
	}
	length := int64(binary.BigEndian.Uint32(trailer[:]))
	a, err := readManifest(r, size-trailerSize-length, length)
	if err != nil {
		return nil, fmt.Errorf("%w: manifest: %w", errDamaged, err)
	}
	return a, nil
}

func checkFormat(r io.ReaderAt) error {
	head, err := io.ReadAll(io.NewSectionReader(r, 0, 64))
	line, _, whole := strings.Cut(string(head), "\n")
	switch {
	case err != nil, bytes.HasPrefix(head, []byte(firstLine)), bytes.HasPrefix(head, []byte(groupsLine)):
		return err
	case whole && strings.HasPrefix(line, formatPrefix):
		return fmt.Errorf("the backup has format %q, and this program reads formats 1 and 2: use a newer gendac", line[len(formatPrefix):])
	case strings.HasPrefix(line, "gendac dictionary backup"):
		return errors.New("this is the export of one dictionary: use gendac dict import")
	default:
		return errors.New("not a file of gendac backup")
	}
}

// readManifest decodes the manifest at offset, and finds the sections before it.
func readManifest(r io.ReaderAt, offset, length int64) (*Archive, error) {
	at := int64(len(firstLine))
	if length > maxManifest || offset < at {
		return nil, fmt.Errorf("a length of %d bytes", length)
	}
	a := &Archive{}
	if err := json.NewDecoder(io.NewSectionReader(r, offset, length)).Decode(a); err != nil {
		return nil, err
	}
	seen := map[string]bool{"": true}
	for i := range a.Dicts {
		d := &a.Dicts[i]
		if seen[d.Name] || i > 0 && strings.HasPrefix(d.Name, "gendac.") || d.Bytes < 0 || d.Bytes > offset-at {
			return nil, fmt.Errorf("dictionary %.64q of %d bytes", d.Name, d.Bytes)
		}
		seen[d.Name], d.section = true, io.NewSectionReader(r, at, d.Bytes)
		at += d.Bytes
	}
	for i := range a.Groups {
		g := &a.Groups[i]
		isTaken := seen[g.Name] || strings.HasPrefix(g.Name, "gendac.")
		if isTaken || g.Bytes < 0 || g.Bytes > offset-at {
			return nil, fmt.Errorf("group %.64q of %d bytes", g.Name, g.Bytes)
		}
		seen[g.Name], g.Image = true, sectionImage{io.NewSectionReader(r, at, g.Bytes)}
		at += g.Bytes
	}
	if at != offset || len(a.Dicts) == 0 || a.Dicts[0].Name != ClusterDict {
		return nil, errors.New("a dictionary is missing")
	}
	return a, nil
}
