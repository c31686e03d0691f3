package sched

// GrowStack makes the caller's stack 8 KB at least. A new goroutine has 2 KB, and the runtime moves every frame when those run out. So it is
// cheapest to grow at the beginning.
//
//go:noinline
func GrowStack() byte {
	var frame [4 << 10]byte // a frame of 3 KB and what the runtime holds in reserve would fit into 4 KB
	return frame[depth]
}

// GrowLargeStack is GrowStack for 16 KB.
//
//go:noinline
func GrowLargeStack() byte {
	var frame [8 << 10]byte
	return frame[depth]
}

var depth = 1 // unknown to the compiler, which would not keep the frame
