package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

const operating = "../../../docs/operate/operating.md"

// TestThePageQuotesTranscripts: what operating.md and wishes.md show of a command is in a transcript of testdata. The groups that elect a leader have a test
// of their own.
func TestThePageQuotesTranscripts(t *testing.T) {
	printed := map[string][]string{} // what each command line has printed
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		if strings.HasSuffix(path, ".go") {
			return
		}
		datadriven.RunTest(t, path, func(_ *testing.T, td *datadriven.TestData) string {
			if td.Cmd == "run" {
				output := regexp.MustCompile(`(?m)^exit status \d+$`).ReplaceAllString(td.Expected, "[$0]")
				printed["gendac "+td.Input] = append(printed["gendac "+td.Input], output)
			}
			return td.Expected
		})
	})
	steps := consoleSteps(readPage(t, operating) + readPage(t, "../../../docs/operate/wishes.md"))
	if len(steps) < 10 {
		t.Errorf("only %d commands were found", len(steps))
	}
	for _, step := range steps {
		if strings.HasPrefix(step.command, "gendac group ") {
			continue
		}
		found := false
		for _, output := range printed[step.command] {
			found = found || step.expects.MatchString(output)
		}
		if !found {
			t.Errorf("$ %s\nno transcript below testdata prints what the page says: add one, or correct the page\n%s\nit printed:\n%s",
				step.command, step.output, strings.Join(printed[step.command], "\nand:\n"))
		}
	}
}

// TestEveryCommandIsOnItsPage: docs/applications/gdict.md has those of the dictionary, and the guides all others.
func TestEveryCommandIsOnItsPage(t *testing.T) {
	guides, err := filepath.Glob("../../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	var tasks string
	for _, page := range guides {
		if folder := filepath.Base(filepath.Dir(page)); folder != "reference" && folder != "internals" {
			tasks += readPage(t, page)
		}
	}
	pages := map[bool]string{false: tasks, true: readPage(t, "../../../docs/applications/gdict.md")}
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
		if cmd.HasSubCommands() || cmd.Hidden || cmd.Name() == "help" {
			return
		}
		path := cmd.CommandPath()
		if !regexp.MustCompile(regexp.QuoteMeta(path) + `\b`).MatchString(pages[strings.HasPrefix(path, "gendac dict ")]) {
			t.Errorf("%q is on no page: say in a guide what task it is for", path)
		}
	}
	walk(rootCommand())
}

func readPage(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A consoleStep is one command of a page, and what the page says that it prints.
type consoleStep struct {
	command, output string
	expects         *regexp.Regexp
}

// consoleSteps reads the console blocks of a page. A line that begins with "$ " is a command, lines that begin with "> "
// continue it, and what follows is its output. "..." stands for any text of a line, and alone on a line for any lines.
func consoleSteps(text string) []consoleStep {
	var steps []consoleStep
	inBlock := false
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		switch {
		case line == "```console":
			inBlock = true
		case strings.HasPrefix(line, "```"):
			inBlock = false
		case !inBlock:
		case strings.HasPrefix(line, "$ "):
			steps = append(steps, consoleStep{command: line[2:]})
		case strings.HasPrefix(line, "> "), line == ">":
			steps[len(steps)-1].command += "\n" + strings.TrimPrefix(line[1:], " ")
		default:
			steps[len(steps)-1].output += line + "\n"
		}
	}
	for i := range steps {
		steps[i].expects = pattern(steps[i].output)
	}
	return steps
}

// pattern matches what a page says. Runs of blanks are equal, because columns are as wide as what stands in them.
func pattern(output string) *regexp.Regexp {
	var b strings.Builder
	b.WriteString(`\A`)
	for line := range strings.Lines(output) {
		line = strings.TrimRight(line, " \n")
		if line == "..." {
			b.WriteString(`(?:.*\n)*?`)
			continue
		}
		for i, part := range strings.Split(line, "...") {
			if i > 0 {
				b.WriteString(`.*`)
			}
			b.WriteString(regexp.MustCompile(` +`).ReplaceAllString(regexp.QuoteMeta(part), ` +`))
		}
		b.WriteString(` *\n`)
	}
	b.WriteString(`\z`)
	return regexp.MustCompile(b.String())
}

// shop is the cluster of docs/operate/operating.md.
var shop = admin.Status{
	Cluster: "shop", Member: "a1", Leader: "c1", Term: 4, Role: "follower", Lease: 912, Commit: 812, Applied: 812,
	Discovery: admin.Discovery{Kind: "static", Source: "connected"},
	Members: []admin.Member{
		{Name: "a1", Addr: "10.0.0.1:7100", State: "up", Voter: true},
		{Name: "b1", Addr: "10.0.0.2:7100", State: "up", Voter: true},
		{Name: "c1", Addr: "10.0.0.3:7100", State: "up", Voter: true},
	},
	Groups: []admin.Group{
		{Name: "billing/3", Active: "a1", ActiveSince: demoTime, Epoch: 1, Start: "normal", Phase: "running"},
		{Name: "stock", Active: "c1", ActiveSince: demoTime, Epoch: 2, Start: "takeover(b1)", Standby: []string{"a1"}, Phase: "running"},
	},
	Alarms: []string{"billing/3: redundancy-lost: no standby for a1"},
}
