// Package requests has what a member's callers wait for: leader calls, linearizable reads, and polls of all candidates. A caller is known
// by a sequence number, which only routes its result.
package requests

import (
	"fmt"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

type (
	// CallFailed ends a call without an answer. Unless it is Uncertain, nothing was done.
	CallFailed struct {
		room.Mark
		Seq       uint64
		Uncertain bool
		WasTaken  bool // see Calls.Taken
		Waited    bool // the leader has meant the caller to wait
	}
	// ReadEnded ends the wait of a reader.
	ReadEnded struct {
		room.Mark
		Seq    uint64
		Result ReadResult
	}
	// PollEnded has what each candidate has answered.
	PollEnded struct {
		room.Mark
		Seq     uint64
		Answers map[room.Member]Answer
	}
)

func (e CallFailed) String() string {
	return fmt.Sprintf("call %d failed, uncertain=%v", e.Seq, e.Uncertain)
}
func (e ReadEnded) String() string { return fmt.Sprintf("read %d ended: %s", e.Seq, e.Result) }
func (e PollEnded) String() string {
	return fmt.Sprintf("poll %d ended with %d answers", e.Seq, len(e.Answers))
}

// A ReadResult says why a reader waits no more.
type ReadResult string

// The results of a read.
const (
	Readable ReadResult = "readable"  // the member has all that was committed when the read began
	NoLeader ReadResult = "no leader" // the reader gave up before a leader named an index
	Behind   ReadResult = "behind"    // the reader gave up before the member had applied that index
	Stopped  ReadResult = "stopped"   // the member leaves
)
