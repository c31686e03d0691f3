package assembly

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	admitWithin    = 2 * time.Second // bounds one write of admissions, with the wait for its turn
	waitingForRoom = 3               // requests that the leader keeps open until there is room
)

// A registrar is what a member needs to admit and forget others while it leads. See package admission.
type registrar struct {
	turn       chan struct{} // holds a token during a write; not a mutex, because waiting for one would stop virtual time
	unsure     bool          // a write has failed, and may yet be done; guarded by turn
	newcomerAt time.Time     // when a new member with a replica was admitted last; guarded by turn

	mu        sync.Mutex
	lostSince map[model.Member]time.Time // by the process of an admission
	waiting   map[string]store.Admission // by name: the requests that wait for their turn
}

// await lists a request as waiting until done is called.
func (r *registrar) await(asked store.Admission) (done func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting[asked.Member.Name] = asked
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.waiting, asked.Member.Name)
	}
}

// awaiting returns the waiting requests, by name.
func (r *registrar) awaiting() []store.Admission {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.SortedFunc(maps.Values(r.waiting), func(a, b store.Admission) int { return cmp.Compare(a.Member.Name, b.Member.Name) })
}

// OpenType returns the type under which a name is admitted; nothing for a named member, and for a stranger.
func (n *Member) OpenType(name string) string {
	s := n.Specification()
	if m, listed := s.Spec.Members[name]; listed && !m.Admitted {
		return ""
	}
	if peer, told := n.applied.toldOf(name); told {
		return peer.Type
	}
	return s.Admissions.ByName[name].Type
}

// Petitioned answers a Petitioner. Allowed says whether the process has shown that it may ask for a type.
func (n *Member) Petitioned(ctx context.Context, from string, text []byte, allowed func(openType string) bool) ([]byte, error) {
	var request admission.Request
	if err := json.Unmarshal(text, &request); err != nil {
		return nil, err
	}
	var answer admission.Answer
	switch {
	case request.Member.Name != from:
		answer.Verdict = admission.Verdict{Code: admission.Invalid, Reason: fmt.Sprintf("%.200q asks for %.200q", from, request.Member.Name)}
	case !allowed(request.Type):
		answer.Verdict = admission.Verdict{Code: admission.Invalid, Reason: fmt.Sprintf("the certificate is not valid for type %.200q", request.Type)}
	case request.Group != "":
		answer.Holding = n.Groups.Holding(ctx, request.Group)
	default:
		answer = n.inform(request, n.answer(ctx, request))
	}
	return json.Marshal(answer)
}

func (n *Member) answer(ctx context.Context, request admission.Request) (answer admission.Answer) {
	mandated := n.applied.mandates.Load() > 0 // read first, because a mandate ends when it has been used
	view, self := n.group.View(), n.cfg.Name
	switch {
	case view.Bootstrapped.IsZero() && !n.applied.founds.Load() && n.applied.told.Load() == nil:
		answer.Verdict = admission.Verdict{Code: admission.Stateless, Reason: self + " is in no cluster yet"}
		answer.Mandated = mandated && request.Member != n.member() // --join may name this process by another address
		if goesFirst(n, request) {
			answer.RetryAt = n.request().Addr
		}
		return answer
	case !view.Bootstrapped.IsZero() && !request.Bootstrapped.IsZero() && !request.Bootstrapped.Equal(view.Bootstrapped):
		answer.Verdict = admission.Verdict{Code: admission.Rival, Reason: self + " is in another cluster of this name: to join that one, start with an empty data directory"}
		return answer
	case view.Phase == genleader.Leading:
		answer.Verdict, answer.KnowsThin = n.admit(ctx, view.Term, request.Admission), request.Thin
		if answer.Code == admission.NotLeader {
			answer.RetryAt = n.request().Addr
		}
	case view.Leader.Name != "":
		answer.Verdict = admission.Verdict{Code: admission.NotLeader, Reason: "the leader " + view.Leader.Name + " does not answer"}
		answer.Leader = n.AddressOf(view.Leader.Name)
		if request.Unreached != "" && request.Unreached == answer.Leader {
			n.cuts.voter.Complain(request.Member, view.Term)
		}
	default:
		answer.Verdict = admission.Verdict{Code: admission.NotLeader, Reason: self + " has no leader"}
	}
	// A member that was away needs the others' names also while there is no leader: they may need its vote.
	s := n.Specification()
	if was := s.Admissions.ByName[request.Member.Name]; was.Type == request.Type && (answer.Code == admission.Admitted || answer.Code == admission.NotLeader) {
		answer.Members = map[string]admission.Peer{}
		for name := range s.Spec.Members {
			if !request.Thin || !s.Admissions.ByName[name].Thin { // thin members do not dial each other
				answer.Members[name] = admission.Peer{Addr: n.AddressOf(name), Type: n.OpenType(name)}
			}
		}
	}
	return answer
}

