// Snapshot DIRECTORY INCARNATION opens a dictionary of one member, increments 50 counters, and prints them. It leaves
// a snapshot behind, which the gendac command does only after 64 MiB.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/gdict"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	system, dict := actorstest.System(), gdict.New()
	group := must(genleader.New(system, genleader.Config{
		Self: genleader.Member{Name: "a", Incarnation: must(strconv.ParseUint(os.Args[2], 10, 64))}, Candidates: []string{"a"}, Behaviour: dict.Behaviour(),
		Storage: must(disk.Open(os.Args[1], disk.Owner{Cluster: "c", Group: "g", Member: "a"}, 1)), SnapshotBytes: 1024,
		Send: func(string, []byte) error { return nil },
	}))
	dict.Attach(group)
	system.Root.Spawn(group.Props())
	for group.View().Phase != genleader.Leading && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	for i := range 50 {
		fmt.Print(must(dict.UpdateCounter(ctx, fmt.Sprint("counter/", i), 1)))
	}
	must(0, group.Leave(ctx))
}
