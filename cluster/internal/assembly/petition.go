package assembly

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/assembly/bootstrap"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/member"
)

// Each petition takes a new connection. If many processes that start together asked many others, that load would end the leases of those that
// run. So a process asks only one other while it knows who will admit it.

const (
	petitionWithin  = 3 * time.Second // the time that one member has to answer
	petitionsAtOnce = 3
	petitionsInVain = 6 // the most petitions of a round that has found the cluster
)

// petition asks the members that this process knows of, a few at a time, until the leader has answered. If no process is in a cluster, this
// one may found it.
func (n *Member) petition(ctx context.Context) admission.Answer {
	request := n.request()
	n.sight(request)
	view := n.group.View()
	if view.Phase == genleader.Leading {
		return n.answer(ctx, request)
	}
	// A follower asks only its leader, because any other member would just name that leader.
	if leader, isLinked := n.transport.AddressOf(view.Leader.Name); isLinked && view.Phase == genleader.Following {
		answer, err := n.petitionAt(ctx, leader, request)
		if err != nil {
			answer.Verdict = admission.Verdict{Code: admission.NotLeader, Reason: err.Error()}
		}
		return answer
	}
	best := admission.Answer{Verdict: admission.Verdict{Code: admission.Stateless, Reason: "no address of a member is known"}}
	facts := bootstrap.Facts{Bootstrap: n.applied.mandates.Load() > 0}
	found := n.found.Load().Members
	all := contactsOf(request.Addr, n.cfg.Open.Join, found, n.Specification())
	first, asked := n.applied.resumeAt%max(1, len(all)), 0
	steps := stepsOf(n.applied.retryAt, slices.Concat(all[first:], all[:first]))
	n.applied.resumeAt, n.applied.retryAt = 0, ""
	for _, contacts := range steps {
		if best.Code != admission.Stateless && asked >= petitionsInVain { // a cluster without a leader has enough to do
			n.applied.resumeAt = first + asked
			break
		}
		asked += len(contacts)
		answers, errs := petitionAll(ctx, n.petitionAt, contacts, request)
		for i, answer := range answers {
			if answer.Mandated {
				facts.Rival = contacts[i].Addr
			}
			switch {
			case errs[i] != nil:
				if errors.Is(errs[i], keyring.ErrUntrusted) {
					facts.Refusal = errs[i].Error()
				}
				if listed := slices.IndexFunc(found, func(m member.Member) bool { return m.Addr == contacts[i].Addr }); listed >= 0 {
					facts.Listed = found[listed].Name + " at " + contacts[i].Addr
				}
				if slices.Contains(n.cfg.Open.Join, contacts[i].Addr) {
					facts.Join = contacts[i].Addr
				}
				if best.Code == admission.Stateless {
					best.Reason = errs[i].Error()
				}
			case answer.Code == admission.Stateless && best.Code != admission.Stateless:
			case slices.Contains([]admission.Code{admission.Stateless, admission.NotLeader, admission.Rival}, answer.Code):
				best = moreTelling(best, answer)
			default:
				n.applied.founder, _ = n.applied.founder.Judge(bootstrap.Facts{Cluster: true})
				return answer
			}
		}
		hasUsersWord := n.cfg.Open.Bootstrap || facts.Bootstrap
		if addr := retryAddress(answers, best.Code, hasUsersWord); addr != "" {
			n.applied.retryAt, facts.Elder = addr, addr
			break
		}
	}
	if n.stateless() {
		facts.Cluster = best.Code != admission.Stateless || n.applied.told.Load() != nil
		best.Reason = cmp.Or(n.tryToFound(ctx, request, facts), best.Reason)
	}
	return best
}

// stepsOf divides a round into the contacts that are asked at once. The process that has said to retry is asked first, and alone.
func stepsOf(retryAt string, contacts []member.Member) [][]member.Member {
	steps := slices.Collect(slices.Chunk(contacts, petitionsAtOnce))
	if retryAt == "" {
		return steps
	}
	return slices.Insert(steps, 0, []member.Member{{Addr: retryAt}})
}

