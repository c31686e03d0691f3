package assembly

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

const (
	surveyEvery = 2 * time.Second
	rivalFor    = 5 * surveyEvery // after the last contact, a member of a second cluster is still an alarm
	maxRivals   = 16
	// surveyedAtOnce bounds a round, besides the known rivals. Each question takes a new connection. If all members of a large cluster asked
	// all others, that load could keep them from electing the leader that they lack.
	surveyedAtOnce = 4
)

// A Surveyor is a Transport that can put a question to a process without a link, whether or not either is Known to the other. Members of two
// clusters of one name refuse each other's links, and find each other this way.
type Surveyor interface {
	// Survey returns what Member.Surveyed of the named member at addr answers.
	Survey(ctx context.Context, name, addr string, question []byte) ([]byte, error)
}

// An origin is the question and the answer of a survey.
type origin struct {
	Bootstrapped time.Time `json:"bootstrapped,omitzero"` // tells clusters of one name apart; zero: not known
	Version      uint64    `json:"version"`               // of the specification
	Members      []string  `json:"members,omitempty"`     // of that version, in an answer to a member that has an earlier one
	IsLed        bool      `json:"led,omitempty"`         // the sender has a leader

	Time clustertime.Reading `json:"time,omitzero"` // only in an answer
}

// A survey is what this member has learned from processes that it has no link to.
type survey struct {
	mu        sync.Mutex
	rivals    map[string]rival
	latest    origin // the answer from this cluster that has the highest version
	askedLast string // the next round begins after this name
}

// A rival is a member of another cluster of the same name.
type rival struct{ bootstrapped, since, seen time.Time }

// A comparison sets this member's origin against those of others, and keeps what it learns in the survey.
type comparison struct {
	ours     origin
	survey   *survey
	isMember func(name string) bool
	now      func() time.Time
	log      *slog.Logger
}

func (n *Member) comparison() comparison {
	view := n.group.View()
	ours := origin{Bootstrapped: view.Bootstrapped, Version: n.Specification().Number, IsLed: view.Leader.Name != ""}
	return comparison{ours: ours, survey: &n.roster.survey, isMember: n.IsMember, now: n.cfg.Now, log: n.cfg.Logger}
}

// watchPeers looks after the peers that this member cannot work with, until it ends.
func (n *Member) watchPeers() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	tick := time.NewTicker(surveyEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-n.ended:
			return
		}
		n.reviewAddresses()
		if by, can := n.transport.(Surveyor); can {
			go n.surveyPeers(ctx, by)
		}
	}
}

// surveyPeers asks those that the group has no link to, or any while it has no leader.
func (n *Member) surveyPeers(ctx context.Context, by Surveyor) {
	ctx, cancel := context.WithTimeout(ctx, 2*surveyEvery)
	defer cancel()
	in, err := n.group.Inspect(ctx)
	if err != nil || in.Bootstrapped.IsZero() {
		return
	}
	addrs := map[string]string{}
	admitted := n.Specification().Admissions.ByName
	for _, m := range n.Found().Members {
		if n.thin != nil && admitted[m.Name].Thin { // the servers look after it
			continue
		}
		linked := slices.ContainsFunc(in.Peers, func(p genleader.Peer) bool { return p.Name == m.Name && p.Linked })
		if m.Name != n.cfg.Name && (!linked || in.Leader.Name == "") {
			addrs[m.Name] = m.Addr
		}
	}
	var asked sync.WaitGroup
	for _, name := range n.roster.survey.nextRound(slices.Sorted(maps.Keys(addrs)), n.cfg.Name) {
		asked.Go(func() { _ = n.comparison().ask(ctx, by, name, addrs[name]) }) // most are simply down, which the status says
	}
	asked.Wait()
}

