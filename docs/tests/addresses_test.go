package tests

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	pageInText   = regexp.MustCompile(`\b(docs/[\w/-]+\.md)(?:#([\w-]+))?`)
	sectionLink  = regexp.MustCompile(`\]\(([^)\s#:]+\.md)?#([^)\s]+)\)`)
	headingLine  = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchors = regexp.MustCompile(`[^\w -]`)
)

// TestAddressesOfPagesLeadSomewhere looks at those in alarms, errors, help and comments, and at links to sections.
func TestAddressesOfPagesLeadSomewhere(t *testing.T) {
	forEachSource(t, func(path, text string) {
		if strings.HasSuffix(path, "_test.go") || strings.Contains(path, "apidoc") { // apidoc has parts of a page that lies elsewhere
			return
		}
		for _, m := range pageInText.FindAllStringSubmatch(text, -1) {
			if !hasSection(filepath.Join("..", m[1]), m[2]) {
				t.Errorf("%s names %s, which does not exist", path, m[0])
			}
		}
		if !strings.HasSuffix(path, ".md") {
			return
		}
		for _, m := range sectionLink.FindAllStringSubmatch(text, -1) {
			page := path
			if m[1] != "" {
				page = filepath.Join(filepath.Dir(path), m[1])
			}
			if !hasSection(page, m[2]) {
				t.Errorf("%s links to %s#%s, which does not exist", path, m[1], m[2])
			}
		}
	})
}

// hasSection reports whether a page exists, and has a heading with that anchor unless the anchor is empty.
func hasSection(page, anchor string) bool {
	text, err := os.ReadFile(page)
	for _, m := range headingLine.FindAllStringSubmatch(string(text), -1) {
		if strings.ReplaceAll(notInAnchors.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return err == nil && anchor == ""
}

func TestEveryExampleIsInTheIndex(t *testing.T) {
	entries, err := os.ReadDir("../examples")
	if err != nil {
		t.Fatal(err)
	}
	index := readFile(t, "../examples/README.md")
	for _, e := range entries {
		if e.IsDir() && e.Name() != "internal" && !strings.Contains(index, "]("+e.Name()+")") {
			t.Errorf("examples/README.md has no link to %s", e.Name())
		}
	}
}
