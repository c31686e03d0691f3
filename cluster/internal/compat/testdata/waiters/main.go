// Waiters FILE NAME [BACKUP] runs a member with a job queue that has waiters and timers. It answers each line of its input with one line.
package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type (
	queue struct {
		Puts    []int // every job that was ever put
		Jobs    []int
		Idle    []uint64
		GivenUp int
		Latest  time.Time // so that replicas differ if their entries have other times
	}
	// A request without a Put or a GaveUp takes a job.
	request struct {
		Put    int
		After  time.Duration
		GaveUp uint64
	}
	// A job with a negative number cannot be read by its caller, so its answer is collected in vain.
	job int
)

func (j *job) UnmarshalJSON(data []byte) error {
	_, err := fmt.Sscan(string(bytes.ReplaceAll(data, []byte("-"), []byte("?"))), (*int)(j))
	return err
}

var jobs = replicated.OfEntries("jobs", func(e *replicated.Entry[request, job], q *queue, r request) (job, error) {
	q.Latest = e.Time
	switch {
	case r.After > 0:
		e.After(fmt.Sprint(r.Put), r.After, request{Put: r.Put})
	case r.Put != 0:
		q.Puts = append(q.Puts, r.Put)
		q.Jobs = append(q.Jobs, r.Put)
	case r.GaveUp != 0:
		q.GivenUp++
		q.Idle = slices.DeleteFunc(q.Idle, func(idle uint64) bool { return idle == r.GaveUp })
	default:
		q.Idle = append(q.Idle, e.Index)
		e.Wait(request{GaveUp: e.Index})
	}
	for ; len(q.Jobs) > 0 && len(q.Idle) > 0; q.Jobs, q.Idle = q.Jobs[1:], q.Idle[1:] {
		e.Answer(q.Idle[0], job(q.Jobs[0]), nil)
	}
	return 0, nil
})

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	name := os.Args[2]
	if len(os.Args) > 3 {
		must(node.Restore(context.Background(), node.RestoreConfig{From: os.Args[3], Name: name, DataDir: name}))
	}
	n := must(node.Start(node.Config{Name: name, Spec: spec.MustLoad(os.Args[1]), DataDir: name, Unguarded: true, Leaders: []genleader.Declaration{jobs}}))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var verb string
		var r request
		_, _ = fmt.Sscan(lines.Text(), &verb, &r.Put, &r.After) // most verbs have no arguments
		fmt.Println(do(n, verb, r))
	}
}

func do(n *node.Node, verb string, r request) (result any, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	g := must(jobs.Group(ctx, n.System()))
	var data bytes.Buffer
	switch verb {
	case "call":
		return jobs.Call(ctx, n.System(), r)
	case "wait":
		go jobs.Call(context.Background(), n.System(), request{})
	case "lead":
		err = g.TransferLeadership(ctx, n.Name())
	case "image":
		if err = g.CatchUp(ctx); err == nil {
			_, err = must(g.Snapshot(ctx)).WriteTo(&data)
		}
		return string(bytes.ReplaceAll(data.Bytes(), []byte("\n"), nil)), err
	case "backup":
		if err = n.Backup(ctx, &data, false); err == nil {
			err = os.WriteFile("backup", data.Bytes(), 0o600)
		}
	case "stop":
		err = n.Stop(ctx, node.Force())
	}
	return "done", err
}
