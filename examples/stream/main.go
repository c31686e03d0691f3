// Stream is a pair whose standby has the state of the active in memory: it asks for what is new all the time. Start a member in each of three
// terminals, and kill -9 the one that writes: another one goes on after the last line that it has got.
//
//	go run ./examples/stream
package main

import (
	"bytes"
	"fmt"
	"os"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/program"
)

// A diary is a text that only grows, so that its length says what is missing.
type diary struct {
	app.Defaults
	mu      sync.Mutex
	text    []byte
	current time.Time // when a standby last had everything
}

// Start follows the active as a standby, and writes as the active.
func (d *diary) Start(ctx *app.Context, s app.Start) error {
	if s.Role == app.Standby {
		d.forget() // the end of what it wrote itself may be known to nobody
		ctx.Go(func() error { return d.follow(ctx) })
		return nil
	}
	fmt.Println(ctx.Member(), "in process", os.Getpid(), "writes after line", bytes.Count(d.after(0), []byte("\n")))
	ctx.Go(func() error {
		for ; ctx.Active(); time.Sleep(100 * time.Millisecond) {
			d.grow(fmt.Appendln(nil, ctx.Member(), time.Now()))
		}
		return nil
	})
	return nil
}

// follow asks for the rest of the text. What the active has written since the last answer is lost with it.
func (d *diary) follow(ctx *app.Context) error {
	writer, err := ctx.Group("diary")
	if err != nil {
		return err
	}
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		rest, err := active.Call[*wrapperspb.BytesValue](ctx, writer, wrapperspb.Int64(int64(len(d.after(0)))))
		if err == nil {
			d.grow(rest.GetValue())
		}
	}
	return nil
}

// Receive answers the standby.
func (d *diary) Receive(_ *app.Context, msg any) {
	if call, is := msg.(*process.Request); is {
		from, _ := call.Body.(*wrapperspb.Int64Value)
		process.Respond(call.From, wrapperspb.Bytes(d.after(from.GetValue())), nil)
	}
}

// Lag tells the cluster how far a standby is behind: the group may have a max_lag.
func (d *diary) Lag() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Since(d.current)
}

func (d *diary) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.text, d.current = nil, time.Time{}
}

func (d *diary) grow(by []byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.text, d.current = append(d.text, by...), time.Now()
}

func (d *diary) after(length int64) []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.text[min(max(length, 0), int64(len(d.text))):]
}

var stream = program.Program{Cluster: "stream", Groups: []program.Group{
	program.Pair("diary", func() app.App { return &diary{} }),
}}

func main() { stream.Main() }