// errNoRoom puts off a newcomer: see admission.Together.
var errNoRoom = errors.New("the leader admits other members first")

// untilRoom repeats an attempt that finds no room, at each change of the admissions and after each pause. The next few newcomers wait here, in
// the leader, so that no room stays unused. The others ask again: a member answers only a few questions at once.
func (r *registrar) untilRoom(ctx context.Context, records *store.Cache, pause time.Duration, attempt func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, admitWithin)
	defer cancel()
	for {
		changed := records.SpecificationChanged()
		if err := attempt(ctx); !errors.Is(err, errNoRoom) || len(r.awaiting()) > waitingForRoom {
			return err
		}
		select {
		case <-changed:
		case <-time.After(pause):
		case <-ctx.Done():
			return errNoRoom
		}
	}
}

// sinceStrain returns for how long the members have answered their leader in time. A group that is too busy to say is strained now.
func sinceStrain(ctx context.Context, group *genleader.Group) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	in, err := group.Inspect(ctx)
	if err != nil {
		return 0
	}
	return time.Since(in.Strained)
}

// admit judges a request, and stores the admission. Each write makes work for all members, so the requests that wait are admitted in the
// same one. They find their admissions when their turn comes.
func (n *Member) admit(ctx context.Context, term uint64, asked store.Admission) (verdict admission.Verdict) {
	defer n.registrar.await(asked)()
	decide := func(s *store.Specification) ([]store.Record, error) {
		if s.Number == 0 || n.stopping.Load() {
			return nil, fmt.Errorf("%s has just begun to lead, or is about to stop", n.cfg.Name)
		}
		was := s.Admissions.ByName[asked.Member.Name]
		if n.applied.founds.Load() && asked.Member.Name != n.cfg.Name && len(s.Admissions.ByName) == 0 {
			return nil, fmt.Errorf("%s has yet to admit itself", n.cfg.Name) // the group would give the founder's vote away, and drop it
		}
		if asked.Thin && was.Member != asked.Member { // one that runs already is not ended for it
			if verdict = admission.JudgeThin(s, asked); verdict.Code != admission.Admitted {
				return nil, nil
			}
		}
		presences := n.registrar.presences(s, time.Now(), n.group.View())
		noteKept(presences, s, n.records)
		verdict = admission.Judge(admission.Counted(s, asked.Member.Name, presences), asked, presences[asked.Member.Name])
		if verdict.Code != admission.Admitted || (was.Member == asked.Member && was.Addr == asked.Addr) {
			return nil, nil
		}
		waiting := n.registrar.awaiting()
		load := admission.Load{SinceNewcomer: time.Since(n.registrar.newcomerAt)}
		if slices.ContainsFunc(waiting, func(a store.Admission) bool { return admission.IsNewReplica(s, a) }) {
			load.SinceStrain = sinceStrain(ctx, n.group)
		}
		together := admission.Together(s, asked, waiting, presences, load)
		if len(together) == 0 {
			return nil, errNoRoom
		}
		var records []store.Record
		for _, a := range together {
			if admission.IsNewReplica(s, a) {
				n.registrar.newcomerAt = time.Now()
			}
			n.cfg.Logger.Info("admits a member", slog.String("member", a.Member.String()), slog.String("type", a.Type), slog.String("addr", a.Addr))
			records = append(records, store.AdmissionRecord(a, s.Admissions.ByName[a.Member.Name].Rev))
		}
		return records, nil
	}
	err := n.registrar.untilRoom(ctx, n.records, n.timing().Heartbeat, func(ctx context.Context) error { return n.register(ctx, term, decide) })
	if err != nil {
		return admission.Verdict{Code: admission.NotLeader, Reason: err.Error()}
	}
	return verdict
}

// register writes what decide makes of all admissions so far, in a term in which this member leads.
func (n *Member) register(ctx context.Context, term uint64, decide func(*store.Specification) ([]store.Record, error)) error {
	ctx, cancel := context.WithTimeout(ctx, admitWithin)
	defer cancel()
	r, writer := &n.registrar, n.dict.InTerm(term)
	select {
	case r.turn <- struct{}{}:
		defer func() { <-r.turn }()
	case <-ctx.Done():
		return fmt.Errorf("the leader %s is busy", n.cfg.Name)
	}
	if r.unsure { // a later write of the same term comes after the one that failed, if that is done at all
		if _, err := writer.Erase(ctx, store.Nothing); err != nil {
			return err
		}
		r.unsure = false
	}
	n.records.CatchUp()
	records, err := decide(n.Specification())
	if err != nil || len(records) == 0 {
		return err
	}
	for _, outcome := range store.Write(ctx, writer, records) {
		err = cmp.Or(err, outcome.Err)
	}
	r.unsure = err != nil
	n.records.CatchUp()
	return err
}

