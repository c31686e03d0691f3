package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const manualTests = "docs/tests"

// manualPrograms matches the tests that build or run the programs of a manual. Its other tests compare pages with the source.
var manualPrograms = regexp.MustCompile(`(IsAProgram|Compiles|Runs|GuideRun|KeepsItsState)$`)

// movedRigs leads the release's tests and rigs to today's place of the packages with which they stage faults.
var movedRigs = strings.NewReplacer(
	`/cluster/porttest"`, `/bench/rig/porttest"`,
	`/cluster/netnstest"`, `/bench/rig/netnstest"`,
	`/cluster/member/consul/consultest"`, `/bench/rig/consultest"`,
	`/cluster/page/relay"`, `/cluster/plumbing/relay"`,
)

// unplayed are the release's test files that need what its user docs do not promise.
var unplayed = []string{
	"examples/pair/cluster_test.go",      // it starts the server of the admin API by itself
	"docs/tests/systemd_process_test.go", // it gives --bootstrap
}

// beyondLoopback are the examples whose members run in network namespaces. They take the upgrade step, and get a secret.
var beyondLoopback = []string{"examples/exchange", "examples/gateway"}

// former builds the examples and the manual's programs of the latest release against today's source, and runs them by that release's own
// tests. Those with real processes run only with -release or -run.
func (r *runner) former() error { return r.playRelease(latestRelease) }

func (r *runner) playRelease(release string) error {
	scratch, err := r.mixTrees(release)
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // it is a temporary directory
	mixed := *r
	mixed.root, mixed.needSecret = mixedRoot(scratch), beyondLoopback
	defer func() { r.cpu = mixed.cpu }()

	if _, err := mixed.read("env", roomy, "go", "list", "-export", "./examples/..."); err != nil { // it compiles, and links nothing
		return err
	}
	tests, err := mixed.programTests()
	if err != nil {
		return err
	}
	if len(tests) == 0 {
		return fmt.Errorf("no test of %s matches %q", release, r.match)
	}
	if err := mixed.buildSuites(scratch, tests); err != nil {
		return err
	}
	return mixed.runProcessTests(scratch, tests)
}

// programTests returns the tests of a mixed tree that run its examples and its manual's programs.
func (r *runner) programTests() (tests []processTest, err error) {
	err = r.walk(func(p string) error {
		if !strings.HasSuffix(p, "_test.go") {
			return nil
		}
		isRealTime, err := isProcessFile(r.path(p))
		if isWanted := !isRealTime || r.release || r.match.String() != ""; err != nil || !isWanted {
			return err
		}
		found, err := r.testsOf(r.path(p), false)
		tests = append(tests, found...)
		return err
	})
	return slices.DeleteFunc(tests, func(t processTest) bool {
		return !t.matches(r.match) || (t.dir == manualTests && !manualPrograms.MatchString(t.name))
	}), err
}

// isOfUserDocs reports whether a file belongs to the manual or the examples, or to their tests.
func isOfUserDocs(file string) bool {
	top, _, _ := strings.Cut(file, "/")
	return slices.Contains([]string{"docs", "examples", "README.md"}, top)
}

func mixedRoot(scratch string) string { return filepath.Join(scratch, "gendac") }

// mixTrees makes a directory whose mixedRoot has today's source without its tests, and the examples and the manual of a release. Its name
// is the same in each run of one checkout, because Go's build cache goes by it.
func (r *runner) mixTrees(release string) (scratch string, err error) {
	scratch = filepath.Join(os.TempDir(), fmt.Sprintf("former-%.4x", sha256.Sum256([]byte(r.root))))
	if err := errors.Join(os.RemoveAll(scratch), os.Mkdir(scratch, 0o755)); err != nil {
		return "", err
	}
	if err := r.unpack(release, scratch); err != nil {
		return "", err
	}
	released, errReleased := r.read("git", "ls-tree", "-rz", "--name-only", release)
	present, errPresent := r.read("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	err = errors.Join(errReleased, errPresent)
	for file := range strings.SplitSeq(released, "\x00") {
		if isOfUserDocs(file) && !slices.Contains(unplayed, file) {
			err = errors.Join(err, copyInto(mixedRoot(scratch), scratch, file))
		}
	}
	for file := range strings.SplitSeq(present, "\x00") {
		if file != "" && !isOfUserDocs(file) && !strings.HasSuffix(file, "_test.go") {
			err = errors.Join(err, copyInto(mixedRoot(scratch), r.root, file))
		}
	}
	return scratch, errors.Join(err, relink(r.path(".tools", consul.name), filepath.Join(mixedRoot(scratch), ".tools", consul.name)))
}

// copyInto copies a file from one tree to another, with its imports of movedRigs. It ignores a file that git lists and the work tree has lost.
func copyInto(to, from, file string) error {
	info, err := os.Stat(filepath.Join(from, file))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	text, errRead := os.ReadFile(filepath.Join(from, file))
	target := filepath.Join(to, file)
	if err := errors.Join(err, errRead, os.MkdirAll(filepath.Dir(target), 0o755)); err != nil {
		return err
	}
	if path.Ext(file) == ".go" {
		text = []byte(movedRigs.Replace(string(text)))
	}
	return os.WriteFile(target, text, info.Mode())
}
