// Cron runs a job every two seconds, once in the whole cluster. Start a member in each of three terminals, and kill -9 the one that runs the
// job: another one goes on, and no run is done twice.
//
//	go run ./examples/cron
package main

import (
	"fmt"
	"os"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/gdict"
)

const every = 2 * time.Second

type report struct{ app.Defaults }

// Start waits for each time at which a report is due, if this instance is the active one.
func (report) Start(ctx *app.Context, s app.Start) error {
	if s.Role == app.Standby {
		return nil
	}
	ctx.Go(func() error {
		for {
			due := time.Now().Truncate(every).Add(every)
			select {
			case <-time.After(time.Until(due)):
			case <-ctx.Done():
				return nil
			}
			mine, err := claim(ctx, due.UTC().Format(time.RFC3339))
			if err != nil {
				return err
			}
			if mine {
				fmt.Println(ctx.Member(), "in process", os.Getpid(), "writes the report of", due.Format(time.TimeOnly))
			}
		}
	})
	return nil
}

// claim notes that a report is being written, before it is. One that is interrupted is lost, and never written twice. To have it written
// twice rather than not at all, note it afterwards.
func claim(ctx *app.Context, due string) (bool, error) {
	state, err := ctx.Dict().Read(ctx, gdict.Linearizable)
	if err != nil {
		return false, err
	}
	last, _ := state.Find("last report")
	if string(last.Value) >= due { // the clock of the member before was ahead
		return false, nil
	}
	_, err = ctx.Dict().Store(ctx, "last report", []byte(due)) // fails if another instance has become the active one
	return err == nil, err
}

var cron = program.Program{Cluster: "cron", Groups: []program.Group{
	program.Pair("report", func() app.App { return report{} }),
}}

func main() { cron.Main() }
