package process_test

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestAMemberThatPartsLeavesNoCallUncertain(t *testing.T) {
	const long = time.Hour
	for name, c := range map[string]struct {
		callTakes, partTakes time.Duration
		isSilent             bool
	}{
		"a call under way":           {callTakes: 300 * time.Millisecond, partTakes: 300 * time.Millisecond},
		"a call that nobody answers": {callTakes: long, partTakes: time.Second},
		"a silent member":            {callTakes: long, partTakes: time.Second, isSilent: true},
	} {
		t.Run(name, func(t *testing.T) {
			runFar(t, func(t *testing.T, w *world, a, b *actor.ActorSystem) {
				server := b.Root.Spawn(act(func(ctx actor.Context, msg any) {
					if req, is := msg.(*process.Request); is {
						process.After(ctx, c.callTakes, do(func(actor.Context) { process.Respond(req.From, nil, nil) }))
						return
					}
					obey(ctx, msg)
				}))
				call := func() error {
					_, err := process.Call[any](t.Context(), a, server, text("x"))
					return err
				}
				isUnsent := func(err error) bool {
					_, is := errors.AsType[*process.UnsentError](err)
					return is && errors.Is(err, process.ErrNodeDown)
				}
				first := make(chan error, 1)
				go func() { first <- call() }()
				actorstest.Sleep(0)
				if c.isSilent {
					w.dropping(1, "gendac-parting")
				}
				began := time.Now()
				w.ports["b:1"].Part(t.Context(), []string{"a:1"})
				if took := time.Since(began); took < c.partTakes || took > c.partTakes+10*time.Millisecond {
					t.Errorf("the parting has taken %v", took)
				}
				if !c.isSilent && !isUnsent(call()) {
					t.Error("a later call was sent")
				}
				w.ports["a:1"].Down("b:1")
				if err := <-first; (err == nil) != (c.callTakes != long) || isUnsent(err) {
					t.Errorf("the call under way: %v", err)
				}
				if err := call(); isUnsent(err) {
					t.Errorf("the next process at that address: %v", err)
				}
				w.sever("a:1", "b:1")
				actorstest.Sleep(10 * time.Millisecond) // a call that meets the news of the lost link is uncertain
				if err := call(); !isUnsent(err) {
					t.Errorf("without a link: %v", err)
				}
				actorstest.Sleep(2 * time.Second)
			})
		})
	}
}

func TestMembersThatPartTogetherDoNotWaitForEachOther(t *testing.T) {
	runFar(t, func(t *testing.T, w *world, _, _ *actor.ActorSystem) {
		began, done := time.Now(), make(chan struct{})
		go func() {
			defer close(done)
			w.ports["a:1"].Part(t.Context(), []string{"b:1"})
		}()
		w.ports["b:1"].Part(t.Context(), []string{"a:1"})
		<-done
		if took := time.Since(began); took > 0 {
			t.Errorf("the parting has taken %v", took)
		}
	})
}
