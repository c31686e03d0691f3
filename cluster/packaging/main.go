// Packaging builds everything that gendac ships. It needs Go and git, and no container engine:
//
//	go run -C cluster/packaging .
//
// The same commit and the same release of Go give the same bytes. docs/start/installing.md describes the files. This is a module of its own, so
// that programs which import gendac do not depend on the libraries that make packages.
package main

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// top is the top of the repository, seen from this module.
const top = "../.."

// manifests are the files for orchestrators. They name the images with the tag dev, and their copies in a release with its version.
var manifests = []string{
	"compose/compose.yaml", "compose/cluster.yaml", "kubernetes/gendac.yaml", "kubernetes/deployment.yaml", "kubernetes/program.yaml",
	"nomad/gendac.nomad.hcl", "nomad/cluster.yaml", "nomad/workers.nomad.hcl", "nomad/workers.yaml", "nomad/update.sh",
}

// artifacts are the contents of files, by their paths.
type artifacts map[string][]byte

func main() {
	log.SetFlags(0)
	log.SetPrefix("packaging: ")
	out := flag.String("out", filepath.Join(top, "dist"), "`directory` for the results; a relative one counts from cluster/packaging")
	archs := flag.String("arch", "amd64,arm64", "architectures of Linux, separated by commas")
	version := flag.String("version", "", "such as 1.2.0 or 1.2.0-rc.1 (default: the commit's tag, or else its time and hash)")
	flag.Parse()
	if flag.NArg() > 0 {
		log.Fatalf("unexpected argument %q", flag.Arg(0))
	}
	r, err := describe(top, *version)
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("building %s for %s; the first time takes some minutes", r.version, *archs)
	all, err := r.build(strings.Split(*archs, ","))
	if err != nil {
		log.Fatal(err)
	}
	if err := all.write(*out); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s", all["SHA256SUMS"])
}

func (r release) build(archs []string) (artifacts, error) {
	all := artifacts{}
	for _, arch := range archs {
		if err := r.buildFor(arch, all); err != nil {
			return nil, fmt.Errorf("%s: %w", arch, err)
		}
	}
	for _, name := range manifests {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		all[name] = bytes.ReplaceAll(text, []byte(":dev"), []byte(":"+r.version))
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		all["SHA256SUMS"] = fmt.Appendf(all["SHA256SUMS"], "%x  %s\n", sha256.Sum256(all[name]), name)
	}
	return all, nil
}

func (r release) buildFor(arch string, all artifacts) error {
	p, err := r.compile(arch)
	if err != nil {
		return err
	}
	suffix := "_" + r.version + "_" + arch
	all["gendac"+suffix], all["gendac"+suffix+".cdx.json"], all["gendac"+suffix+".licences.txt"] = p.binary, p.sbom, p.licences
	if all["gendac"+suffix+".deb"], err = r.deb(p); err != nil {
		return fmt.Errorf("deb: %w", err)
	}
	layer, err := r.layer(p)
	if err != nil {
		return fmt.Errorf("image: %w", err)
	}
	for repository := range entrypoints {
		if all[repository+suffix+".image.tar"], err = r.image(repository, arch, layer); err != nil {
			return fmt.Errorf("image %s: %w", repository, err)
		}
	}
	return nil
}

func (a artifacts) write(dir string) error {
	for name, data := range a {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, data, modeOf(data)); err != nil {
			return err
		}
	}
	return nil
}

// modeOf goes by the contents of a file, because the modes in a checkout depend on its owner's umask.
func modeOf(data []byte) os.FileMode {
	if bytes.HasPrefix(data, []byte("\x7fELF")) || bytes.HasPrefix(data, []byte("#!")) {
		return 0o755
	}
	return 0o644
}
