package ocf

import "fmt"

// A code is the exit status of an agent.
type code int

const (
	success          code = 0
	invalidParameter code = 2
	unimplemented    code = 3
	notPermitted     code = 4
	notInstalled     code = 5
	notConfigured    code = 6
	notRunning       code = 7
	promoted         code = 8
	failedPromoted   code = 9
	degraded         code = 190
	degradedPromoted code = 191
)

var meanings = map[code]string{
	success: "success", 1: "failed", invalidParameter: "invalid parameter", unimplemented: "not implemented", notPermitted: "insufficient privilege",
	notInstalled: "not installed", notConfigured: "not configured", notRunning: "not running", promoted: "promoted", failedPromoted: "promoted and failed",
	degraded: "degraded", degradedPromoted: "promoted and degraded",
}

// stopped includes what an agent answers where the service's files are missing, as they are while another member has mounted them.
func (c code) stopped() bool    { return c == notRunning || c == notInstalled || c == invalidParameter }
func (c code) unpromoted() bool { return c == success || c == degraded }
func (c code) promoted() bool   { return c == promoted || c == failedPromoted || c == degradedPromoted }

// hard says that the same action would fail again on this machine.
func (c code) hard() bool { return c >= invalidParameter && c <= notConfigured }

// failed says that a monitor has found the resource neither running nor cleanly stopped.
func (c code) failed() bool { return !c.hard() && c != notRunning && !c.unpromoted() && !c.promoted() }

// A result is how an action has ended. It is an error to whoever has expected another.
type result struct {
	Action string // with the agent's name
	Code   code
	Reason string // the agent's exit reason, or else its last line
	Lacks  string // a call of a Pacemaker tool that was refused
}

func (r result) Error() string {
	if r.Lacks != "" {
		return fmt.Sprintf("%s needs Pacemaker's %s, which gendac does not provide", r.Action, r.Lacks)
	}
	text := fmt.Sprintf("%s: exit status %d", r.Action, r.Code)
	if meaning := meanings[r.Code]; meaning != "" {
		text += " (" + meaning + ")"
	}
	if r.Reason != "" {
		text += ": " + r.Reason
	}
	return text
}
