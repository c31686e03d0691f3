package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// comesFromRelease reports whether a mixed tree has a file as the earlier release had it. The product and its tools are today's.
func comesFromRelease(file string) bool {
	parts := strings.Split(file, "/")
	isManual := slices.Contains([]string{"docs", "examples", "README.md"}, parts[0])
	return isManual || strings.HasSuffix(file, "_test.go") || slices.Contains(parts, "testdata")
}

func mixedRoot(scratch string) string { return filepath.Join(scratch, "gendac") }

// mixTrees makes a directory whose mixedRoot has today's source, and the tests, examples and manual of a release. Its name is the same
// in each run of one checkout, because Go's build cache goes by it.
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
		isUnplayed := strings.HasSuffix(file, "_test.go") && !isForUsers(filepath.Dir(file)) // its package may be gone
		if comesFromRelease(file) && !isUnplayed {
			err = errors.Join(err, copyInto(mixedRoot(scratch), scratch, file))
		}
	}
	for file := range strings.SplitSeq(present, "\x00") {
		if file != "" && !comesFromRelease(file) {
			err = errors.Join(err, copyInto(mixedRoot(scratch), r.root, file))
		}
	}
	return scratch, errors.Join(err, relink(r.path(".tools", consul.name), filepath.Join(mixedRoot(scratch), ".tools", consul.name)))
}

// copyInto copies a file from one tree to another. It ignores a file that git lists and the work tree has lost.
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
	return os.WriteFile(target, text, info.Mode())
}
