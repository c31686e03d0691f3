package hostapi

import (
	"sync"
	"testing"
)

func TestAQueueKeepsEachSendersOrderAndLetsGoOfABurst(t *testing.T) {
	const senders, each = 4, 5 * keptMessages
	var q batchQueue
	var sending sync.WaitGroup
	for sender := range senders {
		sending.Go(func() {
			for n := range each {
				q.Push([2]int{sender, n})
			}
		})
	}
	var due [senders]int
	for left := senders * each; left > 0; {
		msg, has := q.Pop().([2]int)
		if !has {
			continue
		}
		if msg[1] != due[msg[0]] {
			t.Fatalf("got %v, want number %d", msg, due[msg[0]])
		}
		due[msg[0]]++
		left--
	}
	sending.Wait()
	if q.Pop() != nil || cap(q.sent) > keptMessages || cap(q.taken) > keptMessages {
		t.Errorf("a message is left, or room for %d and %d", cap(q.sent), cap(q.taken))
	}
}
