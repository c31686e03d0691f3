package genleader

import (
	"fmt"
	"log/slog"
)

// A raftLogger logs the warnings and errors of the Raft library.
type raftLogger struct {
	silent
	to *slog.Logger
}

func (l raftLogger) Warning(v ...any) {
	l.to.Warn("raft warns", slog.String("reason", fmt.Sprint(v...)))
}

func (l raftLogger) Error(v ...any) {
	l.to.Error("raft reports an error", slog.String("reason", fmt.Sprint(v...)))
}

func (l raftLogger) Warningf(format string, v ...any) { l.Warning(fmt.Sprintf(format, v...)) }
func (l raftLogger) Errorf(format string, v ...any)   { l.Error(fmt.Sprintf(format, v...)) }
