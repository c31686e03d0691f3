package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"
)

// A scene is one fault or order, the route that requests take afterwards, and what gives the pairs their standbys back.
type scene struct {
	name   string
	act    func() error
	then   route
	repair func() error
}

func scenes(ctx context.Context, s *site) []scene {
	return []scene{
		{"kill -9 a1", func() error { return s.kill("a1") }, route{"b1", "b1"}, func() error { return s.start("a1") }},
		{"kill -STOP b1", func() error { return s.signal("b1", syscall.SIGSTOP) }, route{"a1", "a1"}, func() error { return s.signal("b1", syscall.SIGCONT) }},
		{"gendac switchover shop", func() error { return s.order(ctx, "switchover", "shop") }, route{"a1", "b1"}, nil},
		{"gendac drain a1", func() error { return s.order(ctx, "drain", "a1", "--deadline", "20s") }, route{"b1", "b1"}, nil},
	}
}

func tell(ctx context.Context) (err error) {
	fmt.Println("Two machines, a1 and b1, share a shop, and an HAProxy with the address 10.77.0.7. Each runs on one machine at a time.")
	fmt.Printf("A client asks that address every %v, and gives a request up after %v. The outage is its longest time without an answer.\n\n", askEvery, giveUpAfter)
	s, err := newSite(ctx)
	if err != nil {
		return err
	}
	defer func() { err = s.close(err) }()
	c := newClient(s.network)
	if _, err := c.observe(ctx, route{"a1", "a1"}, func() error { return errors.Join(s.start("a1"), s.start("b1"), s.start("w1")) }); err != nil {
		return err
	}
	const row = "%-24s %-11s %-8s %8v  %v\n"
	fmt.Printf(row, "", "HAProxy on", "shop on", "outage", "failed requests")
	fmt.Printf(row, "at the start", "a1", "a1", "-", "-")
	for _, scene := range scenes(ctx, s) {
		if err := s.awaitStandbys(ctx); err != nil {
			return err
		}
		seen, err := c.observe(ctx, scene.then, scene.act)
		if err == nil && scene.repair != nil {
			err = scene.repair()
		}
		if err != nil {
			return fmt.Errorf("%s: %w", scene.name, err)
		}
		fmt.Printf(row, scene.name, scene.then.front, scene.then.shop, seen.outage.Round(time.Millisecond), seen)
	}
	fmt.Println("\nA pause costs most: nobody can prove that a silent member has ended, so the others wait for its lease.")
	fmt.Println("A request that is sent while no machine has the address gets no answer, and costs the client its whole timeout.")
	fmt.Println("No shop answered after its successor had.")
	return nil
}
