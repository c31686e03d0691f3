package tests

import (
	"io/fs"
	"os"
	"strings"
	"testing"
)

const readmeLines = 120

// TestTheFirstProgramsOfPagesAreThoseThatRun: the process tests of these examples run what the pages show.
func TestTheFirstProgramsOfPagesAreThoseThatRun(t *testing.T) {
	for page, example := range map[string]string{"../README.md": "../examples/accounts/main.go", "behaviours/guide-system.md": "../examples/existing/main.go"} {
		_, code, found := strings.Cut(readFile(t, example), "\npackage main\n")
		if !found {
			t.Fatalf("%s does not say package main", example)
		}
		if block := codeBlock(readFile(t, page), "go", "package main\n"); block != "package main\n"+code {
			t.Errorf("%s shows this instead of %s:\n%s", page, example, block)
		}
	}
}

func TestTheSecondProgramOfTheReadmeIsTheOneThatRuns(t *testing.T) {
	block := codeBlock(readFile(t, "../README.md"), "go", "ctx.Go(")
	if block == "" || !strings.Contains(readFile(t, "../examples/visits/main.go"), strings.ReplaceAll(block, "\n", "\n\t")) {
		t.Errorf("examples/visits does not have this:\n%s", block)
	}
}

func TestTheReadmeIsShort(t *testing.T) {
	if n := strings.Count(readFile(t, "../README.md"), "\n"); n > readmeLines {
		t.Errorf("README.md has %d lines, want at most %d", n, readmeLines)
	}
}

// TestEveryDocumentCanBeFound: nobody reads what no page leads to.
func TestEveryDocumentCanBeFound(t *testing.T) {
	for index, pattern := range map[string]string{".": "*/*.md", "internals/decisions": "*.md"} {
		pages, err := fs.Glob(os.DirFS(index), pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no %s in %s (%v)", pattern, index, err)
		}
		for _, page := range pages {
			if page != "README.md" && !strings.Contains(readFile(t, index+"/README.md"), "]("+page+")") {
				t.Errorf("%s/README.md has no link to %s", index, page)
			}
		}
	}
}

// codeBlock returns the first fenced block of that language that begins with prefix.
func codeBlock(text, language, prefix string) string {
	for _, rest := range strings.Split(text, "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		if strings.HasPrefix(block, prefix) {
			return block
		}
	}
	return ""
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
