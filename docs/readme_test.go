package docs

import (
	"os"
	"strings"
	"testing"
)

const readmeLines = 120

// TestTheFirstProgramsOfPagesAreThoseThatRun: the process tests of these examples run what the pages show.
func TestTheFirstProgramsOfPagesAreThoseThatRun(t *testing.T) {
	for page, example := range map[string]string{"../README.md": "../examples/accounts/main.go", "guide-system.md": "../examples/existing/main.go"} {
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
	for _, c := range []struct{ dir, page, prefix string }{
		{".", "../README.md", "docs/"},
		{"decisions", "decisions/README.md", ""},
	} {
		entries, err := os.ReadDir(c.dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			link := "](" + c.prefix + e.Name() + ")"
			if strings.HasSuffix(e.Name(), ".md") && e.Name() != "README.md" && !strings.Contains(readFile(t, c.page), link) {
				t.Errorf("%s has no link %s", c.page, link)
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
