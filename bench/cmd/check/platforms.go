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

func (r *runner) typeCheck(p platform) error {
	_, err := loadTypes(r.root, p)
	return err
}

// loadTypes checks all packages of a module from the source. To compile them would take a minute for each platform.
func loadTypes(dir string, p platform) ([]*packages.Package, error) {
	all, err := packages.Load(&packages.Config{
		Mode: packages.LoadAllSyntax | packages.NeedModule, Dir: dir, Tests: p.tests,
		Env: append(os.Environ(), "CGO_ENABLED=0", "GOOS="+p.system, "GOARCH="+p.arch),
	}, "./...")
	for pkg := range packages.Postorder(all) {
		for _, wrong := range pkg.Errors {
			err = errors.Join(err, wrong)
		}
	}
	return all, err
}
