package admin

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/gdict"
)

// Errors of requests. A Backend returns them, possibly wrapped; a Client returns errors that match them with errors.Is.
var (
	// ErrUnknownGroup means that the spec has no group of that name.
	ErrUnknownGroup = errors.New("admin: unknown group")
	// ErrNoActive means that the group has no active member to hand over from.
	ErrNoActive = errors.New("admin: the group has no active member")
	// ErrNoStandby means that the group has no standby to take over.
	ErrNoStandby = errors.New("admin: the group has no standby")
	// ErrInTransition means that the group is already moving. Ask again when it has settled.
	ErrInTransition = errors.New("admin: the group is in transition")
	// ErrTargetNotReady means that the standby is not in a state to take over.
	ErrTargetNotReady = errors.New("admin: the standby is not ready")
	// ErrPreferred means that the group prefers its present active (packed: false), so a switchover would be undone.
	ErrPreferred = errors.New("admin: the group prefers its present active")
	// ErrNotHeld means that the member does not have that role now, or may not act in it.
	ErrNotHeld = errors.New("admin: the member does not have this role")
	// ErrSilent means that the request was forwarded to another member, which did not answer.
	ErrSilent = errors.New("admin: the other member does not answer")
	// ErrNotAlive means that the member's process runs, but hangs.
	ErrNotAlive = errors.New("admin: the member does not answer itself")
	// ErrUnknownWish means that there is no wish of that number: it may have ended long ago.
	ErrUnknownWish = errors.New("admin: there is no such wish")
	// ErrChanged means that the forecast which a wish expects no longer holds: see model.Wish.Expect. Nothing was stored.
	ErrChanged = errors.New("admin: the cluster has changed since the forecast, so nothing was done")
	// ErrOtherVersion means that the specification has changed since the caller read it. Redo the change on the new version.
	ErrOtherVersion = errors.New("admin: the cluster has another version of the specification")
	// ErrUnknownVersion means that no version of that number is stored.
	ErrUnknownVersion = errors.New("admin: there is no such version of the specification")
	// ErrFixed means that something cannot change while the cluster runs.
	ErrFixed = errors.New("admin: this cannot change while the cluster runs")
	// ErrLosesMajority means that the new specification removes members that the others need for a majority. Nothing was stored.
	ErrLosesMajority = errors.New("admin: this would leave the cluster without a majority")
	// ErrStopsActive means that the new specification removes active groups. ApplyOptions.StopRemoved allows that.
	ErrStopsActive = errors.New("admin: this stops groups that are active")
	// ErrNoProgram means that the new specification adds an application that no member can run. ApplyOptions.Ahead allows that.
	ErrNoProgram = errors.New("admin: no member can run an application")
	// ErrUnsupported means that the request uses a feature that some member's program does not have. Nothing was changed.
	ErrUnsupported = feature.ErrUnsupported
	// ErrKeyNotFound means that the key has no entry.
	ErrKeyNotFound = errors.New("admin: no such key")
	// ErrConflict means that the key has another revision than the caller wants. Nothing was changed.
	ErrConflict = errors.New("admin: the key has changed")
	// ErrTooBig means that a key, a value or the dictionary would exceed a limit. Nothing was changed.
	ErrTooBig = errors.New("admin: a limit is exceeded")
	// ErrReserved means that the keys are the cluster's own and are not written through this API. Nothing was changed.
	ErrReserved = errors.New("admin: the key is reserved for the cluster itself")
	// ErrStale means that the member's dictionary is older than the caller accepts.
	ErrStale = errors.New("admin: the dictionary is too old")
	// ErrCompacted means that a watch cannot go on after that revision: begin another without a revision.
	ErrCompacted = errors.New("admin: the changes after that revision are not kept any more")
	// ErrOverrun means that a watch was read too slowly to show every change.
	ErrOverrun = errors.New("admin: the watch was read too slowly")
	// ErrTimeout means that a question was not answered in time. It changed nothing.
	ErrTimeout = errors.New("admin: timed out")
	// ErrOverloaded means that the member has too much to do; nothing was done.
	ErrOverloaded = errors.New("admin: the member has too much to do")
	// ErrNotJoined means that the member is not in its group yet, so that it has no dictionary: not even an empty one.
	ErrNotJoined = errors.New("admin: the member is not in its group yet, and has no dictionary")
	// ErrGroupNotOpen means that the member that was asked has no such group open.
	ErrGroupNotOpen = errors.New("admin: no group of this name is open on the member that was asked")
	// ErrUnknownMember means that the group has no member of that name. Nothing was changed.
	ErrUnknownMember = errors.New("admin: no member of the group has this name")
	// ErrNotVoter means that the member is a learner, which cannot lead. Nothing was changed.
	ErrNotVoter = errors.New("admin: the member does not vote, so it cannot lead")
	// ErrWitness means that the member is a witness, which leads only while nobody else can. Nothing was changed.
	ErrWitness = errors.New("admin: the member is a witness, so it leads only while nobody else can")
	// ErrMemberNotReady means that the member is behind, unreachable or without a lease. Nothing was changed.
	ErrMemberNotReady = errors.New("admin: the member is behind, unreachable or without a lease")
	// ErrNoLeader means that there is no leader, so nothing was ordered; ask again later.
	ErrNoLeader = errors.New("admin: no leader")
	// ErrUncertain means that the order may or may not have been committed; Status tells.
	ErrUncertain = errors.New("admin: the outcome is unknown")
	// ErrStopping means that the member is shutting down and takes no orders.
	ErrStopping = errors.New("admin: the member is stopping")
	// ErrHeld means that the member has not stopped and goes on running, because the others do not have all of its state
	// yet.
	ErrHeld = errors.New("admin: the member has not stopped, and goes on running")
	// ErrBadRequest means that the request was malformed.
	ErrBadRequest = adminwire.ErrBadRequest
	// ErrNotFound means that the API has no such path: the other side is something else or of another version.
	ErrNotFound = errors.New("admin: no such path")
	// ErrMethod means that the path exists and does not take that method.
	ErrMethod = errors.New("admin: method not allowed")
	// ErrForbidden means that a browser sent the request on behalf of another site.
	ErrForbidden = errors.New("admin: cross-origin request refused")
	// ErrHost means that the request was sent to a name that is not the member's own: see node.Config.AdminHosts.
	ErrHost = errors.New("admin: refused for its Host header")
	// ErrPeer means that the process at the other end of the Unix socket runs as a user that may not use it: see node.Config.AdminGroup.
	ErrPeer = errors.New("admin: this user may not use the admin API")
	// ErrAccess means that the caller's access level is too low for this call: see node.Config.AdminAccess.
	ErrAccess = errors.New("admin: this user may not do this")
	// ErrToken means that the request has no token that is valid: see Client.CreateToken.
	ErrToken = errors.New("admin: a token is needed")
	// ErrCertificate means that a request from another machine, or over TLS, has neither an accepted certificate nor a token.
	ErrCertificate = errors.New("admin: a certificate or a token is needed")
	// ErrInternal means a bug in the member; its log says more.
	ErrInternal = errors.New("admin: internal error")
	// ErrUnreachable means that nobody answered at the address; nothing was ordered.
	ErrUnreachable = errors.New("admin: unreachable")
	// ErrBadReply means that the answer is not one of this API.
	ErrBadReply = errors.New("admin: not an answer of this API")
)

