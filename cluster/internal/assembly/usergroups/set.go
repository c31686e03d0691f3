// Package usergroups runs the Raft groups of a member's program. It opens and founds them, restarts the declared ones, keeps the cluster's
// list of them, and tells them which processes are gone. Package fitness judges the facts that it gathers.
package usergroups

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// Reserved begins the names of groups that are not for users.
const Reserved = "gendac."

const (
	startWithin = 5 * time.Second // for a group's actor to start
	askWithin   = 3 * time.Second // for a read or write of the cluster's dictionary
)

// ErrStopping means that a group cannot be opened because the member stops or has stopped.
var ErrStopping = errors.New("node: the member is stopping")

// A Config is what a Set needs of its member.
type Config struct {
	System   *actor.ActorSystem
	Hub      *genleader.Hub
	Cluster  *genleader.Group // the cluster's own group
	Dict     *gdict.Dict      // of Cluster
	Records  *store.Cache     // of Dict
	Declared []genleader.Declaration
	Logger   *slog.Logger

	Specification func() *store.Specification
	Stopping      func() bool
	Complete      func(*genleader.Config)                                         // fills in the timing and the electorate
	Nominate      func(g *genleader.Group, founds bool)                           // gives a group the candidates of the specification
	OpenStorage   func(group string) (genleader.Storage, error)                   // nil in memory
	Locate        func(member string) (address string, linked bool)               // see genleader.HostConfig
	AskHolding    func(ctx context.Context, addr, group string) admission.Holding // asks another member's Set.Holding
}

// A Set is the groups of one member. Its methods are safe for any goroutine.
type Set struct {
	cfg    Config
	self   string
	isThin bool
	life   context.Context // ends with Close
	end    context.CancelFunc
	host   *genleader.Host
	tree   *actor.PID

	opening sync.Mutex // held while the storage of a group is opened

	mu       sync.Mutex
	parts    map[string]part
	barred   map[string]error // see Bar
	timing   genleader.Timing // the latest that the groups were told
	alarms   []admin.Alarm    // of the latest survey, on the cluster's leader
	wasReady bool
	reminded time.Time // when Dismisses has last logged
}

// A part is what this member has of one group.
type part struct {
	group    *genleader.Group // the latest; nil if none could be opened
	openedAt time.Time
	refusal  error // why the latest attempt to open it has failed
	former   error // why the group before this one has ended

	cutAlarms []admin.Alarm // see yieldIfCut

	followsCandidates, followsTiming bool // of the specification, in every version of that
	claiming, founds                 bool // this member is writing the claim to found it, or has it: see founder.go
}

// New returns a set of which nothing runs yet.
func New(cfg Config) *Set {
	s := &Set{cfg: cfg, self: cfg.Cluster.Member().Name, isThin: cfg.Cluster.Config().Thin, parts: map[string]part{}, barred: map[string]error{}}
	s.life, s.end = context.WithCancel(context.Background())
	return s
}

// Start spawns the supervisor of the groups, and what answers other members.
func (s *Set) Start(ctx context.Context) (err error) {
	s.host, err = genleader.NewHost(s.cfg.System, genleader.HostConfig{
		Self: s.cfg.Cluster.Member, Open: s.openKind, Groups: s.Names, Find: s.Find, Servers: s.servers, Locate: s.cfg.Locate, Refused: s.noteRefusal,
	})
	if err == nil {
		s.tree, err = supervisor.StartWait(ctx, s.cfg.System.Root, supervisor.Spec{Report: s.report}, "gendac-groups")
	}
	return err
}

func (s *Set) report(notice supervisor.Notice) {
	s.cfg.Logger.Debug("supervisor", slog.String("notice", fmt.Sprint(notice)))
}

// Tree is the supervisor of the groups; nil before Start.
func (s *Set) Tree() *actor.PID { return s.tree }

// Close ends all but the actors below Tree.
func (s *Set) Close() {
	s.end()
	if s.host != nil {
		s.host.Close()
	}
}

// Open opens this member's part of a group. It calls attach before the group starts.
func (s *Set) Open(name string, cfg genleader.Config, attach func(*genleader.Group)) (*genleader.Group, error) {
	_, isDict := dicthost.DictOf(cfg.Behaviour)
	switch latest := s.part(name).group; {
	case s.cfg.Stopping():
		return nil, ErrStopping
	case s.whyBarred(name) != nil:
		return nil, s.whyBarred(name)
	case runs(latest) && latest.View().Phase != genleader.Departed:
		return nil, &genleader.OpenError{Name: name, Group: latest}
	case s.isThin && isDict:
		return nil, fmt.Errorf("%w: %s is a thin member, which holds no replica: a dictionary of your own needs a member of another type", admin.ErrBadRequest, s.self)
	case s.isThin:
		return s.openRemote(name, cfg)
	case !isDict: // a dictionary tends the owners of its keys itself
		cfg.Host = s.host
	}
	p := part{followsCandidates: len(cfg.Candidates) == 0, followsTiming: cfg.Timing == genleader.Timing{}, openedAt: time.Now()}
	s.cfg.Complete(&cfg)
	if p.followsCandidates {
		witnessesLast(&cfg, s.cfg.Specification().Spec)
	}
	changed := signalViews(&cfg)
	group, err := s.stored(name, cfg)
	if err != nil {
		return nil, err
	}
	attach(group)
	if err := s.supervise(name, group); err != nil {
		group.Abandon()
		return nil, fmt.Errorf("node: group %s: %w", name, err)
	}
	p.group = group
	s.add(name, p)
	go s.tend(name, p, changed)
	go s.barIfRetyped(name, group)
	return group, nil
}

