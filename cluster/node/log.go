package node

import (
	"log/slog"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/model"
)

// logKept is how many bytes of its log a member keeps for whoever asks it.
const logKept = 512 << 10

// A logTail keeps what is logged, one line for each record.
type logTail struct {
	*tail.Lines
	cfg *Config
}

// Write implements io.Writer, for a slog.TextHandler.
func (l logTail) Write(line []byte) (int, error) {
	l.Add(l.cfg.now(), string(line))
	return len(line), nil
}

// keepLog has the member keep the latest of what it logs, at level info and above, whatever the user's logger does with it.
func (n *Node) keepLog() {
	n.log = tail.New(logKept)
	kept := slog.NewTextHandler(logTail{n.log, &n.cfg}, &slog.HandlerOptions{ReplaceAttr: func(groups []string, a slog.Attr) slog.Attr {
		if len(groups) == 0 && a.Key == slog.TimeKey {
			return slog.Attr{} // the line has it
		}
		return a
	}})
	n.cfg.Logger = slog.New(slog.NewMultiHandler(n.cfg.Logger.With(slog.String("node", n.cfg.Name)).Handler(), kept))
}

// Log implements admin.Backend.
func (b backend) Log() (lines *tail.Lines, incarnation uint64) { return b.log, b.core.Incarnation() }

// Output implements admin.Backend.
func (b backend) Output(unit model.Unit) (lines *tail.Lines, incarnation uint64) {
	if b.cfg.Outputs == nil {
		return tail.New(0), 0
	}
	lines, number := b.cfg.Outputs.Of(unit.String())
	return lines, b.core.Incarnation() + number
}
