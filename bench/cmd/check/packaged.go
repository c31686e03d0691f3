package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// A packaged program comes from conda-forge, whose package has the same name.
type packaged struct{ name, version string }

var (
	linter = packaged{"golangci-lint", "2.12.2"}
	consul = packaged{"consul", "1.7.3"}
)

// ownConsul is the variable that names another binary of Consul for the tests.
const ownConsul = "GENDAC_CONSUL"

func (r *runner) install() error {
	if os.Getenv(ownConsul) != "" {
		return nil
	}
	if r.release {
		return r.build(newerConsul)
	}
	return r.provide(consul)
}

// provide links a program into .tools. It installs the program into the user's cache, where every clone finds it. Without micromamba
// it takes whichever version is on the PATH.
func (r *runner) provide(p packaged) error {
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	prefix := filepath.Join(cache, "gendac", "tools", p.name+"-"+p.version)
	program, link := filepath.Join(prefix, "bin", p.name), r.path(".tools", p.name)
	if _, err := os.Stat(program); err == nil {
		return relink(program, link)
	}
	if _, err := exec.LookPath("micromamba"); err != nil {
		own, err := exec.LookPath(p.name)
		if err != nil {
			return fmt.Errorf("%s is missing: put version %s on the PATH, or micromamba, which fetches it from conda-forge", p.name, p.version)
		}
		return relink(own, link)
	}
	if err := r.fromCondaForge(prefix, p.name+"="+p.version); err != nil {
		return err
	}
	return relink(program, link)
}

func (r *runner) fromCondaForge(prefix, pkg string) error {
	return r.do("micromamba", "create", "--yes", "--quiet", "--prefix", prefix, "--channel", "conda-forge", pkg)
}

// runLinter gives each clone a cache of its own. Cached findings have absolute paths, and the linter cannot exclude those of a clone that is gone.
func (r *runner) runLinter(env []string, args ...string) error {
	if err := r.provide(linter); err != nil {
		return err
	}
	program := []string{roomy, "GOLANGCI_LINT_CACHE=" + r.path(".tools", "lint-cache"), r.path(".tools", linter.name)}
	return r.do("env", slices.Concat(env, program, args)...)
}
