package osproc

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// logOutput logs what comes through the pipes of stdout and stderr, after what was written to them before.
func (c *child) logOutput(ctx *app.Context, outputs *Outputs, pipes []*os.File, before [2][]byte) {
	instance := ctx.Instance()
	for i, stream := range []string{"stdout", "stderr"} {
		log := ctx.Logger().With(slog.String("stream", stream))
		c.logging.Go(func() {
			c.log(before[i], pipes[i], log, func(line string) {
				if outputs.add(time.Now(), instance, line); stream == "stderr" {
					fmt.Fprintln(&c.complaint, line)
				}
			})
		})
	}
}

// log passes output on line by line. It ends shortly after the command even if somebody else holds the pipe.
func (c *child) log(before []byte, r *os.File, log *slog.Logger, keep func(line string)) {
	defer r.Close()
	go func() {
		select {
		case <-c.ended:
			_ = r.SetReadDeadline(time.Now().Add(procguard.ReadOn))
		case <-c.parted:
			_ = r.SetReadDeadline(time.Now())
		}
	}()
	<-c.told
	in := bufio.NewReaderSize(io.MultiReader(bytes.NewReader(before), r), 64<<10)
	out := newThrottle(log, time.Now())
	defer out.close()
	for {
		line, _, err := in.ReadLine() // a longer line comes in pieces
		if len(line) > 0 {
			keep(string(line))
			out.line(time.Now(), string(line))
		}
		if err != nil {
			return
		}
	}
}

// explain adds the end of the standard error to why a command that has ended did not start.
func (c *child) explain(err error) error {
	c.logging.Wait()
	if said := c.complaint.String(); said != "" {
		return fmt.Errorf("%w: %s", err, said)
	}
	return err
}
