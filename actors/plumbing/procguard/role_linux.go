package procguard

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
)

// ConfirmWithin bounds a probe for which the successor waits, if the guard can go on without its answer.
const ConfirmWithin = time.Second

var demotedEnvironment = []string{"GENDAC_ROLE=standby", "GENDAC_ACTIVE=", "GENDAC_ACTIVE_ADDR="}

// A role is what a guard knows of a command that is promoted and demoted. Its deadline then guards the role: demote begins at guard.until, and
// the command is killed at killAt.
type role struct {
	hooks     Hooks
	env       []string
	active    bool // promote has begun, and no demote has succeeded since
	demoting  bool // demote runs, or the probe that confirms it
	abandoned bool // the member is gone
	inherited bool // the command has ended, and its member may be unable to ask the probe
	killAt    int64
	job       *job  // nil: none runs
	waiting   []int // requests for the demote
}

// remainsOf is the role of a service whose command has ended. Without roles, stop.command takes the place of demote.
func remainsOf(h Hooks, env []string, hasRoles bool) *role {
	if !hasRoles {
		h.Demote = h.Stop
	}
	return &role{hooks: h, env: env, active: true, inherited: true}
}

// outcome is where the running job tells its end; nil if there is none.
func (r *role) outcome() <-chan Reply {
	if r == nil || r.job == nil {
		return nil
	}
	return r.job.done
}

// request carries out a request. The reply may come later.
func (g *guard) request(text string) bool {
	var req Request
	if err := json.Unmarshal([]byte(text), &req); err != nil {
		return false
	}
	if req.Hooks != nil {
		if g.role == nil {
			g.role = &role{}
			g.output.open()
		}
		g.role.hooks = *req.Hooks
	}
	r := g.role
	if r != nil && req.Env != nil {
		r.env = req.Env
	}
	switch {
	case req.Verb == VerbListen, req.Verb == VerbMaintain:
		g.reply(req.ID, g.listen(req))
	case req.Verb == VerbResume:
		g.resume()
		g.reply(req.ID, nil)
		return g.obey(req.Until)
	case req.Verb == VerbProve && req.Proof != nil:
		g.atLapse = remainsOf(*req.Proof, req.Env, false)
		g.reply(req.ID, nil)
	case r == nil:
		g.reply(req.ID, errors.New("the guard knows no roles"))
	case req.Verb == VerbRoles, req.Verb == VerbDemote && !r.active && !r.demoting && !req.Force:
		g.reply(req.ID, nil)
	case req.Verb == VerbDemote:
		r.waiting = append(r.waiting, req.ID)
		g.demote()
	case r.demoting:
		g.reply(req.ID, errors.New("it is being demoted"))
	case req.Verb == VerbPromote:
		return g.promote(req)
	case req.Verb == VerbFollow:
		g.run(req.ID, VerbFollow, r.hooks.Follow, 0)
	case req.Verb == VerbProbe:
		g.run(req.ID, VerbProbe, r.hooks.Probe, r.hooks.ProbeWithin)
	default:
		g.reply(req.ID, fmt.Errorf("the guard does not know %q", req.Verb))
	}
	return true
}

func (g *guard) reply(id int, err error) {
	r := Reply{ID: id}
	if err != nil {
		r.Err = err.Error()
	}
	fmt.Fprintln(g.status, LineDone, Encode(r))
}

// run starts a job in place of the one that runs.
func (g *guard) run(id int, name Verb, command []string, within time.Duration) {
	r := g.role
	if was := r.job; was != nil {
		was.kill()
		g.reply(was.id, fmt.Errorf("killed for %s", name))
	}
	if r.active && g.until != 0 { // the start blocks if the hook's file system does, and the deadline cannot wait
		defer time.AfterFunc(time.Duration(r.killAt-SinceBoot()), func() { g.signal(unix.SIGKILL) }).Stop()
	}
	r.job = g.startJob(id, name, command, within)
}

func (g *guard) promote(req Request) bool {
	r := g.role
	was := r.active
	g.resume()
	r.active = true
	if !g.obey(req.Until) || g.until == 0 {
		return false
	}
	if g.late() {
		if r.active = was; !was {
			g.until = 0
		}
		g.reply(req.ID, errors.New("no time left to run"))
		return true
	}
	if err := g.occupy(); err != nil {
		g.reply(req.ID, err)
		return true
	}
	g.run(req.ID, VerbPromote, r.hooks.Promote, 0)
	return true
}

// demote gives up the address, and starts the demote unless that runs.
func (g *guard) demote() {
	r := g.role
	if r.demoting {
		return
	}
	r.active, r.demoting = true, true
	if g.address != nil {
		if g.why = g.address.release(); g.why != nil {
			return
		}
		g.address = nil
	}
	r.env = append(r.env, demotedEnvironment...)
	g.run(0, VerbDemote, r.hooks.Demote, r.hooks.StopWithin)
}

// lapse is called at the deadline. It says whether the command may run on, because there is time to demote it.
func (g *guard) lapse() bool {
	r := g.role
	if r == nil || !r.active {
		return false
	}
	if g.until = r.killAt; g.late() {
		g.why = errors.New("killed, because it was not demoted before the end of the lease")
		return false
	}
	g.awaitTurnToDemote()
	g.demote()
	return true
}

