package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const (
	module      = "github.com/gendac/gendac"
	mainPackage = "./cluster/cmd/gendac"
	summary     = "Active/standby pairs and singletons that fail over"
)

// validVersion is what a semantic version, a version of Debian and the tag of an image have in common.
var validVersion = regexp.MustCompile(`^\d+\.\d+\.\d+(-[0-9A-Za-z.]+)?$`)

// A release is all that the results depend on, besides the sources and the release of Go.
type release struct {
	version, commit string
	at              time.Time // of the commit; every file in a package has this time
}

// describe asks git about the checkout in dir. If version is empty, it makes one.
func describe(dir, version string) (release, error) {
	head, err := output(dir, nil, "git", "log", "-1", "--no-show-signature", "--format=%H %ct")
	if err != nil {
		return release{}, err
	}
	var r release
	var seconds int64
	if _, err := fmt.Sscan(head, &r.commit, &seconds); err != nil {
		return r, fmt.Errorf("git log: %q: %w", head, err)
	}
	r.at = time.Unix(seconds, 0).UTC()
	changes, err := output(dir, nil, "git", "status", "--porcelain")
	if err != nil {
		return r, err
	}
	own := fmt.Sprintf("0.0.0-%s.g%.12s", r.at.Format("20060102150405"), r.commit)
	if changes != "" {
		own += ".dirty"
	} else if tag, err := output(dir, nil, "git", "describe", "--tags", "--exact-match", "--match=v[0-9]*"); err == nil {
		own = tag
	}
	if r.version = strings.TrimPrefix(cmp.Or(version, own), "v"); !validVersion.MatchString(r.version) {
		return r, fmt.Errorf("version %q: give -version one such as 1.2.0 or 1.2.0-rc.1", r.version)
	}
	return r, nil
}

// A program is gendac for one architecture, with what says what it is made of.
type program struct {
	arch                   string
	binary, sbom, licences []byte
}

// installed are the files that both the Debian package and the images have.
func (p program) installed() artifacts {
	return artifacts{"usr/bin/gendac": p.binary, "usr/share/doc/gendac/sbom.cdx.json": p.sbom, "usr/share/doc/gendac/copyright": p.licences}
}

func (r release) compile(arch string) (program, error) {
	p := program{arch: arch}
	dir, err := os.MkdirTemp("", "gendac")
	if err != nil {
		return p, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary directory
	// These replace the builder's own settings, which would change the bytes.
	env := []string{
		"CGO_ENABLED=0", "GOOS=linux", "GOARCH=" + arch, "GOAMD64=v1", "GOARM64=v8.0", "GOEXPERIMENT=", "GOFIPS140=off", "GOWORK=off",
		"GOFLAGS=-trimpath -buildvcs=false",
	}
	link := fmt.Sprintf("-ldflags=-s -w -X %[1]s/cluster/model.version=v%[2]s -X %[1]s/cluster/model.commit=%[3]s", module, r.version, r.commit)
	if _, err := output(top, env, "go", "build", link, "-o", dir, mainPackage); err != nil {
		return p, err
	}
	if p.binary, err = os.ReadFile(filepath.Join(dir, "gendac")); err != nil {
		return p, err
	}
	if p.sbom, err = r.sbom(p.binary); err != nil {
		return p, err
	}
	p.licences, err = licences(env)
	return p, err
}

// output runs a command in dir, with further variables.
func output(dir string, env []string, argv ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}