// presences says what this leader knows of each admitted member, by name. Now must have been read before the view: see leader.lookAt.
func (r *registrar) presences(s *store.Specification, now time.Time, view genleader.View) map[string]admission.Presence {
	all := make(map[string]admission.Presence, len(s.Admissions.ByName))
	for name := range s.Admissions.ByName {
		all[name] = admission.Presence{Leased: view.ForeignSafeAt.IsZero() || now.Before(view.ForeignSafeAt), Votes: named(view.Voters, name), Voters: len(view.Voters)}
	}
	for _, m := range view.Members { // the later processes of a name come last
		p, admitted := all[m.Name]
		if !admitted {
			continue
		}
		if m.Incarnation >= s.Admissions.ByName[m.Name].Member.Incarnation {
			p.State, p.Process = leader.StateOf(m.State), m.Incarnation
		}
		p.Leased = p.Leased || m.SafeAt.IsZero() || now.Before(m.SafeAt)
		all[m.Name] = p
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	lostSince := map[model.Member]time.Time{}
	for name, p := range all {
		if who := s.Admissions.ByName[name].Member; p.State != model.Up {
			lostSince[who] = cmp.Or(r.lostSince[who], now)
			p.LostFor = now.Sub(lostSince[who])
			all[name] = p
		}
	}
	r.lostSince = lostSince
	return all
}

// watchAdmitted forgets the members that have left or are lost, while this member leads.
func (n *Member) watchAdmitted() {
	ctx, cancel := n.lifetime()
	defer cancel()
	for term := uint64(0); ; {
		var again <-chan time.Time
		changed := n.records.SpecificationChanged()
		if s, view := n.Specification(), n.group.View(); len(s.Admissions.ByName) > 0 && view.Phase == genleader.Leading {
			if view.Term != term {
				term = view.Term
				n.registrar.mu.Lock()
				clear(n.registrar.lostSince) // another leader may have heard them since
				n.registrar.mu.Unlock()
			}
			_ = n.register(ctx, term, n.forgettable) // it is tried again
			again = time.After(n.timing().Election)
		}
		select {
		case <-again:
		case <-changed:
		case <-n.viewChanged:
		case <-n.ended:
			return
		}
	}
}

// forgettable returns the records that erase the admissions which are of no use any more.
func (n *Member) forgettable(s *store.Specification) (erased []store.Record, _ error) {
	if n.stopping.Load() { // all may be stopping, and then they keep their votes
		return nil, nil
	}
	presences := n.registrar.presences(s, time.Now(), n.group.View())
	noteDepartures(presences, s, n.records.Membership().Members)
	noteKept(presences, s, n.records)
	records := sync.OnceValue(func() store.View { return n.records.View() })
	for _, name := range slices.Sorted(maps.Keys(presences)) {
		a, p := s.Admissions.ByName[name], presences[name]
		if len(erased) >= store.MaxRecords/2 || !admission.Expired(s, a, p) { // an erasure is two operations
			continue
		}
		if view := records(); !admission.Needed(s, name, p.State, &view) {
			n.cfg.Logger.Info("forgets a member", slog.String("member", a.Member.String()), slog.String("reason", "it is "+p.State.String()))
			erased = append(erased, store.ForgetAdmission(a))
			if p.State == model.Dead || p.State == model.Left {
				erased = append(erased, n.Groups.ClaimsEndedWith(a.Member)...)
			}
		}
	}
	return erased, nil
}

// noteDepartures adds to the presences who has left under an earlier leader.
func noteDepartures(presences map[string]admission.Presence, s *store.Specification, published []record.MemberStatus) {
	for _, m := range published {
		if p, admitted := presences[m.Member.Name]; admitted && m.State == model.Left && m.Member == s.Admissions.ByName[m.Member.Name].Member {
			p.State = model.Left
			presences[m.Member.Name] = p
		}
	}
}

// noteKept adds to the leader's presences whom a standing wish names, and whether those members have left.
func noteKept(presences map[string]admission.Presence, s *store.Specification, records *store.Cache) {
	kept := map[string]admission.Presence{}
	for _, w := range records.Wishes() {
		if p, admitted := presences[w.Member]; admitted && w.Holds() && w.What.Stands() {
			p.IsWished = true
			kept[w.Member] = p
		}
	}
	noteDepartures(kept, s, records.Membership().Members)
	maps.Copy(presences, kept)
}
