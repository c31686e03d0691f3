package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// buildFormer builds this command against the gendac of a commit, and returns the program. It keeps the files of the commit in .tools,
// where the build cache finds them again.
func buildFormer(commit string) (string, error) {
	if *built != "" {
		return *built, nil
	}
	dir, err := filepath.Abs(filepath.Join("..", "..", ".tools", "grains-"+commit))
	if err != nil {
		return "", err
	}
	const script = `set -e
		[ -d "$1" ] || { mkdir -p "$1.part" && git -C ../.. archive -o "$1.tar" "$2" && tar -xf "$1.tar" -C "$1.part" && rm "$1.tar" && mv "$1.part" "$1"; }
		rm -f "$1"/bench/grains/*.go && cp ./*.go "$1/bench/grains"
		mkdir -p "$1/bench/internal" && cp -r ../internal/piped ../internal/remotetls "$1/bench/internal"
		go build -C "$1/bench/grains" -buildvcs=false -o "$1/grains" .`
	build := exec.Command("sh", "-c", script, "sh", dir, commit)
	build.Stderr = os.Stderr
	if err := build.Run(); err != nil {
		return "", fmt.Errorf("-former %q: it needs the repository, and bench/grains as the working directory: %w", commit, err)
	}
	return filepath.Join(dir, "grains"), nil
}
