package genleader

// A dispatcher runs each burst of a group's messages in a new goroutine, whose stack it first makes large enough for a turn. Growing it
// later moves a dozen frames, which takes a tenth of the time of a heartbeat.
type dispatcher struct{}

// Schedule implements actor.Dispatcher.
func (dispatcher) Schedule(burst func()) {
	go func() {
		deepen()
		burst()
	}()
}

// Throughput implements actor.Dispatcher, with protoactor's own number.
func (dispatcher) Throughput() int { return 300 }

// deepen makes the stack 16 KB.
//
//go:noinline
func deepen() byte {
	var frame [8 << 10]byte
	return frame[deep]
}

var deep = 1 // unknown to the compiler, which would not keep the frame
