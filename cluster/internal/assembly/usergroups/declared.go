package usergroups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

var errReserved = errors.New("names that begin with " + Reserved + " are the cluster's own")

// Check returns the first declaration that cannot run, and why.
func Check(declared []genleader.Declaration) (name string, _ error) {
	for i, d := range declared {
		if d == nil || d.Declared() == nil {
			return fmt.Sprint(i), errors.New("is nil: make it with genleader.Of or replicated.Of")
		}
		name := d.Declared().Name()
		switch err := d.Declared().Check(); {
		case err != nil:
			return name, err
		case strings.HasPrefix(name, Reserved):
			return name, errReserved
		case declares(declared[:i], name):
			return name, errors.New("is declared twice")
		}
	}
	return "", nil
}

func declares(declared []genleader.Declaration, name string) bool {
	return slices.ContainsFunc(declared, func(d genleader.Declaration) bool { return d.Declared().Name() == name })
}

// StartDeclared gives each declared group a supervisor, which never gives up: its backoff keeps it below its number of restarts.
func (s *Set) StartDeclared(ctx context.Context) error {
	for _, d := range s.cfg.Declared {
		kind := d.Declared()
		props := supervisor.Props(supervisor.Spec{
			MaxRestarts: 1000, Period: time.Minute, Backoff: supervisor.Backoff{Min: 100 * time.Millisecond, Max: 4 * time.Second},
			Children: []supervisor.Child{kind.Child()}, Report: s.report,
		})
		child := supervisor.Child{ID: Reserved + kind.Name(), Props: props, Restart: supervisor.Temporary, Type: supervisor.Supervisor}
		if _, err := supervisor.StartChild(ctx, s.cfg.System, s.tree, child); err != nil {
			return fmt.Errorf("node: group %s: %w", kind.Name(), err)
		}
	}
	return nil
}

// openKind is Open for a genleader.Kind.
func (s *Set) openKind(name string, cfg genleader.Config) (*genleader.Group, error) {
	if strings.HasPrefix(name, Reserved) {
		return nil, errReserved
	}
	group, err := s.Open(name, cfg, func(*genleader.Group) {})
	if err != nil && s.cfg.Stopping() {
		return nil, process.ErrShutdown
	}
	return group, err
}

// noteRefusal keeps for alarms and gates why a genleader.Kind could not be opened, since no program sees that error.
func (s *Set) noteRefusal(name string, err error) {
	if errors.Is(err, errReserved) || s.cfg.Stopping() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.parts[name]
	p.refusal = err
	s.parts[name] = p
}

// Bar leaves a group whose stored types this process would misread, and keeps it closed until the process ends. As its leader, the process
// would accept requests that end the other replicas.
func (s *Set) Bar(ctx context.Context, name string, why error) {
	s.mu.Lock()
	s.barred[name] = why
	group := s.parts[name].group
	s.mu.Unlock()
	if runs(group) {
		_ = group.Leave(ctx) // the caller repeats Bar
	}
}

func (s *Set) whyBarred(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.barred[name]
}