// ended goes on when a job has ended.
func (g *guard) ended(told Reply) {
	r := g.role
	name := r.job.name
	r.job = nil
	switch {
	case name == VerbDemote && told.Err != "":
		g.why = errors.New("killed, because demote has failed: " + told.Err)
	case name == VerbDemote:
		r.active, g.until = false, 0
		if len(r.hooks.Probe) == 0 {
			g.demoted()
			return
		}
		within := r.hooks.ProbeWithin
		if !r.hooks.NeedsProof {
			within = min(within, ConfirmWithin)
		}
		g.run(0, VerbProbe, r.hooks.Probe, within)
	case r.demoting:
		if doubt := told.doubt(r.hooks.NeedsProof); doubt != nil {
			r.active, g.why = true, fmt.Errorf("killed after demote, because %w", doubt)
			return
		}
		g.demoted()
	case name == VerbStop:
		if told.Err != "" {
			g.signal(unix.Signal(r.hooks.Signal))
		}
	case name == VerbPromote && told.Err == "" && g.duty.around.VIP != nil && g.address == nil:
		g.reply(told.ID, g.hold(g.duty.around.VIP, time.Duration(r.killAt-SinceBoot())))
	default:
		fmt.Fprintln(g.status, LineDone, Encode(told))
	}
}

func (g *guard) demoted() {
	r := g.role
	g.tree.SetLeaseEnd(0)
	g.tree.Vacate()
	if len(r.waiting) == 0 {
		fmt.Fprintln(g.status, LineLapsed)
	}
	for _, id := range r.waiting {
		g.reply(id, nil)
	}
	if r.demoting, r.waiting = false, nil; r.abandoned {
		g.retire()
	}
}

// finding reads the reply of a probe.
func (r Reply) finding() (app.Probe, error) {
	if r.Err != "" {
		return app.Probe{}, errors.New(r.Err)
	}
	return ParseProbe(r.Out)
}

func (r Reply) doubt(needsProof bool) error {
	found, err := r.finding()
	return DoubtOf(found, err, needsProof)
}

// demoteRemains is for a command that has ended while it was active. Its service may be no descendant, and the member may be paused or dead. The
// result says why the service may still be active.
func (g *guard) demoteRemains(within time.Duration) (doubt error) {
	r := g.role
	if r == nil || !r.active {
		return nil
	}
	probeWithin := ConfirmWithin
	if r.inherited { // the unit is held, or soon will be, so a late answer is better than none
		within, probeWithin = r.hooks.StopWithin, r.hooks.ProbeWithin
	}
	if len(r.hooks.Probe) == 0 {
		if !r.demoting { // a failure says nothing, since demote also fails if the service has ended
			r.env = append(r.env, demotedEnvironment...)
			<-g.startJob(0, VerbDemote, r.hooks.Demote, min(within, ConfirmWithin)).done
		}
		return nil
	}
	if g.why != nil && !r.inherited { // the guard has killed the command in place of a demote
		r.hooks.Signs.None = false
	}
	probe := func() (unproven, doubt error) {
		told := <-g.startJob(0, VerbProbe, r.hooks.Probe, probeWithin).done
		found, err := told.finding()
		return DoubtOf(found, err, r.hooks.NeedsProof), DoubtOf(found, err, r.hooks.NeedsProof && r.hooks.Signs.Show(found, err, told.hasHung))
	}
	unproven, doubt := probe()
	if unproven == nil || len(r.hooks.Demote) == 0 {
		return doubt
	}
	r.env = append(r.env, demotedEnvironment...)
	if told := <-g.startJob(0, VerbDemote, r.hooks.Demote, within).done; told.Err != "" && doubt != nil {
		return fmt.Errorf("%w: %s", doubt, told.Err)
	}
	_, doubt = probe()
	return doubt
}

// orphaned is called when the member is gone. It says whether the command may run on.
func (g *guard) orphaned() bool {
	g.lines = nil
	switch r := g.role; {
	case g.door.maintained && !g.asked:
		g.detach()
	case r == nil:
		return false
	default:
		g.output.drain()
		if r.abandoned = true; r.active || r.demoting {
			g.awaitTurnToDemote()
			g.demote()
		} else {
			g.retire()
		}
	}
	return true
}

// retire stops a standby whose member is gone. Nothing of it is active, so the proof of the member's death need not wait for that.
func (g *guard) retire() {
	h := g.role.hooks
	g.tree.Leave()
	for _, fd := range g.inherited {
		_ = unix.Close(fd)
	}
	g.inherited, g.until = nil, SinceBoot()+h.StopWithin.Nanoseconds()
	if g.asked = true; len(h.Stop) > 0 {
		g.run(0, VerbStop, h.Stop, 0)
		return
	}
	g.signal(unix.Signal(h.Signal))
}

// withhold keeps what this process has inherited from its children, and returns it. Among it is the pipe whose end proves the member's death.
func withhold() (fds []int) {
	open, _ := os.ReadDir("/proc/self/fd")
	for _, entry := range open {
		fd, err := strconv.Atoi(entry.Name())
		if err != nil || fd <= statusFD {
			continue
		}
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err == nil && flags&unix.FD_CLOEXEC == 0 {
			unix.CloseOnExec(fd)
			fds = append(fds, fd)
		}
	}
	return fds
}
