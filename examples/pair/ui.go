package main

import (
	"bufio"
	"context"
	"fmt"
	"io"

	"github.com/gendac/gendac/cluster/plumbing/relay"
)

// show keeps the pair running with its web page until ctx ends. The witness serves the page, because nobody kills it. The lines of the
// keyboard kill the active and start it again, in turn.
func (s *script) show(ctx context.Context) error {
	defer s.cluster.kill()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	links, failed := make(chan string), make(chan error, 1)
	go func() {
		failed <- relay.Serve(ctx, "127.0.0.1:0", s.cluster.admin(witness), func(link string) { send(ctx, links, link) })
	}()
	keys, killed := lines(ctx, s.opt.keyboard), ""
	for hint := "\nOpen this link in a browser:\n\n    %s\n\nThen press Enter here to kill -9 the active. Ctrl-C ends everything.\n"; ; {
		select {
		case link := <-links:
			fmt.Fprintf(s.out.w, hint, link)
			hint = "(for another browser: %s )\n"
		case <-keys:
			var err error
			if killed, err = s.toggle(ctx, killed); err != nil {
				return err
			}
		case err := <-failed:
			return err
		}
	}
}

// toggle starts the member that was killed. If there is none it kills the active, and returns its name.
func (s *script) toggle(ctx context.Context, killed string) (string, error) {
	if killed != "" {
		s.out.note("starting %s again; Enter kills the active", killed)
		return "", s.cluster.start(killed)
	}
	status, err := s.cluster.status(ctx, witness) // the page may have moved the pair
	if err != nil {
		return "", err
	}
	g, _ := status.Group(group)
	if g.Active == "" {
		s.out.note("nobody is active; the page says why")
		return "", nil
	}
	if err := status.Without(g.Active); err != nil {
		s.out.note("too early, the cluster would lose %v; press Enter again", err)
		return "", nil
	}
	s.cluster.running[g.Active].Kill()
	delete(s.cluster.running, g.Active)
	s.out.note("kill -9 %s: look at the page; Enter starts it again", g.Active)
	return g.Active, nil
}

func lines(ctx context.Context, from io.Reader) <-chan string {
	all := make(chan string)
	go func() {
		for in := bufio.NewScanner(from); in.Scan() && ctx.Err() == nil; {
			send(ctx, all, in.Text())
		}
	}()
	return all
}

func send(ctx context.Context, to chan<- string, text string) {
	select {
	case to <- text:
	case <-ctx.Done():
	}
}
