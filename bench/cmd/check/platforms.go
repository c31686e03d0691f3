package main

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/tools/go/packages"
)

// A platform is one that the README calls supported.
type platform struct {
	system, arch string
	tests        bool // are checked too
}

// Linux on arm stands for machines of 32 bits: what overflows there does not compile.
var platforms = []platform{
	{"linux", "amd64", false},
	{"linux", "arm64", false},
	{"darwin", "amd64", false},
	{"darwin", "arm64", false},
	{"linux", "arm", true},
}

func (r *runner) platforms() error {
	for _, p := range platforms {
		fmt.Fprintf(r.out, "   %s/%s\n", p.system, p.arch)
		if err := r.typeCheck(p); err != nil {
			return fmt.Errorf("%s/%s: %w", p.system, p.arch, err)
		}
	}
	return nil
}

// typeCheck checks all packages and their libraries from the source. To compile them would take a minute for each platform.
func (r *runner) typeCheck(p platform) error {
	all, err := packages.Load(&packages.Config{
		Mode: packages.LoadAllSyntax, Dir: r.root, Tests: p.tests, Env: append(os.Environ(), "CGO_ENABLED=0", "GOOS="+p.system, "GOARCH="+p.arch),
	}, "./...")
	for pkg := range packages.Postorder(all) {
		for _, wrong := range pkg.Errors {
			err = errors.Join(err, wrong)
		}
	}
	return err
}
