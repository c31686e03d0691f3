package laststop

import (
	"net/netip"
	"time"
)

// Listening is the kind of question by which a guard sends a Listeners as JSON. The answer is empty. It holds no unit, because a socket
// may be that of a proxy.
const Listening = "still-listening"

const (
	// ListeningEvery is how often a guard repeats its Listeners.
	ListeningEvery = 3 * time.Second
	// ListeningLasts is how long a member believes them.
	ListeningLasts = 10 * time.Second
	// MaxListeners is how many of them fit into a question, whatever their names.
	MaxListeners = 4
)

// Listeners are the services of a member that still listen although their commands have ended. They replace those that were sent before.
type Listeners struct {
	Incarnation uint64     `json:"incarnation"`
	All         []Listener `json:"all,omitempty"`
}

// A Listener is one of Listeners.
type Listener struct {
	Instance string         `json:"instance"`
	Addr     netip.AddrPort `json:"addr"`
}
