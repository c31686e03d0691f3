package remoting

import (
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/fields"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

const (
	batchBytes  = 4 << 20 // a batch is sent when it has this many, or batchLength envelopes
	batchLength = 128
	runBytes    = 64 << 10 // of the frames in one envelope, unless it has only one
	aroundBody  = 1 << 10  // what a new batch usually has beside its first body
	minBuffer   = 4 << 10  // gRPC gives no buffer of 1 KiB or less back
)

// Field numbers of what an outbox writes by hand.
const (
	fieldBatch       = 1  // wire.RemoteMessage.message_batch
	fieldEnvelopes   = 3  // wire.MessageBatch.envelopes
	fieldPadding     = 15 // of wire.MessageBatch, which reserves it
	fieldMessageData = 2  // wire.MessageEnvelope.message_data
	fieldBody        = 7  // process.Envelope.body
)

// An outbox has what waits for one connection. Senders encode straight into the buffers that gRPC is given.
type outbox struct {
	prefix []byte // the type names and targets of every batch

	mu      sync.Mutex
	batches []*batch
	load    quota.Load // of the bodies in batches
}

// A batch is an encoded wire.RemoteMessage that grows at its end.
type batch struct {
	data      *[]byte // from package buffers
	envelopes int
	messages  int        // envelopes, but each frame of a run counts
	load      quota.Load // of their bodies
	sealed    bool       // it takes no further envelope
	run       run        // the last envelope, if that takes further frames
}

// A run is an envelope of kindFrames. Its body is frames of package process, each after its length as a varint.
type run struct {
	to     uint64 // the incarnation; 0: there is no run
	starts [3]int // where the contents of the three fields around the frames begin
}

func batchPrefix(addr string) []byte {
	prefix, _ := proto.Marshal(&wire.MessageBatch{ // an address that is not UTF-8 has failed to connect before
		TypeNames: []string{envelopeType}, Targets: []*wire.Target{{Address: addr, Id: ShellName}},
	})
	return prefix
}

// push queues env, unless more than most bytes would wait then.
func (o *outbox) push(env *process.Envelope, most int) error {
	size := proto.Size(env)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.load.Shared()+size > most {
		return ErrBacklog
	}
	b := o.roomFor(size)
	b.grow(size)
	data, outer := fields.Open(*b.data, fieldEnvelopes)
	data, inner := fields.Open(data, fieldMessageData)
	data, err := proto.MarshalOptions{}.MarshalAppend(data, env)
	if err != nil {
		return err // a name that is not UTF-8
	}
	fields.Close(data, 0, outer, inner)
	*b.data, b.run = data, run{}
	b.envelopes++
	// The peer reads little of a connection before it has handled the word that admits it, so a word ends its batch.
	b.sealed = reserved(env.GetKind())
	o.count(b, quota.Flow{}, size)
	return nil
}

// pushFrame queues the frame of head and body for an incarnation. It joins the last envelope if that is a run with room. Otherwise it
// begins a run in the envelope that r makes.
func (o *outbox) pushFrame(r *Remoting, to uint64, flow quota.Flow, head, body []byte) error {
	size := len(head) + len(body)
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.load.HasRoom(flow, size, r.budget) {
		return ErrBacklog
	}
	b := o.last()
	if b == nil || b.run.to != to || len(*b.data)-b.run.starts[0]+size > runBytes {
		b = o.roomFor(size)
		if err := b.beginRun(r.envelope(kindFrames, to, nil)); err != nil {
			return err
		}
	}
	b.grow(size)
	data := protowire.AppendVarint(*b.data, uint64(size))
	data = append(append(data, head...), body...)
	fields.Close(data, 0, b.run.starts[:]...)
	*b.data = data
	o.count(b, flow, size)
	return nil
}

func (b *batch) beginRun(env *process.Envelope) error {
	data, outer := fields.Open(*b.data, fieldEnvelopes)
	data, inner := fields.Open(data, fieldMessageData)
	data, err := proto.MarshalOptions{}.MarshalAppend(data, env)
	if err != nil {
		return err
	}
	data, body := fields.Open(data, fieldBody)
	*b.data, b.run = data, run{env.GetToIncarnation(), [...]int{outer, inner, body}}
	b.envelopes++
	return nil
}

// grow makes room for a body and for what is written around it.
func (b *batch) grow(size int) { b.data = buffers.Grow(b.data, size+2*fields.OpenBytes) }

func (o *outbox) count(b *batch, flow quota.Flow, size int) {
	b.messages++
	o.load.Add(&b.load, flow, size)
}

func (o *outbox) last() *batch {
	if len(o.batches) == 0 {
		return nil
	}
	return o.batches[len(o.batches)-1]
}

// roomFor returns the batch for a further envelope.
func (o *outbox) roomFor(size int) *batch {
	b := o.last()
	if b != nil && !b.sealed && b.envelopes < batchLength && len(*b.data)+size <= batchBytes {
		return b
	}
	b = &batch{data: buffers.Get(max(minBuffer, size+aroundBody))}
	*b.data, _ = fields.Open(*b.data, fieldBatch)
	*b.data = append(*b.data, o.prefix...)
	o.batches = append(o.batches, b)
	return b
}

// take removes the next batch; nil if there is none.
func (o *outbox) take() *batch {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.batches) > 0 {
		b := o.batches[0]
		o.batches = slices.Delete(o.batches, 0, 1)
		o.load.Remove(&b.load)
		if b.envelopes > 0 { // the only one may have failed to encode
			fields.Close(*b.data, 0, fields.OpenBytes)
			return b
		}
	}
	return nil
}

// pad makes a batch that was taken at least so long, with a field that receivers ignore.
func (b *batch) pad(size int) {
	if missing := size - len(*b.data); missing > 0 {
		data := protowire.AppendVarint(protowire.AppendTag(*b.data, fieldPadding, protowire.BytesType), uint64(missing))
		*b.data = append(data, make([]byte, missing)...)
		fields.Close(*b.data, 0, fields.OpenBytes)
	}
}
