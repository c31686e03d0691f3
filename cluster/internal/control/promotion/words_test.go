package promotion_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// point reads HISTORY@POSITION.
func point(text string) app.Point {
	history, at, _ := strings.Cut(text, "@")
	position, _ := strconv.ParseUint(at, 10, 64)
	return app.Point{History: history, Position: position}
}

// peak reads EPOCH:HISTORY@POSITION, and /SYNCED after that.
func peak(text string) (p record.Peak) {
	text, synced, _ := strings.Cut(text, "/")
	epoch, at, _ := strings.Cut(text, ":")
	p.Epoch, _ = strconv.ParseUint(epoch, 10, 64)
	p.Synced, _ = strconv.ParseUint(synced, 10, 64)
	p.History, p.Position = point(at).History, point(at).Position
	return p
}

// probe reads words such as "standby db=x at=h2@7 fork=h1@5".
func probe(t *testing.T, text string) *record.Probe {
	t.Helper()
	p := &record.Probe{}
	for word := range strings.FieldsSeq(text) {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "stopped", "standby", "active":
			p.Role = app.Found(key)
		case "stale":
			p.Stale = true
		case "empty":
			p.Empty = true
		case "refuses":
			p.Unpromotable = true
		case "restarted":
			p.Restarted = true
		case "lag":
			p.HasLag = true
		case "db":
			p.Database = value
		case "on":
			p.History = value
		case "at":
			p.History, p.Position, p.HasPosition = point(value).History, point(value).Position, true
		case "replayed":
			p.Replayed, p.HasReplayed = point("@"+value).Position, true
		case "fork":
			p.Forks = append(p.Forks, point(value))
		case "peak":
			p.Peak = peak(value)
		case "floor":
			f := peak(value)
			p.FloorEpoch, p.FloorHistory, p.Floor = f.Epoch, f.History, f.Position
		case "sync":
			number, names, _ := strings.Cut(value, ":")
			p.SyncNumber, p.Sync, p.HasSync = point("@"+number).Position, strings.Fields(names), true
		default:
			t.Fatalf("a probe has no %q", word)
		}
	}
	return p
}

// mark reads words such as "db=x floor=1:h1@5 peak=1:h1@9 writer=a1".
func mark(t *testing.T, text string) (m record.Mark) {
	t.Helper()
	for word := range strings.FieldsSeq(text) {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "db":
			m.Database = value
		case "floor":
			f := peak(value)
			m.Epoch, m.History, m.Position, m.HasPosition = f.Epoch, f.History, f.Position, true
		case "peak":
			m.Peak = peak(value)
		case "lapsed":
			m.Lapsed = append(m.Lapsed, value)
		case "writer":
			m.Writer = value
		case "synced":
			m.Synced = point(value)
		case "fork":
			m.Forks = append(m.Forks, point(value))
		case "end":
			m.Ends = append(m.Ends, point(value))
		case "sync":
			p := probe(t, word)
			if m.HasSync, m.SyncNumber = true, p.SyncNumber; len(p.Sync) > 0 {
				m.Sync = p.Sync
			}
		default:
			t.Fatalf("a mark has no %q", word)
		}
	}
	return m
}

func wantMark(t *testing.T, name string, got record.Mark, want string) {
	t.Helper()
	if g, w := fmt.Sprintf("%#v", got), fmt.Sprintf("%#v", mark(t, want)); g != w {
		t.Errorf("%s:\n got %s\nwant %s", name, g, w)
	}
}