// A Code is one word for programs that says why a request was refused. It is the same in Go, in JSON and, by way of Exit, in the exit status
// of the command line.
type Code string

// Exit statuses of a command that was refused. Zero is success.
const (
	ExitOther     = 1 // any other error
	ExitUsage     = 2 // the request was wrong
	ExitNotFound  = 3 // there is no such thing
	ExitConflict  = 4 // a precondition failed
	ExitUncertain = 5 // it is not known whether the change was made
	ExitNoLeader  = 6 // there is no leader, or the member is not in its group yet
)

// A refusal is one reason for which a member refuses a request.
type refusal struct {
	code   Code
	is     error
	status int     // of HTTP
	exit   int     // of the command line
	also   []error // of the floors below, with the same meaning
}

// refusals have every reason for which a member refuses a request, in the order in which they are looked for: what may have been done
// comes before what was not.
var refusals = []refusal{
	{"uncertain", ErrUncertain, http.StatusGatewayTimeout, ExitUncertain, []error{genleader.ErrUncertain, genleader.ErrNotTransferred}},
	{"unknown_group", ErrUnknownGroup, http.StatusNotFound, ExitNotFound, nil},
	{"no_active", ErrNoActive, http.StatusConflict, ExitConflict, nil},
	{"no_standby", ErrNoStandby, http.StatusConflict, ExitConflict, nil},
	{"in_transition", ErrInTransition, http.StatusConflict, ExitConflict, nil},
	{"target_not_ready", ErrTargetNotReady, http.StatusConflict, ExitConflict, nil},
	{"preferred", ErrPreferred, http.StatusConflict, ExitConflict, nil},
	{"unknown_wish", ErrUnknownWish, http.StatusNotFound, ExitNotFound, nil},
	{"changed", ErrChanged, http.StatusConflict, ExitConflict, nil},
	{"other_version", ErrOtherVersion, http.StatusConflict, ExitConflict, nil},
	{"unknown_version", ErrUnknownVersion, http.StatusNotFound, ExitNotFound, nil},
	{"fixed", ErrFixed, http.StatusConflict, ExitConflict, nil},
	{"loses_majority", ErrLosesMajority, http.StatusConflict, ExitConflict, nil},
	{"stops_active", ErrStopsActive, http.StatusConflict, ExitConflict, nil},
	{"no_program", ErrNoProgram, http.StatusConflict, ExitConflict, nil},
	{"unsupported", ErrUnsupported, http.StatusConflict, ExitConflict, nil},
	{"not_held", ErrNotHeld, http.StatusServiceUnavailable, ExitOther, nil},
	{"silent", ErrSilent, http.StatusServiceUnavailable, ExitOther, nil},
	{"not_alive", ErrNotAlive, http.StatusServiceUnavailable, ExitOther, nil},
	{"key_not_found", ErrKeyNotFound, http.StatusNotFound, ExitNotFound, []error{gdict.ErrNotFound}},
	{"conflict", ErrConflict, http.StatusConflict, ExitConflict, []error{gdict.ErrConflict}},
	{"too_big", ErrTooBig, http.StatusRequestEntityTooLarge, ExitOther, nil},
	{"reserved", ErrReserved, http.StatusForbidden, ExitOther, nil},
	{"stale", ErrStale, http.StatusServiceUnavailable, ExitOther, []error{gdict.ErrStale}},
	{"compacted", ErrCompacted, http.StatusGone, ExitOther, []error{gdict.ErrCompacted}},
	{"overrun", ErrOverrun, http.StatusServiceUnavailable, ExitOther, []error{gdict.ErrOverrun}},
	{"overloaded", ErrOverloaded, http.StatusServiceUnavailable, ExitOther, []error{genleader.ErrOverloaded}},
	{"not_joined", ErrNotJoined, http.StatusServiceUnavailable, ExitNoLeader, nil},
	{"group_not_open", ErrGroupNotOpen, http.StatusNotFound, ExitNotFound, nil},
	{"unknown_member", ErrUnknownMember, http.StatusNotFound, ExitNotFound, []error{genleader.ErrUnknownMember}},
	{"not_voter", ErrNotVoter, http.StatusConflict, ExitConflict, []error{genleader.ErrNotVoter}},
	{"witness", ErrWitness, http.StatusConflict, ExitConflict, []error{genleader.ErrWitness}},
	{"member_not_ready", ErrMemberNotReady, http.StatusConflict, ExitConflict, []error{genleader.ErrNotReady}},
	{"no_leader", ErrNoLeader, http.StatusServiceUnavailable, ExitNoLeader, []error{genleader.ErrNoLeader}},
	{"stopping", ErrStopping, http.StatusServiceUnavailable, ExitOther, []error{genleader.ErrStopped, gdict.ErrEnded, gdict.ErrNotAttached}},
	{"held", ErrHeld, http.StatusConflict, ExitConflict, nil},
	{"bad_request", ErrBadRequest, http.StatusBadRequest, ExitUsage, []error{gdict.ErrBadLevel}},
	{"not_found", ErrNotFound, http.StatusNotFound, ExitOther, nil},
	{"method_not_allowed", ErrMethod, http.StatusMethodNotAllowed, ExitOther, nil},
	{"forbidden", ErrForbidden, http.StatusForbidden, ExitOther, nil},
	{"forbidden_host", ErrHost, http.StatusForbidden, ExitOther, nil},
	{"forbidden_user", ErrPeer, http.StatusForbidden, ExitOther, nil},
	{"forbidden_access", ErrAccess, http.StatusForbidden, ExitOther, nil},
	{"forbidden_token", ErrToken, http.StatusForbidden, ExitOther, nil},
	{"forbidden_certificate", ErrCertificate, http.StatusForbidden, ExitOther, nil},
	{"not_done", ErrNotDone, http.StatusServiceUnavailable, ExitOther, nil},
	{"try_again", entity.ErrTryAgain, http.StatusServiceUnavailable, ExitOther, nil},
	{"not_exposed", entity.ErrNotExposed, http.StatusNotFound, ExitNotFound, nil},
	{"reused_id", entity.ErrReusedID, http.StatusConflict, ExitConflict, nil},
	{"rejected", entity.ErrRejected, http.StatusUnprocessableEntity, ExitConflict, nil},
	{"deleted", entity.ErrDeleted, http.StatusGone, ExitOther, nil},
	{"timeout", ErrTimeout, http.StatusGatewayTimeout, ExitOther, []error{genleader.ErrNotAsked}},
	{"internal", ErrInternal, http.StatusInternalServerError, ExitOther, nil},
}

