package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// releases are the commits whose interfaces may only grow. Add each new release here.
var releases = []string{"0969cec", "55c4398", "f69c6eb", "57a5b9ba", "e2884430", "ecfa5f64"}

// compatible fails if the work tree has lost or changed anything that a release offered, or offers more than users need.
func (r *runner) compatible() error {
	now, err := loadOffer(r.root)
	if err != nil {
		return err
	}
	var was *offer
	var problems []error
	for _, release := range releases {
		if was, err = r.offerOf(release); err != nil {
			return err
		}
		if kind := was.surface.emptyKind(); kind != "" {
			return fmt.Errorf("found no %s in %s, so none would be compared", kind, release)
		}
		if broken := breaks(was, now); len(broken) > 0 {
			problems = append(problems, fmt.Errorf("incompatible with release %s:\n\t%s", release, strings.Join(broken, "\n\t")))
			continue
		}
		fmt.Fprintf(r.out, "   kept from %s: %d packages, %s\n", release, len(was.api.Packages), was.surface)
	}
	return errors.Join(append(problems, checkGrowth(was, now, needed))...)
}

// An offer is everything in one version that a program or a script can depend on.
type offer struct {
	api     apidiff.Module
	surface surface
}

func (r *runner) offerOf(release string) (*offer, error) {
	dir, err := os.MkdirTemp("", "release")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary directory
	if err := r.unpack(release, dir); err != nil {
		return nil, err
	}
	return loadOffer(dir)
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

func loadOffer(dir string) (*offer, error) {
	all, err := loadTypes(dir, platforms[0])
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errors.New("no packages in " + dir)
	}
	o := &offer{api: apidiff.Module{Path: all[0].Module.Path}, surface: surface{}}
	for _, pkg := range all {
		if importable(pkg) {
			o.api.Packages = append(o.api.Packages, pkg.Types)
		}
		if isProduct(dirOf(pkg)) {
			o.surface.addPackage(pkg)
		}
	}
	undoMoves(o.api, movedTypes)
	help, err := os.ReadFile(filepath.Join(dir, helpFile))
	o.surface.addHelp(string(help))
	o.surface.addCommandLines(all)
	return o, errors.Join(err, o.surface.addOtherModules(os.DirFS(dir)))
}

// unpromised are the packages that are public only because several layers import them. Any release may change them.
var unpromised = []string{"actors/plumbing/clients", "behaviours/plumbing/clustertime", "behaviours/plumbing/outcome", "behaviours/plumbing/sched", "behaviours/plumbing/shape", "behaviours/plumbing/shape/statecodec", "gdict/plumbing/entitydata"}

func importable(pkg *packages.Package) bool {
	if slices.Contains(unpromised, dirOf(pkg)) {
		return false
	}
	hasSource := len(pkg.Syntax) > 0 // a directory of tests has none
	return hasSource && pkg.Name != "main" && !strings.Contains(pkg.PkgPath+"/", "/internal/")
}

// breaks lists the incompatible changes, sorted.
func breaks(was, now *offer) []string {
	var found []string
	for _, change := range apidiff.ModuleChanges(&was.api, &now.api).Changes {
		if !change.Compatible && change.Message != movedResult {
			found = append(found, change.Message)
		}
	}
	for it := range was.surface {
		if !now.surface[it] {
			found = append(found, fmt.Sprintf("%s: removed or changed: %s", it.kind, it.text))
		}
	}
	slices.Sort(found)
	return found
}