// supervise starts the actor of a group. A former group frees the name in the hub before the supervisor hears of its end, so the start may
// have to wait for that.
func (s *Set) supervise(name string, group *genleader.Group) error {
	ctx, cancel := context.WithTimeout(context.Background(), startWithin)
	defer cancel()
	child := supervisor.Child{ID: name, Props: group.Props(), Restart: supervisor.Temporary}
	for {
		_, err := supervisor.StartChild(ctx, s.cfg.System, s.tree, child)
		if !errors.Is(err, supervisor.ErrAlreadyStarted) || ctx.Err() != nil {
			return err
		}
		time.Sleep(time.Millisecond)
	}
}

func (s *Set) add(name string, p part) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if former := s.parts[name].group; former != nil {
		p.former = former.Err()
	}
	s.parts[name] = p
	if p.followsCandidates {
		s.cfg.Nominate(p.group, false) // there may be another version by now
	}
	if p.followsTiming && s.timing != (genleader.Timing{}) { // its log may have an earlier one
		s.retime(p.group)
	}
}

// stored gives a group a storage below the member's directory, if the member has one and cfg has no storage.
func (s *Set) stored(name string, cfg genleader.Config) (*genleader.Group, error) {
	if cfg.Storage != nil || s.cfg.OpenStorage == nil {
		return s.cfg.Hub.Group(name, cfg)
	}
	s.opening.Lock() // so that what was checked stays true
	defer s.opening.Unlock()
	if err := s.cfg.Hub.Check(name, cfg); err != nil {
		return nil, err
	}
	storage, err := s.cfg.OpenStorage(name)
	if err != nil {
		return nil, err
	}
	cfg.Storage = storage
	group, err := s.cfg.Hub.Group(name, cfg)
	if err != nil {
		err = errors.Join(err, storage.Close())
	}
	return group, err
}

func (s *Set) openRemote(name string, cfg genleader.Config) (*genleader.Group, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if runs(s.parts[name].group) {
		return nil, fmt.Errorf("%w: %q", genleader.ErrOpen, name)
	}
	if cfg.Logger == nil {
		cfg.Logger = s.cfg.Logger.With(slog.String("group", name))
	}
	group, err := s.host.Remote(name, cfg)
	if err == nil {
		s.parts[name] = part{group: group}
		go s.barIfRetyped(name, group)
	}
	return group, err
}

func runs(group *genleader.Group) bool {
	if group == nil {
		return false
	}
	select {
	case <-group.Done():
		return false
	default:
		return true
	}
}

func (s *Set) part(name string) part {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.parts[name]
}

func (s *Set) allParts() map[string]part {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.parts)
}

// Names returns the groups that this member has tried to open, sorted.
func (s *Set) Names() []string { return slices.Sorted(maps.Keys(s.allParts())) }

// Find returns this member's latest replica of a group, which may have ended; nil if it has had none.
func (s *Set) Find(name string) *genleader.Group {
	if s.isThin {
		return nil
	}
	return s.part(name).group
}

// Running returns the replicas that have not ended and are not stuck, by name.
func (s *Set) Running() map[string]*genleader.Group {
	running := map[string]*genleader.Group{}
	for name, p := range s.allParts() {
		if !s.isThin && runs(p.group) && p.group.Stuck() == nil {
			running[name] = p.group
		}
	}
	return running
}

// Follows reports whether a group has the candidates of the specification.
func (s *Set) Follows(name string) bool { return s.part(name).followsCandidates }

// Renominate tells the groups of another version of the specification.
func (s *Set) Renominate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.parts {
		if p.followsCandidates {
			s.cfg.Nominate(p.group, p.founds)
		}
	}
}

// Retime gives the cluster's timing to the groups that have none of their own.
func (s *Set) Retime(t genleader.Timing) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t == s.timing {
		return
	}
	s.timing = t
	for _, p := range s.parts {
		if p.followsTiming {
			s.retime(p.group)
		}
	}
}

func (s *Set) retime(group *genleader.Group) {
	if err := group.SetTiming(s.timing); err != nil {
		s.cfg.Logger.Error("the group keeps its timing", slog.Any("err", err))
	}
}

// Leave leaves all groups.
func (s *Set) Leave(ctx context.Context) error {
	parts := s.allParts()
	maps.DeleteFunc(parts, func(_ string, p part) bool { return p.group == nil })
	left := make(chan error, len(parts))
	for name, p := range parts {
		go func() {
			err := p.group.Leave(ctx)
			if p.group.Stuck() != nil { // a stuck replica is logged, and ends with the process
				err = nil
			}
			if err != nil && !errors.Is(err, process.ErrNormal) {
				err = fmt.Errorf("node: group %s: %w", name, err)
			}
			left <- err
		}()
	}
	var problems []error
	for range parts {
		problems = append(problems, <-left)
	}
	return errors.Join(problems...)
}

func (s *Set) election() time.Duration { return s.cfg.Specification().Spec.Timing.Election.Std() }

// catchUp returns nil when this member knows everything that was in the cluster's dictionary at the call.
func (s *Set) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	err := s.cfg.Cluster.CatchUp(ctx)
	if err == nil {
		s.cfg.Records.CatchUp()
	}
	return err
}

func namesOf(members []genleader.Member) (names []string) {
	for _, m := range members {
		names = append(names, m.Name)
	}
	return names
}
