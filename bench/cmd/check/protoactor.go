package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gendac/gendac/bench/rig/porttest"
)

// newestProtoActor is the newest supported version. go.mod has the oldest.
const newestProtoActor = "github.com/asynkron/protoactor-go@v0.0.0-20260118094027-288962e52f3f"

// nearProtoActor are the packages that depend on details of Proto.Actor: mailboxes, futures, names and dead letters.
var nearProtoActor = []string{
	"./behaviours/process", "./behaviours/genserver", "./behaviours/genstatem", "./behaviours/supervisor",
	"./actors/active", "./actors/app", "./actors/appctrl", "./actors/app/fence/actorfence", "./actors/entity", "./cluster/internal/operate/actortree", "./cluster/internal/links/remoting",
}

// protoActor builds and tests with newestProtoActor, and runs members of both versions in one cluster.
func (r *runner) protoActor() error {
	dir, err := os.MkdirTemp("", "protoactor")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary directory
	if err := r.do("cp", "go.mod", "go.sum", dir); err != nil {
		return err
	}
	modfile := "-modfile=" + filepath.Join(dir, "go.mod")
	oldest, newest := filepath.Join(dir, "oldest"), filepath.Join(dir, "newest")
	for _, args := range [][]string{
		{"get", modfile, newestProtoActor},
		{"list", modfile, "-mod=mod", "-export", "-f", "{{/* silent */}}", "./actors/...", "./behaviours/...", "./cluster/...", "./gdict/...", "./examples/existing"},
		slices.Concat([]string{"test", modfile, "-vet=off", "-short", "-timeout=5m", "-run", "."}, nearProtoActor),
		{"build", modfile, "-ldflags=-s -w", "-o", newest, "./cluster/cmd/gendac"},
		{"build", "-ldflags=-s -w", "-o", oldest, "./cluster/cmd/gendac"},
	} {
		if err := r.do("go", args...); err != nil {
			return err
		}
	}
	return r.mixedPair(dir, map[string]string{"a": oldest, "b": newest})
}

// mixedPair runs the members a and b from different programs. Each must read what the other wrote, and no write commits without both.
func (r *runner) mixedPair(dir string, programs map[string]string) (err error) {
	a, errA := porttest.Addr()
	b, errB := porttest.Addr()
	file := filepath.Join(dir, "cluster.yaml")
	text := fmt.Appendf(nil, `{cluster: mixed, members: {a: {addr: %q}, b: {addr: %q}},
  applications: {idle: {command: [sleep, "600"]}}, groups: [{name: idle, run: [idle]}]}`, a, b)
	if err := errors.Join(errA, errB, os.WriteFile(file, text, 0o600)); err != nil {
		return err
	}
	admin := func(name string) string { return "--admin=unix:" + filepath.Join(dir, name+".sock") }
	for name, program := range programs {
		var log bytes.Buffer
		member := command(program, "node", "-f", file, "--name", name, "--data", filepath.Join(dir, name), "--no-member-guard", admin(name))
		member.Stderr = &log
		if err := member.Start(); err != nil {
			return err
		}
		defer func() {
			_ = member.Process.Kill()
			_ = member.Wait()
			if err != nil {
				fmt.Fprintf(r.out, "   log of %s:\n%s", name, &log)
			}
		}()
	}
	for name, program := range programs {
		if err := r.do(program, "ready", "--wait=1m", admin(name)); err != nil {
			return err
		}
	}
	for writer, reader := range map[string]string{"a": "b", "b": "a"} {
		want := "written by " + writer
		if err := r.do(programs[writer], "dict", "put", writer, want, admin(writer)); err != nil {
			return err
		}
		got, err := r.read(programs[reader], "dict", "get", writer, admin(reader))
		if err != nil {
			return err
		}
		if strings.TrimSpace(got) != want {
			return fmt.Errorf("member %s reads %q, want %q", reader, got, want)
		}
	}
	return nil
}
