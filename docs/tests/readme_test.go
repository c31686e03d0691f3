package tests

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

const readmeLines = 150

// TestTheFirstProgramsOfPagesAreThoseThatRun: the process test of the example runs what the page shows.
func TestTheFirstProgramsOfPagesAreThoseThatRun(t *testing.T) {
	_, code, _ := strings.Cut(readFile(t, "../examples/existing/main.go"), "\npackage main\n")
	if block := codeBlock(readFile(t, "behaviours/guide-system.md"), "go", "package main\n"); block != "package main\n"+code {
		t.Errorf("guide-system.md shows this instead of examples/existing:\n%s", block)
	}
}

func TestTheProgramsOfTheReadmeAreThoseThatRun(t *testing.T) {
	readme := readFile(t, "../README.md")
	quoted := regexp.MustCompile(`(?s)\(\[whole program\]\((\S+)\)\):\n\n`+"```go\n(.*?)```").FindAllStringSubmatch(readme, -1)
	if all := strings.Count(readme, "```go"); all == 0 || all != len(quoted) {
		t.Errorf("%d of %d programs name their source", len(quoted), all)
	}
	for _, m := range quoted {
		if !strings.Contains(readFile(t, "../"+m[1]), m[2]) {
			t.Errorf("%s does not have this:\n%s", m[1], m[2])
		}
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
