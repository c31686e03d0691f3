package genleader

import (
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestProcessesThatComeAndGoDoNotAddUp(t *testing.T) {
	hub, err := NewHub(nil, HubConfig{Self: Member{"server", 1}, Send: func(string, []byte) error { return nil }})
	if err != nil {
		t.Fatal(err)
	}
	book := processBook{fates: map[Member]fate{}}
	for i := range 3000 {
		who := Member{"w" + strconv.Itoa(i), 1}
		hub.LinkUp(who)
		if i%3 == 0 {
			hub.ProvenEnd(who)
		} else {
			hub.LinkDown(who, i%3 == 1)
		}
		book.end(who, judgedGone)
	}
	hub.Close()
	if linked := len(hub.core.peers) + len(hub.out); linked > 0 || len(hub.core.lost) > maxLost || len(book.fates) > keptEnds {
		t.Errorf("%d peers and lanes, %d lost peers and %d fates are left", linked, len(hub.core.lost), len(book.fates))
	}
}

func TestTheLogInMemoryKeepsOnlyWhatSomeMemberLacks(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1")
	w.durable, w.logEntries = true, 1000
	for _, name := range w.names {
		w.start(name)
	}
	w.run(3 * time.Second)
	write := func() {
		for range 40 {
			w.call("b1", strings.Repeat("x", spareLogBytes/10), time.Second)
			w.run(50 * time.Millisecond)
		}
		w.run(time.Second)
	}
	wantShortLogs := func(when string) {
		for _, name := range w.names {
			if held := w.hosts[name].core.log.Bytes(); held > spareLogBytes {
				t.Errorf("%s: %s holds %d bytes", when, name, held)
			}
		}
	}
	write()
	wantShortLogs("while all are there")
	end := w.hosts["c1"].core.store.logEnd
	w.kill("c1")
	write()
	for _, name := range []string{"a1", "b1"} {
		if first := w.hosts[name].core.log.First(); first > end+1 {
			t.Errorf("c1 has the log up to %d, and that of %s begins at %d", end, name, first)
		}
	}
	w.start("c1")
	w.run(3 * time.Second)
	wantShortLogs("after the return")
}
