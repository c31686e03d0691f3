package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// latestRelease is the commit whose user docs the work tree must keep true.
const latestRelease = "bbfa6c4a"

// compatible fails if the work tree has lost or changed anything that the user docs of the latest release show, unless the changelog has
// the upgrade step.
func (r *runner) compatible() error {
	dir, err := os.MkdirTemp("", "release")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary directory
	if err := r.unpack(latestRelease, dir); err != nil {
		return err
	}
	promised, err := promiseOf(dir)
	if err != nil {
		return err
	}
	for _, k := range kinds {
		if promised.count(k) == 0 {
			return fmt.Errorf("found no %s in %s, so none would be compared", k, latestRelease)
		}
	}
	fmt.Fprintf(r.out, "   promised by %s: %s\n", latestRelease, promised)
	released, errReleased := os.ReadFile(filepath.Join(dir, "CHANGELOG.md"))
	changelog, errLog := os.ReadFile(r.path("CHANGELOG.md"))
	if err := errors.Join(errReleased, errLog); err != nil {
		return err
	}
	return keeps(r.root, promised, upgradeSteps(string(changelog), string(released)))
}

// unpack writes the files of a release into a directory.
func (r *runner) unpack(release, dir string) error {
	archive := filepath.Join(dir, "source.tar")
	if _, err := r.read("git", "archive", "-o", archive, release); err != nil {
		return fmt.Errorf("release %s is needed (in a shallow clone, run git fetch --unshallow): %w", release, err)
	}
	_, err := r.read("tar", "-xf", archive, "-C", dir)
	return err
}

// keeps returns an error that lists what the module in a directory breaks of a promise without one of the upgrade steps.
func keeps(dir string, promised surface, steps string) error {
	now, _, err := surfaceOf(dir)
	if err != nil {
		return err
	}
	hasStep := func(name string) bool { return strings.Contains(steps, "`"+name+"`") }
	dirs := map[string]bool{} // has the public packages: one step serves all names of a package that is gone
	for _, is := range now {
		dirs[is.dir] = true
	}
	var breaks []string
	for it, was := range promised {
		is, exists := now[it]
		_, hasOwner := now[item{kindGo, was.owner}]
		isKept := exists && is.shape == was.shape && is.dir == was.dir
		switch {
		case isKept, hasStep(it.name), was.dir != "" && !dirs[was.dir] && hasStep(was.dir):
		case exists && is.dir == was.dir:
			breaks = append(breaks, fmt.Sprintf("%s: `%s` was %s, and is %s (%s)", it.kind, it.name, was.shape, is.shape, was.shownIn))
		case was.owner == "" || hasOwner: // a type that is gone is one break
			breaks = append(breaks, fmt.Sprintf("%s: `%s` is gone (%s)", it.kind, it.name, was.shownIn))
		}
	}
	if len(breaks) == 0 {
		return nil
	}
	slices.Sort(breaks)
	return fmt.Errorf("keep these, or name each in backquotes in CHANGELOG.md, under %q of the next release:\n\t%s", stepsHeading, strings.Join(breaks, "\n\t"))
}

const stepsHeading = "### Upgrade steps"

// upgradeSteps returns the text of the steps in those sections of a changelog that the changelog of the latest release lacks.
func upgradeSteps(changelog, released string) (steps string) {
	for section := range strings.SplitSeq(changelog, "\n## ") {
		if name, _, _ := strings.Cut(section, "\n"); !strings.Contains(released, "\n## "+name+"\n") {
			_, own, _ := strings.Cut(section, stepsHeading+"\n")
			own, _, _ = strings.Cut(own, "\n### ")
			steps += own
		}
	}
	return steps
}
