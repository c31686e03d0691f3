package turn

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

type namedJob struct {
	Job
	name string
}

// TestTranscripts plays testdata. "settle FACTS" has a line for each job that has run: its name, which begins with its way, and what it
// has done. "next FACTS" has the queue.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var open []*namedJob
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "reset":
				open = nil
				return ""
			case "next":
				return playNext(d, open)
			}
			for line := range strings.Lines(d.Input) {
				words := strings.Fields(line)
				i := slices.IndexFunc(open, func(j *namedJob) bool { return j.name == words[0] })
				if i < 0 {
					i, open = len(open), append(open, newNamed(words[0]))
				}
				open[i].do(t, words[1:])
			}
			out := playSettle(d, open)
			open = slices.DeleteFunc(open, func(j *namedJob) bool { return j.Closed })
			return out
		})
	})
}

func newNamed(name string) *namedJob {
	way := strings.TrimRight(name, "0123456789")
	return &namedJob{Job{Way: map[string]Way{"cast": Cast, "durable": Durable, "wake": Wake}[way], HasID: way == "once"}, name}
}

func (j *namedJob) do(t *testing.T, words []string) {
	j.Ran, j.Waiting = true, false
	for _, word := range words {
		switch word {
		case "answers":
			j.Answer = Counts
		case "fails":
			j.Answer = Voids
		case "reenters":
			j.Continuations++
			j.Interleaves, j.MayAnswer = true, true
		case "continues":
			j.Continuations--
		case "postponed":
			j.Postponed = true
		case "overdue":
			j.Overdue, j.Ran = true, false
		case "waits":
			j.Waiting, j.Ran = true, false
		default:
			t.Fatalf("%s %s?", j.name, word)
		}
	}
}

func playSettle(d *datadriven.TestData, open []*namedJob) string {
	a := Actor{
		Writes: d.HasArg("writes"), Sends: d.HasArg("sends"), Deletes: d.HasArg("deletes"), OwesReplies: d.HasArg("owes"),
		SawOther: d.HasArg("other"), Plain: d.HasArg("plain"), Ended: d.HasArg("ended") || d.HasArg("failed"), Failed: d.HasArg("failed"),
	}
	verdict := Settle(a, open)
	lines, entries := []string{[]string{"commit", "defer", "drop"}[verdict]}, make([]Entry, len(open))
	if verdict == Commit {
		for i, j := range open {
			entries[i] = j.Entry()
		}
		Committed(a, open)
	}
	for i, j := range open {
		line := j.name + []string{"", " with its erasure", " with its reply", " with a marker"}[entries[i]]
		switch {
		case j.Waiting:
			line += ": waits"
		case j.Standing == Void:
			why, stop := j.Voided(a)
			line += fmt.Sprintf(": %s; uncertain: %v; stop: %v", []string{"refused", "actor ended", "ignored", "timed out"}[why], j.IsExposed(), stop)
			j.Closed = true
		case verdict == Drop:
			line, j.Closed = line+": undone", true
		case j.Standing == Concluded && verdict == Commit:
			line, j.Closed = line+": done", true
		default:
			line += ": open"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func playNext(d *datadriven.TestData, open []*namedJob) string {
	var queue []*namedJob
	for name := range strings.FieldsSeq(d.Input) {
		queue = append(queue, newNamed(name))
	}
	task, i := Next(Key{
		Live: !d.HasArg("cold"), Busy: d.HasArg("busy"), Abandoned: d.HasArg("abandoned"), Leaving: d.HasArg("leaving"),
		Evicted: d.HasArg("evicted"), Unsettled: d.HasArg("unsettled"), HasMail: d.HasArg("mail"), HasBatch: d.HasArg("batch"),
	}, open, queue)
	if task == Serve {
		return "serve " + queue[i].name
	}
	return map[Task]string{Rest: "rest", Resettle: "settle", Fetch: "fetch", StopActor: "stop the actor", StoreBatch: "store the batch"}[task]
}
