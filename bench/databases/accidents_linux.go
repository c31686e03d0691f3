package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// accidents are faults of the data and of the specification. One that destroys a copy waits until the other may take over.
func accidents(ctx context.Context, s *site, random *rand.Rand) []fault {
	g := s.system.(gendac)
	nothing := func(string) error { return nil }
	empty := func(machine string) error {
		if _, err := s.settled(ctx); err != nil {
			return err
		}
		pid := s.server(machine)
		err := os.Rename(s.path(machine), s.path("emptied"))
		if pid != 0 {
			_ = syscall.Kill(pid, syscall.SIGKILL) // its keeper may have ended it
		}
		return err
	}
	// replace has a machine, and the others that are named, lose power. Then the machine has a backup in place of its data.
	replace := func(machine string, others ...string) error {
		err := await(ctx, "a backup", func() error { // after the previous fault, the server may still have a restart before it
			if err := os.RemoveAll(s.path("backup")); err != nil {
				return err
			}
			_, err := s.run(ctx, machine, as("postgres", filepath.Join(g.bin, "pg_basebackup"), "--host", s.host(machine), "--username", "gendac",
				"--dbname", "passfile="+s.path(machine+"/run/pgpass"), "--checkpoint=fast", "--pgdata", s.path("backup"))...)
			return err
		})
		if err != nil {
			return err
		}
		if _, err := s.settled(ctx); err != nil {
			return err
		}
		for _, lost := range others {
			s.freeze(lost)
		}
		for _, lost := range append([]string{machine}, others...) {
			err = errors.Join(err, s.lose(lost))
		}
		return errors.Join(err, os.RemoveAll(s.path(machine+"/data")), os.Rename(s.path("backup"), s.path(machine+"/data")))
	}
	connections := 100
	change := func() error {
		settings := fmt.Sprintf("%s, work_mem: %dkB, max_connections: '%d'", postgresSettings, 1024+random.IntN(4096), connections)
		if err := s.write("changed.yaml", "%s", g.specification(s, settings)); err != nil {
			return err
		}
		if _, err := s.settled(ctx); err != nil {
			return err
		}
		_, err := g.order(ctx, s, "apply", "-f", "changed.yaml", "--wait", "2m")
		return err
	}
	return []fault{
		{name: "directory emptied", ofServer: true, do: empty, undo: func(string) error {
			return await(ctx, "the removal of the former files", func() error { return os.RemoveAll(s.path("emptied")) })
		}},
		{name: "older directory", ofServer: true, do: func(m string) error { return replace(m) }, undo: s.restore},
		{name: "both lost, older directory first", ofServer: true, do: func(m string) error { return replace(m, other(m)) }, undo: func(m string) error {
			err := s.restore(m)
			pause(ctx, 8*time.Second) // time enough to promote it
			return errors.Join(err, s.boot(s, other(m)))
		}},
		{name: "setting reloaded", do: func(string) error { return change() }, undo: nothing},
		{name: "limit changed", do: func(string) error {
			connections = 30 + random.IntN(150)
			return change()
		}, undo: nothing},
	}
}
