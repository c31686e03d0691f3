package app

import (
	"errors"
	"fmt"
	"log/slog"
	"path"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

// Go runs f in a goroutine that belongs to the role. f has to end soon once c is done. The callback that follows the role, App.Stop or
// the Start of the next role, is called when all that Go has begun has ended: so nothing of the role acts any more, and what f has written
// can be read. The wait counts as part of that callback, with its timeout.
//
// If f returns an error or panics while the role is held, the instance has failed, as after Fail. What f returns later is ignored, so it
// may return c.Err(). Once the role was left, Go does nothing.
//
// Something that f waits for without looking at c has to be ended for it. context.AfterFunc(c, func() { listener.Close() }) does that.
// The actors of Props get *actor.Stopping when f has ended, or else after 5 s and a warning.
func (c *Context) Go(f func() error) {
	c.leaving.Lock()
	defer c.leaving.Unlock()
	if c.left.Load() {
		return
	}
	index := c.countRunning(reflect.ValueOf(f).Pointer())
	c.work.Go(func() {
		defer c.countEnded(index)
		err := errors.New("a function of Go has called runtime.Goexit")
		defer func() {
			if v := recover(); v != nil {
				c.Logger().Error("panic in the application", slog.String("callback", "Go"), slog.Any("panic", v), slog.String("stack", string(debug.Stack())))
				err = fmt.Errorf("panic in a function of Go: %v", v)
			}
			if err != nil {
				c.Fail(err)
			}
		}()
		err = f()
	})
}

// Wait returns when all that Go has begun has ended. Before the role is left, more may begin. Controllers call it between leaving a role
// and the callback that follows, and so do tests of applications.
//
// For a role of Props it returns at once: that application's Stop waits for the goroutines itself.
func (c *Context) Wait() {
	if !c.stopAwaitsWork.Load() {
		c.work.Wait()
	}
}

// workEnded returns a channel that is closed when all that Go has begun has ended.
func (c *Context) workEnded() <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		c.work.Wait()
		close(ended)
	}()
	return ended
}

// A runningFunc is a function that was given to Go.
type runningFunc struct {
	entry      uintptr
	goroutines int
}

// countRunning returns the function's index in running. It is called with leaving held.
func (c *Context) countRunning(entry uintptr) int {
	index := slices.IndexFunc(c.running, func(f runningFunc) bool { return f.entry == entry })
	if index < 0 {
		index = len(c.running)
		c.running = append(c.running, runningFunc{entry: entry})
	}
	c.running[index].goroutines++
	return index
}

func (c *Context) countEnded(index int) {
	c.leaving.Lock()
	defer c.leaving.Unlock()
	c.running[index].goroutines--
}

// runningWork names the functions of Go that have not returned, each with its file and line.
func (c *Context) runningWork() string {
	c.leaving.Lock()
	defer c.leaving.Unlock()
	var names []string
	for _, f := range c.running {
		if code := runtime.FuncForPC(f.entry); f.goroutines > 0 && code != nil {
			file, line := code.FileLine(f.entry)
			names = append(names, fmt.Sprintf("%s at %s:%d", path.Base(code.Name()), path.Base(file), line))
		}
	}
	return strings.Join(names, ", ")
}
