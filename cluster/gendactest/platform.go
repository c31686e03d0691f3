package gendactest

import (
	"testing"

	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

func init() { platform.Play = playScene }

// A stage is a run whose processes a test starts and stops, in place of a script.
type stage struct {
	run      *run
	programs map[string]node.Config // by member
}

func playScene(t *testing.T, site platform.Site, scene func(platform.Platform)) {
	t.Helper()
	s := &stage{programs: map[string]node.Config{}}
	c := defaults([]Option{Within(0), Logs(site.Logs), Invariant("scene", func(c *Cluster) error {
		if c.Rest {
			s.run = c.run
			scene(s)
		}
		return nil
	})})
	c.applyFile, c.hasFaultyCode = true, true
	c.wallError = site.WallError
	c.configure = func(name string, _ bool) (node.Config, error) {
		if s.run != nil {
			return s.programs[name], nil
		}
		first := site.Program(name)
		c.leaders = first.Leaders // the scene waits for them
		return first, nil
	}
	out := play(t, c, site.Spec, nil, script{seed: 1})
	for _, p := range out.problems {
		t.Errorf("after %v: %s", p.at, p.text)
	}
}

func (s *stage) Start(name string, self spec.Member, program node.Config) {
	s.programs[name] = program
	if len(s.run.fleet) > 0 { // otherwise the specification names all members
		s.run.fleet[name] = self
		s.run.staff(s.run.spec)
	}
	s.run.follow()
	s.run.begin(name, program.Spec)
}

func (s *stage) Stop(name string) { s.run.member(name).leave() }

func (s *stage) Kill(name string) { s.run.member(name).die(provenDead) }

func (s *stage) PowerOff(name string) { s.run.member(name).die(poweredOff) }

func (s *stage) Running() (running []platform.Process) {
	for _, m := range (&Cluster{run: s.run}).Members() {
		running = append(running, platform.Process{Member: m.core, Name: m.Name(), System: m.system})
	}
	return running
}

func (s *stage) Activations() int {
	s.run.judge.mu.Lock()
	defer s.run.judge.mu.Unlock()
	n := 0
	for _, stays := range s.run.judge.activations {
		n += len(stays)
	}
	return n
}
