package assembly

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// A thin member runs the same agent on the same cache as any other, and its dictionary has only these keys:
//
//  1. From its start: store.ThinParts, before which no lease term begins, and the entities' catalog if it may host any.
//  2. From their first use on: the orders of the groups that it calls or probes.
//  3. From the first wish or question about the members on: store.RosterKeys.
//  4. From the first question about all units on, such as a status: all records.
//
// So whatever reads the orders or reports of other members from the cache must call observe first, and whatever reads their other records
// observe or rollCall. A test holds the package to that.

const (
	// maxSessions lets each member of a large fleet keep its session. A write after the loss of one takes a second round trip.
	maxSessions = 4096
	// followWithin is how long a first use waits for its keys, if it cannot return an error.
	followWithin = time.Second
)

// A following is what a thin member has come to follow for the rest of its life. It is nil on any other member.
type following struct {
	dict     *gdict.Dict
	records  *store.Cache
	view     func() genleader.View
	observed chan struct{} // closed when the cache has all records
	catalog  sync.Once     // begins to follow the catalog of the entities

	mu     sync.Mutex
	loaded map[string]chan struct{} // by prefix; closed when the dictionary and the cache have it
}

// isThin reports whether the process holds no replica. Its own file decides, and the leader admits it only if the cluster agrees.
func (cfg Config) isThin() bool {
	return cfg.Open != nil && cfg.Own.Spec.MemberTypes[cfg.Open.Type].Thin && !cfg.keepsReplica
}

// mayHostEntities reports whether some group may run code of the program on this member.
func (cfg Config) mayHostEntities(s *store.Specification) bool {
	isOwn := func(application string) bool { return cfg.Apps[application] != nil }
	inGo := spec.Spec{MemberTypes: s.Spec.MemberTypes}
	for i, rules := range s.Units.Groups() {
		switch {
		case !slices.ContainsFunc(rules.Run, isOwn):
		case rules.AtStandby+rules.AtSpares != "": // it runs where another group does
			return !s.Spec.FrontEnd(cfg.Open.Type)
		default:
			inGo.Groups = append(inGo.Groups, s.Spec.Groups[i])
		}
	}
	return !inGo.FrontEnd(cfg.Open.Type)
}

// dictionaryOptions keep room for the cluster's own keys: failover needs the dictionary too, so users must not be able to fill it.
func (cfg Config) dictionaryOptions() []gdict.Option {
	options := append(store.Room(ownDictionary), gdict.MaxTotal(cfg.MaxDictionary), gdict.MaxSessions(maxSessions), dicthost.EntityLayout(entitylayout.Keys{}))
	if !cfg.isThin() {
		return options
	}
	parts := append(store.ThinParts(cfg.Name), dicthost.Part{Prefix: settledFileKey})
	return append(options, dicthost.Thin(parts...), dicthost.Logger(cfg.Logger))
}

// keep begins to follow a prefix, and returns a channel that is closed when it is there.
func (f *following) keep(prefix string) <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	if loaded := f.loaded[prefix]; loaded != nil {
		return loaded
	}
	select {
	case <-f.observed:
		if strings.HasPrefix(prefix, store.Reserved) {
			return f.observed
		}
	default:
	}
	loaded := make(chan struct{})
	if prefix == store.Reserved {
		loaded = f.observed
	}
	f.loaded[prefix] = loaded
	go func() {
		if _, err := f.dict.Follow(context.Background(), prefix); err == nil { // else the member has ended
			f.records.CatchUp()
			close(loaded)
		}
	}()
	return loaded
}

// await follows a prefix, and waits until it is there. It does not wait without a leader.
func (f *following) await(ctx context.Context, prefix string, within time.Duration) error {
	if f == nil {
		return nil
	}
	loaded := f.keep(prefix)
	select {
	case <-loaded:
		return nil
	default:
	}
	if f.view().Leader.Name != "" {
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		select {
		case <-loaded:
			return nil
		case <-ctx.Done():
		}
	}
	return errUnobserved
}

var errUnobserved = fmt.Errorf("%w: this thin member has yet to get the records of the other members: try again, or ask a server", admin.ErrNoLeader)

// rollCall returns nil once the cache has store.RosterKeys. Unlike observe, it waits through an election.
func (f *following) rollCall(ctx context.Context, within time.Duration) error {
	if f == nil {
		return nil
	}
	var all []<-chan struct{}
	for _, prefix := range store.RosterKeys() {
		all = append(all, f.keep(prefix))
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for _, loaded := range all {
		select {
		case <-loaded:
		case <-ctx.Done():
			return errUnobserved
		}
	}
	return nil
}

// borrowRoster follows store.RosterKeys until release is called. It returns when the dictionary has them, or when ctx ends.
func (f *following) borrowRoster(ctx context.Context) (release func()) {
	var stops []func()
	for _, prefix := range store.RosterKeys() {
		if stop, err := f.dict.Follow(ctx, prefix); err == nil {
			stops = append(stops, stop)
		}
	}
	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// observe returns nil once the cache has the orders and reports of all members.
func (f *following) observe(ctx context.Context) error {
	return f.await(ctx, store.Reserved, gdict.DefaultTimeout)
}

// glance is observe for a status, which must not take long.
func (f *following) glance() error {
	return f.await(context.Background(), store.Reserved, followWithin)
}

// route follows the orders of a group. Until they are there, its calls wait as they do while nobody is active.
func (f *following) route(group string) {
	_ = f.await(context.Background(), store.OrderKeys(group), followWithin)
}

// serve follows what a version of the specification may ask of this member without an order that names it.
func (f *following) serve(cfg Config, s *store.Specification) {
	if f == nil {
		return
	}
	if cfg.mayHostEntities(s) {
		f.catalog.Do(func() {
			go func() { _, _ = dicthost.EntityData(f.dict).FollowCatalog(context.Background()) }() // it fails only when the member ends
		})
	}
	for _, rules := range s.Units.Groups() {
		if rules.Services != nil { // every candidate probes them
			f.keep(store.OrderKeys(rules.Group))
		}
	}
}

// Observe makes a thin member follow the records of all members, and returns when it has them.
func (n *Member) Observe(ctx context.Context) error { return n.thin.observe(ctx) }

// RequireReplica refuses, on a thin member, what only a member with the whole dictionary can do.
func (n *Member) RequireReplica(what string) error {
	if n.thin == nil {
		return nil
	}
	return fmt.Errorf("%w: %s is a thin member, which holds no replica: %s needs a member of another type", admin.ErrBadRequest, n.cfg.Name, what)
}

// unobserved takes back what a status says of units whose orders a thin member may lack.
func (s *sight) unobserved(why error) {
	for i := range s.status.Groups {
		if g := &s.status.Groups[i]; g.Active != s.self.Name {
			g.Phase = record.Unreported.String()
		}
	}
	if s.led() { // else there is an alarm of that
		s.alarms = append(s.alarms, admin.Alarm{Name: model.AlarmRecordsMissing, Text: model.AlarmRecordsMissing + ": " + why.Error()}.Declared())
	}
}

// thinMembers returns the admitted processes that are outside Raft.
func thinMembers(s *store.Specification) (thin []genleader.Member) {
	for name, a := range s.Admissions.ByName {
		if a.Thin && s.Spec.Members[name].Admitted {
			thin = append(thin, genleader.Member(a.Member))
		}
	}
	return thin
}
