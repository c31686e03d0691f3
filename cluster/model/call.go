package model

import "time"

// A Caller identifies a client of the admin API, as the member that took the call has verified it.
type Caller struct {
	Who    string `json:"who"`            // the user at the other end of a Unix socket, the name in a certificate, or else an address
	From   string `json:"from,omitempty"` // the process at the other end of the socket, or the address with its port
	Member string `json:"member"`         // that took the call
}

// A Call is a call of the admin API that could change something.
type Call struct {
	At        time.Time `json:"at"`
	Caller    Caller    `json:"caller"`
	Procedure string    `json:"procedure"`    // SERVICE/CALL, by the definition of the API
	Of        string    `json:"of,omitempty"` // what it was about, such as a unit or a key
	By        string    `json:"by,omitempty"` // who gave the order, as the caller says
	Why       string    `json:"why,omitempty"`
	Result    string    `json:"result"`         // Accepted, or the code of the refusal
	More      int       `json:"more,omitempty"` // number of further similar calls that this record stands for
}

// Accepted is the Result of a call that was not refused.
const Accepted = "ok"