// CodeOf returns the code of an error: that of a member's refusal, or the one with which a member would refuse. An error without a code
// of its own is internal, or uncertain if the time was over: nothing says that nothing was done.
func CodeOf(err error) Code {
	var limit *gdict.LimitError
	var value *gdict.ValueError
	switch {
	case errors.As(err, &limit):
		err = ErrTooBig
	case errors.As(err, &value):
		err = ErrConflict
	}
	matches := func(target error) bool { return errors.Is(err, target) }
	for _, r := range refusals {
		if matches(r.is) || slices.ContainsFunc(r.also, matches) {
			return r.code
		}
	}
	if matches(context.DeadlineExceeded) || matches(context.Canceled) {
		return CodeOf(ErrUncertain)
	}
	return CodeOf(ErrInternal)
}

// refusal returns the row of the code. A code of a newer release is a bad reply.
func (c Code) refusal() refusal {
	for _, r := range refusals {
		if r.code == c {
			return r
		}
	}
	return refusal{c, ErrBadReply, http.StatusInternalServerError, ExitOther, nil}
}

// Exit is the exit status of a command that was refused with this code.
func (c Code) Exit() int { return c.refusal().exit }

// HTTPStatus is the status of an answer that has this code.
func (c Code) HTTPStatus() int { return c.refusal().status }

// IsForbidden reports whether the member has refused the caller rather than the request. A retry gets the same answer.
func IsForbidden(err error) bool { return strings.HasPrefix(string(CodeOf(err)), "forbidden") }

// A Refusal is a member's answer to a request that it did not carry out. It matches its sentinel with errors.Is.
type Refusal struct {
	Code Code   `json:"code"`
	Text string `json:"message"` // one line for people
	// Reason is the code that process.RegisterError has given to the error with which an entity has rejected a call, if it has one.
	Reason string `json:"reason,omitempty"`
}

// Error returns the member's own words.
func (r *Refusal) Error() string { return r.Text }

// Unwrap returns the sentinel of the code, or ErrBadReply for a code of a newer version.
func (r *Refusal) Unwrap() error { return r.Code.refusal().is }

// Is also matches the equivalent errors of lower packages, so that errors.Is(err, gdict.ErrConflict) works at the client, and the
// sentinel of Reason.
func (r *Refusal) Is(target error) bool {
	if r.Reason == adminwire.ReasonOutlived && target == entity.ErrOutlived {
		return true
	}
	if r.Reason != "" && process.CodeOf(target) == r.Reason {
		return true
	}
	return slices.Contains(r.Code.refusal().also, target)
}