// retryAddress returns the address at which a process should wait; nothing if its round goes on. Best is the most telling code of the round so far.
// A process that has met a cluster waits for no founder, and neither does one that the user has told to found.
func retryAddress(answers []admission.Answer, best admission.Code, hasUsersWord bool) string {
	for _, answer := range answers {
		waitsForFounder := best == admission.Stateless && !hasUsersWord
		if answer.RetryAt != "" && (answer.Code == admission.NotLeader || waitsForFounder) {
			return answer.RetryAt
		}
	}
	return ""
}

// A petitionFunc asks the member at one address.
type petitionFunc func(ctx context.Context, addr string, request admission.Request) (admission.Answer, error)

// petitionAll asks some members at once. It stops waiting for the others when one has admitted this process. Those that have
// named a leader which does not answer are told so.
func petitionAll(ctx context.Context, ask petitionFunc, contacts []member.Member, request admission.Request) ([]admission.Answer, []error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers, errs := make([]admission.Answer, len(contacts)), make([]error, len(contacts))
	var asked sync.WaitGroup
	var redirected atomic.Bool // the leader is asked only once, however many contacts name it
	var silent sync.Map        // the addresses that have not answered
	for i, contact := range contacts {
		asked.Go(func() {
			answers[i], errs[i] = ask(ctx, contact.Addr, request)
			if errs[i] != nil {
				silent.Store(contact.Addr, true)
			}
			leader := answers[i].Leader
			isContact := slices.ContainsFunc(contacts, func(m member.Member) bool { return m.Addr == leader })
			if leader != "" && !isContact && redirected.CompareAndSwap(false, true) {
				if answer, err := ask(ctx, leader, request); err == nil {
					answers[i] = answer
				} else {
					silent.Store(leader, true)
				}
			}
			if answers[i].Code == admission.Admitted {
				cancel()
			}
		})
	}
	asked.Wait()
	for i, answer := range answers {
		if _, isSilent := silent.Load(answer.Leader); isSilent && ctx.Err() == nil {
			complaint := request
			complaint.Unreached = answer.Leader
			asked.Go(func() { _, _ = ask(ctx, contacts[i].Addr, complaint) }) // a later round repeats it
		}
	}
	asked.Wait()
	return answers, errs
}

func (n *Member) petitionAt(ctx context.Context, addr string, request admission.Request) (answer admission.Answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, petitionWithin)
	defer cancel()
	by, can := n.transport.(Petitioner)
	if !can {
		return answer, errors.New("the transport cannot ask for admission")
	}
	text, err := json.Marshal(request)
	if err == nil {
		text, err = by.Petition(ctx, addr, text)
	}
	if err == nil {
		err = json.Unmarshal(text, &answer)
	}
	if err == nil {
		n.overhear(answer)
	}
	return answer, err
}

// contactsOf returns the addresses at which a member may be, each once. Those of join come first, and of those that discovery finds the oldest
// living processes, because they are the most likely to be in the cluster.
func contactsOf(own string, join []string, found []member.Member, s *store.Specification) []member.Member {
	var all []member.Member
	for _, addr := range join {
		all = append(all, member.Member{Addr: addr})
	}
	found = slices.Clone(found)
	slices.SortStableFunc(found, func(a, b member.Member) int { return cmp.Compare(a.Incarnation, b.Incarnation) })
	critical := func(m member.Member) bool { return m.Health == member.Critical }
	all = append(all, slices.DeleteFunc(slices.Clone(found), critical)...)
	listed := s.Spec.Members
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		all = append(all, member.Member{Name: name, Addr: listed[name].Addr})
	}
	seen := map[string]bool{own: true, "": true}
	return slices.DeleteFunc(append(all, found...), func(m member.Member) bool {
		again := seen[m.Addr]
		seen[m.Addr] = true
		return again
	})
}