// nextRound chooses among sorted names in turn. Each member begins after its own name, so that the questions spread.
func (s *survey) nextRound(names []string, self string) (round []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	first, isListed := slices.BinarySearch(names, cmp.Or(s.askedLast, self))
	if isListed {
		first++
	}
	for i, name := range slices.Concat(names[first:], names[:first]) {
		if i < surveyedAtOnce {
			s.askedLast = name
		}
		if _, isRival := s.rivals[name]; isRival || i < surveyedAtOnce {
			round = append(round, name)
		}
	}
	return round
}

// exchange tells a process this origin, and returns the origin of that process.
func (o origin) exchange(ctx context.Context, by Surveyor, name, addr string) (theirs origin, err error) {
	text, err := json.Marshal(o)
	if err == nil {
		text, err = by.Survey(ctx, name, addr, text)
	}
	if err == nil {
		err = json.Unmarshal(text, &theirs)
	}
	return theirs, err
}

func (c comparison) ask(ctx context.Context, by Surveyor, name, addr string) error {
	theirs, err := c.ours.exchange(ctx, by, name, addr)
	if err != nil {
		return err
	}
	if c.sameCluster(name, theirs) && c.isMember(name) {
		c.survey.learn(theirs)
	}
	return nil
}

// Surveyed answers a Surveyor.
func (n *Member) Surveyed(_ context.Context, from string, question []byte) ([]byte, error) {
	c := n.comparison()
	ours, theirs := c.ours, origin{}
	if err := json.Unmarshal(question, &theirs); err != nil {
		return nil, err
	}
	if c.sameCluster(from, theirs) && theirs.Version < ours.Version && n.IsMember(from) {
		ours.Members = namedMembers(n.Specification().Spec)
	}
	ours.Time = n.clock.Read()
	return json.Marshal(ours)
}

// sameCluster compares two origins, and notes a rival.
func (c comparison) sameCluster(peer string, theirs origin) bool {
	if c.ours.Bootstrapped.IsZero() || theirs.Bootstrapped.IsZero() {
		return false
	}
	same := c.ours.Bootstrapped.Equal(theirs.Bootstrapped)
	if !same && c.survey.noteRival(peer, theirs.Bootstrapped, c.now()) {
		c.log.Error("a second cluster has the name of this one", slog.String("peer", peer))
	}
	return same
}

// noteRival reports whether the rival is new.
func (s *survey) noteRival(name string, bootstrapped, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expire(now)
	r, known := s.rivals[name]
	if !known {
		if len(s.rivals) >= maxRivals {
			return false
		}
		r.since = now
	}
	if s.rivals == nil {
		s.rivals = map[string]rival{}
	}
	s.rivals[name] = rival{bootstrapped: bootstrapped, since: r.since, seen: now}
	return !known
}

func (s *survey) expire(now time.Time) {
	maps.DeleteFunc(s.rivals, func(_ string, r rival) bool { return now.Sub(r.seen).Abs() > rivalFor })
}

// alarms has one for each rival. ours is when this member's cluster was bootstrapped.
func (s *survey) alarms(ours, now time.Time) (alarms []admin.Alarm) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expire(now)
	for _, name := range slices.Sorted(maps.Keys(s.rivals)) {
		r := s.rivals[name]
		alarms = append(alarms, admin.Alarm{
			Name: model.AlarmSecondCluster, Since: r.since,
			Text: fmt.Sprintf("second-cluster: %q is in another cluster of this name, bootstrapped at %s (this one: %s): units may be active in both",
				name, r.bootstrapped.Format(time.RFC3339), ours.Format(time.RFC3339)),
			Remedy: "keep the cluster with your data; stop the members of the other, and start them with an empty data directory",
		}.Declared())
	}
	return alarms
}

func (s *survey) learn(o origin) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(o.Members) > 0 && o.Version > s.latest.Version {
		s.latest = o
	}
}

// addedAfter says whether a later version lists a name. A member that was away while its present leader was added has to hear that one.
func (s *survey) addedAfter(version uint64, name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest.Version > version && slices.Contains(s.latest.Members, name)
}
