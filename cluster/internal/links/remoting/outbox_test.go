package remoting

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/wrapperspb"
	"pgregory.net/rapid"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

// Whatever is queued, protobuf's own decoder reads the same from the batches, in order and within the bounds of a receiver.
func TestBatchesDecodeToWhatWasQueued(t *testing.T) {
	type message struct {
		kind string
		to   uint64
		body []byte
	}
	rapid.Check(t, func(t *rapid.T) {
		r := &Remoting{cfg: Config{Name: "a", Incarnation: 7}}
		box := outbox{prefix: batchPrefix("h:1")}
		var want, got []message
		for i := range rapid.IntRange(1, 300).Draw(t, "messages") {
			size := rapid.SampledFrom([]int{1, 1, 1, 1, 127, 128, 20_000, runBytes + 1}).Draw(t, "size")
			m := message{
				kind: rapid.SampledFrom([]string{kindFrames, kindFrames, kindFrames, "say", "say", kindPing, "\xff"}).Draw(t, "kind"),
				to:   rapid.SampledFrom([]uint64{1, 1, 1, 2}).Draw(t, "to"), body: bytes.Repeat([]byte{byte(i)}, size),
			}
			var err error
			if m.kind == kindFrames {
				err = box.pushFrame(r, m.to, quota.Flow{}, m.body[:size/2], m.body[size/2:])
			} else {
				err = box.push(r.envelope(m.kind, m.to, m.body), maxQueued)
			}
			if (err != nil) != (m.kind == "\xff") {
				t.Fatalf("%q: %v", m.kind, err)
			}
			if err == nil {
				want = append(want, m)
			}
		}
		for b := box.take(); b != nil; b = box.take() {
			size := rapid.SampledFrom([]int{0, unbatchedBytes}).Draw(t, "padded to")
			if b.pad(size); len(*b.data) < size {
				t.Fatalf("padded to %d bytes", len(*b.data))
			}
			var decoded wire.RemoteMessage
			if err := newCodec().Unmarshal(mem.BufferSlice{mem.SliceBuffer(*b.data)}, &decoded); err != nil {
				t.Fatal(err)
			}
			envelopes, foreign := sift(&decoded)
			if foreign > 0 || len(envelopes) > batchLength {
				t.Fatalf("%d envelopes, %d foreign", len(envelopes), foreign)
			}
			for i, env := range envelopes {
				if env.GetKind() == kindPing && i < len(envelopes)-1 {
					t.Fatal("a word does not end its batch")
				}
				if env.GetKind() != kindFrames {
					got = append(got, message{env.GetKind(), env.GetToIncarnation(), env.GetBody()})
					continue
				}
				for rest := env.GetBody(); len(rest) > 0; {
					frame, n := protowire.ConsumeBytes(rest)
					got, rest = append(got, message{kindFrames, env.GetToIncarnation(), frame}), rest[n:]
				}
			}
		}
		same := func(a, b message) bool { return a.kind == b.kind && a.to == b.to && bytes.Equal(a.body, b.body) }
		if !slices.EqualFunc(got, want, same) || box.load.Bytes() != 0 {
			t.Fatalf("%d messages of %d, or other ones; %d bytes still count", len(got), len(want), box.load.Bytes())
		}
	})
}

func TestFramesAreBoundedAsEnvelopesAre(t *testing.T) {
	r := &Remoting{cfg: Config{Name: "a", Incarnation: 7}}
	var box outbox
	box.load.Add(&quota.Load{}, quota.Flow{Kind: quota.Calls}, maxQueued-10)
	if err := box.pushFrame(r, 1, quota.Flow{}, make([]byte, 5), make([]byte, 6)); !errors.Is(err, ErrBacklog) {
		t.Errorf("beyond the backlog: %v", err)
	}
	a, b := pair(t)
	if err := (carrier{a.Remoting}).CarryLean(b.Addr(), quota.Flow{}, []byte{1}, make([]byte, MaxBody)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("beyond MaxBody: %v", err)
	}
}

// Messages, calls and envelopes of other kinds keep one order.
func TestAllThatIsSentToAPeerKeepsItsOrder(t *testing.T) {
	a, b := startNode(t, Config{Name: "a"}), startNode(t, Config{Name: "b"})
	acquaint(a, b)
	a.await(t, "up b")
	b.await(t, "up a")
	pid, _ := b.system.ProcessRegistry.Add(&noter{node: b}, "noter")
	pid = actor.NewPID(pid.GetAddress(), pid.GetId())
	want := []string{"up a"}
	for i := range 50 {
		a.system.Root.Send(pid, wrapperspb.String(fmt.Sprint("message ", i)))
		say(t, a, "b", fmt.Sprint(i))
		a.system.Root.Send(pid, wrapperspb.String("again"))
		call := wrapperspb.String(fmt.Sprint("call ", i))
		if got, err := process.Call[*wrapperspb.StringValue](within(t), a.system, pid, call); got.GetValue() != call.GetValue() {
			t.Fatalf("got %v, %v", got, err)
		}
		want = append(want, fmt.Sprint("message ", i), fmt.Sprint("a: ", i), "again", call.GetValue())
	}
	if got := b.notes(); !slices.Equal(got, want) {
		t.Errorf("handled %q", got)
	}
}

// A noter notes the texts that it gets in the goroutine that delivers them, and echoes calls.
type noter struct {
	actor.Process
	node *node
	hold chan struct{} // if set, each call waits for it
}

func (n *noter) SendUserMessage(_ *actor.PID, envelope any) {
	n.node.note(actor.UnwrapEnvelopeMessage(envelope).(*wrapperspb.StringValue).GetValue())
}

func (n *noter) HandleEncoded(from process.From, req process.Encoded) bool {
	msg, _ := req.Decode()
	n.SendUserMessage(nil, msg)
	if n.hold != nil {
		<-n.hold
	}
	process.RespondEncoded(from, req)
	return true
}

func TestControlMessagesDoNotWaitForCalls(t *testing.T) {
	a, b := pair(t)
	awaitControl(t, a, b)
	hold := make(chan struct{})
	pid, _ := b.system.ProcessRegistry.Add(&noter{node: b, hold: hold}, "noter")
	failed := make(chan error)
	go func() {
		_, err := process.Call[any](within(t), a.system, pid, wrapperspb.String("held"))
		failed <- err
	}()
	b.await(t, "held")
	sayControl(t, a, "b", "control")
	b.await(t, "a: control")
	close(hold)
	if err := <-failed; err != nil {
		t.Error(err)
	}
}
