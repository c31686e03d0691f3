package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/operate/redact"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

const (
	partMost    = 4 << 20  // bytes of one file in a bundle
	bundleMost  = 32 << 20 // and of all
	unitsListed = 1000     // of a cluster with more units, a bundle has numbers only
	unitsTold   = 20       // units with alarms whose journals it has
	partWithin  = 5 * time.Second
)

func bundleCommand() *cobra.Command {
	var addr string
	cmd := &cobra.Command{
		Use:   "bundle [FILE.tar.gz]",
		Short: "Collect diagnostics into a file, without secrets",
		Long: `bundle writes a file with the specification, what each member knows, the history, wishes, the audit, the latest events, what "gendac
doctor" finds, the latest log lines of each member, and the journals of units with alarms. Its README.txt says what is missing, and why: a
member that does not answer, or a log that you may not see.

` + redact.Rule,
		Example: "  gendac bundle\n  gendac bundle /tmp/billing.tar.gz --admin 127.0.0.1:7401",
		Args:    named("FILE", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			file := "gendac-" + time.Now().Format("20060102-150405") + ".tar.gz"
			if len(args) > 0 {
				file = args[0]
			}
			b := bundle{at: time.Now()}
			if err := b.gather(cmd.Context(), order(addr, "")); err != nil {
				return failed(cmd, err)
			}
			if err := putWhole(file, b.write); err != nil {
				return failed(cmd, err)
			}
			for _, note := range b.notes {
				fmt.Fprintln(cmd.OutOrStdout(), note)
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s: %s; look through it before you send it\n", file, plural.Of(len(b.pieces), "file"))
			return err
		},
	}
	adminFlag(cmd, &addr)
	return cmd
}

// A piece is one file of a bundle.
type piece struct {
	name  string
	value any
	lines bool // each element of value is one line
}

type bundle struct {
	at     time.Time
	pieces []piece
	notes  []string // what is missing, and why
}

// gather asks one member, and by way of it the others. It fails if the first question does.
func (b *bundle) gather(ctx context.Context, c admin.Client) error {
	o, err := c.Overview(ctx, admin.Selection{List: unitsListed})
	if err != nil {
		return err
	}
	members, err := c.Examine(ctx)
	b.add("doctor.json", map[string]any{"members": members, "findings": adminserver.Diagnose(o, members, b.at)}, err)
	b.ask(ctx, "specification.json", func(ctx context.Context) (any, error) {
		_, s, err := c.Specifications().Version(ctx, 0)
		return s, err
	})
	b.ask(ctx, "versions.json", func(ctx context.Context) (any, error) { return c.Specifications().Versions(ctx) })
	b.ask(ctx, "history.json", func(ctx context.Context) (any, error) { return c.Controls().History(ctx) })
	b.ask(ctx, "wishes.json", func(ctx context.Context) (any, error) { return c.Controls().Wishes(ctx) })
	b.ask(ctx, "audit.json", func(ctx context.Context) (any, error) { return c.Calls(ctx) })
	b.ask(ctx, "events.json", func(ctx context.Context) (any, error) {
		var all []model.Occurrence
		for o, err := range c.Controls().Events(ctx, model.Since{At: b.at.Add(-24 * time.Hour)}) {
			if err != nil {
				return all, err
			}
			all = append(all, o)
		}
		return all, ctx.Err()
	})
	units := alarmed(o)
	for _, m := range members {
		if m.Err != "" {
			b.notes = append(b.notes, fmt.Sprintf("missing: %s: %s", m.Member, m.Err))
			continue
		}
		c.Member = m.Member
		b.ask(ctx, "members/"+m.Member+"/overview.json", func(ctx context.Context) (any, error) {
			return c.Overview(ctx, admin.Selection{List: unitsListed})
		})
		b.ask(ctx, "members/"+m.Member+"/log.txt", func(ctx context.Context) (any, error) { return logs(ctx, c) })
		if len(units) > 0 {
			b.ask(ctx, "members/"+m.Member+"/journal.json", func(ctx context.Context) (any, error) { return journals(ctx, c, units) })
		}
	}
	return context.Cause(ctx)
}

// alarmed are the units with alarms, the most urgent ones first.
func alarmed(o admin.Overview) (units []model.Unit) {
	for _, a := range o.Alarms {
		var u model.Unit
		if a.Unit != "" && u.UnmarshalText([]byte(a.Unit)) == nil && !slices.Contains(units, u) && len(units) < unitsTold {
			units = append(units, u)
		}
	}
	return units
}

func journals(ctx context.Context, c admin.Client, units []model.Unit) ([]json.RawMessage, error) {
	var all []json.RawMessage
	for _, u := range units {
		for line, err := range c.Journal(ctx, u) {
			if err != nil {
				return all, fmt.Errorf("%v: %w", u, err)
			}
			all = append(all, line)
		}
	}
	return all, ctx.Err()
}

func logs(ctx context.Context, c admin.Client) (lines []string, err error) {
	for line, err := range c.Log(ctx, 0, false) {
		if err != nil {
			return lines, err
		}
		lines = append(lines, logged(line))
	}
	return lines, nil
}

func (b *bundle) ask(ctx context.Context, name string, question func(context.Context) (any, error)) {
	ctx, cancel := context.WithTimeout(ctx, partWithin)
	defer cancel()
	v, err := question(ctx)
	b.add(name, v, err)
}

// add keeps an answer, also one that has ended with an error.
func (b *bundle) add(name string, v any, err error) {
	text, bad := json.Marshal(v)
	value, worse := redact.Decode(text)
	if err = cmp.Or(err, bad, worse); err != nil {
		b.notes = append(b.notes, fmt.Sprintf("missing: %s: %s", name, oneLine(err.Error())))
	}
	if value != nil {
		b.pieces = append(b.pieces, piece{name: name, value: value, lines: strings.HasSuffix(name, "journal.json") || strings.HasSuffix(name, "log.txt")})
	}
}

// write masks all pieces, and puts them into an archive after a page that says what they are.
func (b *bundle) write(out *os.File) error {
	values := []any{asAny(b.notes)}
	for _, p := range b.pieces {
		values = append(values, p.value)
	}
	m := redact.Learn(values)
	var files []piece
	left := bundleMost
	for _, p := range b.pieces {
		text, err := p.text(m)
		if err != nil {
			return err
		}
		if len(text) > min(left, partMost) {
			b.notes = append(b.notes, fmt.Sprintf("missing: %s: it has %d bytes, which is too much", p.name, len(text)))
			continue
		}
		left -= len(text)
		files = append(files, piece{name: p.name, value: text})
	}
	b.pieces = files
	for i, note := range b.notes {
		b.notes[i] = m.Text(note)
	}
	var page bytes.Buffer
	fmt.Fprintf(&page, "Collected at %s by %s\n%s\n", b.at.Format(time.RFC3339), strings.TrimSpace(versionLine()), redact.Rule)
	fmt.Fprintln(&page, "The versions of the members' programs are in doctor.json. \"gendac replay\" reads the journals.")
	for _, note := range b.notes {
		fmt.Fprintln(&page, note)
	}
	return writeTarball(out, append([]piece{{name: "README.txt", value: page.Bytes()}}, files...), b.at)
}

func asAny(texts []string) (all []any) {
	for _, t := range texts {
		all = append(all, t)
	}
	return all
}

// text is a piece without secrets.
func (p piece) text(m *redact.Masker) ([]byte, error) {
	clean := m.Clean(p.value)
	if !p.lines {
		return json.MarshalIndent(clean, "", "  ")
	}
	var out bytes.Buffer
	lines, _ := clean.([]any)
	for _, line := range lines {
		if text, is := line.(string); is {
			fmt.Fprintln(&out, text)
		} else if err := printJSON(&out, line); err != nil {
			return nil, err
		}
	}
	return out.Bytes(), nil
}

func writeTarball(out io.Writer, files []piece, at time.Time) error {
	packed := gzip.NewWriter(out)
	t := tar.NewWriter(packed)
	for _, f := range files {
		text, _ := f.value.([]byte)
		if err := t.WriteHeader(&tar.Header{Name: "gendac/" + f.name, Mode: 0o600, Size: int64(len(text)), ModTime: at}); err != nil {
			return err
		}
		if _, err := t.Write(text); err != nil {
			return err
		}
	}
	return errors.Join(t.Close(), packed.Close())
}

// putWhole writes a file beside its place, for its owner only, and puts it there when it is whole. It replaces none.
func putWhole(name string, write func(*os.File) error) error {
	if _, err := os.Stat(name); err == nil {
		return usage("%s exists already; choose another name", name)
	}
	part, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+".part-*")
	if err != nil {
		return usage("%s: %w", name, withoutPath(err))
	}
	defer func() {
		_ = part.Close()           // closed already if all went well
		_ = os.Remove(part.Name()) // likewise renamed
	}()
	if err := write(part); err != nil {
		return err
	}
	if err := errors.Join(part.Sync(), part.Close()); err != nil {
		return err
	}
	return os.Rename(part.Name(), name)
}
