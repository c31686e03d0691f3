package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// A plantedBug is a small wrong edit of the product, which a random test has to find. A build overlay applies it, so no file changes.
type plantedBug struct {
	name         string
	file         string // from the top of the repository
	right, wrong string // the file has the text right exactly once
	by           finder
	percent      int // of the seeds that have to find it; zero: any one
}

// A finder is a random test. Each of its seeds is played by a process of its own, since a bug may end the process.
type finder struct {
	dir, test string
	flags     string // SEED stands for the seed
	seeds     int
	stride    int // the seeds are its multiples; zero: 1
}

// planted plays the bugs whose names match -run.
func (r *runner) planted() error { return r.playBugs(plantedBugs) }

func (r *runner) playBugs(bugs []plantedBug) error {
	scratch, err := os.MkdirTemp("", "planted")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // it is a temporary directory
	controls := map[finder]error{}
	var failures []error
	for _, bug := range bugs {
		if err := uninterrupted.Err(); err != nil {
			return err
		}
		if !r.match.MatchString(bug.name) {
			continue
		}
		if _, isPlayed := controls[bug.by]; !isPlayed {
			controls[bug.by] = r.playControl(bug.by, scratch)
		}
		err := controls[bug.by]
		if err == nil {
			err = r.playBug(bug, scratch)
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", bug.name, err))
		}
	}
	if len(controls) == 0 {
		return fmt.Errorf("no planted bug matches %q", r.match)
	}
	return errors.Join(failures...)
}

// playControl wants all seeds to pass on the real source. Otherwise their failure would say nothing about a bug.
func (r *runner) playControl(f finder, scratch string) error {
	findings, err := r.playSeeds(f, scratch, map[string]string{})
	if len(findings) > 0 {
		return fmt.Errorf("%s fails without the bug:\n%.2000s", f.test, findings[0])
	}
	return err
}

func (r *runner) playBug(bug plantedBug, scratch string) error {
	source, err := bug.edit(r.root)
	if err != nil {
		return err
	}
	edited := filepath.Join(scratch, "edited.go")
	if err := os.WriteFile(edited, []byte(source), 0o600); err != nil {
		return err
	}
	findings, err := r.playSeeds(bug.by, scratch, map[string]string{r.path(bug.file): edited})
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "   %2d of %2d seeds find %s (%s)\n", len(findings), bug.by.seeds, bug.name, bug.by.test)
	if least := max(1, (bug.by.seeds*bug.percent+99)/100); len(findings) < least {
		return fmt.Errorf("%d seeds find it, want at least %d", len(findings), least)
	}
	if r.verbose {
		fmt.Fprintf(r.out, "%.400s\n", findings[0])
	}
	return nil
}

// edit returns the file with the bug in it.
func (bug plantedBug) edit(root string) (string, error) {
	source, err := os.ReadFile(filepath.Join(root, bug.file))
	if err != nil {
		return "", err
	}
	if n := strings.Count(string(source), bug.right); n != 1 {
		return "", fmt.Errorf("%s has %q %d times, want once: adapt bench/cmd/check/planted_bugs.go", bug.file, bug.right, n)
	}
	return strings.Replace(string(source), bug.right, bug.wrong, 1), nil
}

// playSeeds builds a test, with some files replaced by others, and returns the output of each seed that fails.
func (r *runner) playSeeds(f finder, scratch string, replaced map[string]string) (findings []string, err error) {
	if f.dir == randomSplits.dir {
		replaced[r.path(f.dir, "example_test.go")] = "" // its examples import the whole product, which would be compiled for each bug
	}
	program, overlay := filepath.Join(scratch, "planted.test"), filepath.Join(scratch, "overlay.json")
	text, err := json.Marshal(map[string]map[string]string{"Replace": replaced})
	if err := errors.Join(err, os.WriteFile(overlay, text, 0o600)); err != nil {
		return nil, err
	}
	if _, err := r.read("env", roomy, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay="+overlay, "-o", program, "./"+f.dir); err != nil {
		return nil, err
	}
	for i := 1; i <= f.seeds; i++ {
		flags := strings.ReplaceAll(f.flags, "SEED", strconv.Itoa(i*max(f.stride, 1)))
		cmd, began := r.command(program, append(strings.Fields(flags), "-test.timeout=5m", "-test.run=^"+f.test+"$")...), time.Now()
		cmd.Dir = r.path(f.dir)
		out, err := cmd.CombinedOutput()
		r.account(cmd, began)
		if exit, hasFailed := errors.AsType[*exec.ExitError](err); hasFailed && exit.Exited() {
			findings = append(findings, string(out))
		} else if err != nil {
			return nil, err
		}
	}
	return findings, nil
}
