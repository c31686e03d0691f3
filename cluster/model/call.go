package model

import (
	"strings"
	"time"
)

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

// commands are the names that the command line has for procedures.
var commands = map[string]string{
	"Control/Ask": "", "Control/Switchover": "switchover", "Control/Withdraw": "cancel", "Specification/Apply": "apply",
	"Member/Stop": "stop", "Drill/Fail": "drill", "Founder/Bootstrap": "bootstrap", "Backups/Create": "backup", "Releases/Approve": "approve",
	"Tokens/Create": "token create", "Tokens/Revoke": "token revoke",
	"Raft/Transfer": "group transfer", "RaftList/Retire": "group retire", "RaftRepair/SetVersion": "group version", "RaftRepair/Adopt": "group adopt",
	"Dictionary/Store": "dict put", "Dictionary/StoreMany": "dict import", "Dictionary/Erase": "dict del", "Dictionary/ErasePrefix": "dict del",
	"Dictionary/Write": "dict:", "Entities/Call": "call", "Records/Treat": "messages", "Records/Delete": "keys delete", "Records/Purge": "purge",
	"Migrations/Start": "migrate", "Migrations/Abort": "migrate --abort",
}

// Command is the name of the call on the command line. It is empty if Of begins with that name.
func (c Call) Command() string {
	if name, has := commands[c.Procedure]; has && (name != "" || strings.TrimSpace(c.Of) != "") {
		return name
	}
	return c.Procedure
}

// Outcome is the Result for people.
func (c Call) Outcome() string {
	switch c.Result {
	case Accepted, Refused.String(), TimedOut.String(), "uncertain", "timeout", "internal":
		return c.Result
	default:
		return "refused: " + c.Result
	}
}
