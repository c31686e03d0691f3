package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func commandsBelow(cmd *cobra.Command) (all []*cobra.Command) {
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			all = append(append(all, sub), commandsBelow(sub)...)
		}
	}
	return all
}

func TestEveryUnknownSubcommandExitsWith2(t *testing.T) {
	parents := []string{"", "help", "help spec", "completion"}
	for _, cmd := range commandsBelow(rootCommand()) {
		if cmd.HasSubCommands() && cmd.Use == cmd.Name() {
			parents = append(parents, words(cmd))
		}
	}
	for _, parent := range parents {
		status, out, stderr := gendac(t, strings.Fields(parent+" fly 1")...)
		if status != exitUsage || out != "" || !strings.Contains(stderr, `unknown command "fly"`) {
			t.Errorf("%s fly 1: status %d, %q, %q", parent, status, out, stderr)
		}
	}
}

func TestAMistakeGetsAHint(t *testing.T) {
	for typed, want := range map[string]string{
		"stauts":                    "did you mean status?",
		"STATUS":                    "did you mean status?",
		"failover":                  "did you mean switchover or move?",
		"takeover":                  "did you mean switchover or move?",
		"list":                      "did you mean status or units or members?",
		"rollback 1":                "did you mean spec rollback?",
		"spec rollbak 1":            "did you mean rollback?",
		"spec rollbak 1 --reason x": "did you mean rollback?",
		"member rm d1":              "did you mean remove?",
		"dict rm k":                 "did you mean del?",
		"move x":                    "move: missing MEMBER;",
		"move":                      "move: missing UNIT and MEMBER;",
		"dict cas":                  "dict cas: missing KEY;",
		"restore":                   "restore: missing FILE or DIR;",
		"move x y z":                `move: unexpected argument "z";`,
	} {
		if status, _, stderr := gendac(t, strings.Fields(typed)...); status != exitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: status %d, %q; want %q", typed, status, stderr, want)
		}
	}
}

func TestACallThatAMemberLacksSuggestsAnOlderRelease(t *testing.T) {
	old := httptest.NewServer(http.NotFoundHandler())
	defer old.Close()
	for _, args := range [][]string{{"backup", filepath.Join(t.TempDir(), "file")}, {"token", "list"}} { // a stream, and a plain call
		status, _, stderr := gendac(t, append(args, "--admin", old.Listener.Addr().String())...)
		if status != exitRun || !strings.Contains(stderr, "the member may run an older release") {
			t.Errorf("%s: status %d, %q", args[0], status, stderr)
		}
	}
}

func TestControlCharactersStayText(t *testing.T) {
	const text = "a\x1b[2J\r\u009b\u202eé"
	s := demo
	s.Discovery.Err = text
	addr := serve(t, &window{status: s})
	if _, out, _ := gendac(t, "status", "--admin", addr); !strings.Contains(out, `a\u001b[2J\u000d\u009b\u202eé`) {
		t.Errorf("status: %q", out)
	}
	_, out, _ := gendac(t, "status", "--json", "--admin", addr)
	s.Discovery.Err = ""
	if err := json.Unmarshal([]byte(out), &struct{ Discovery any }{&s.Discovery}); err != nil || s.Discovery.Err != text {
		t.Errorf("JSON has %q, %v", s.Discovery.Err, err)
	}
	if _, _, stderr := gendac(t, "check", "-f", text); !strings.Contains(stderr, `a\u001b[2J`) {
		t.Errorf("an error: %q", stderr)
	}
	var piped strings.Builder
	if err := printValue(escaper{&piped}, []byte(text)); err != nil || piped.String() != text {
		t.Errorf("a value in a pipe: %q, %v", &piped, err)
	}
}

func TestCheckWarnsOfANumberThatLosesDigits(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cluster.yaml")
	if err := os.WriteFile(file, []byte("cluster: c\nmembers: {a: {}}\napplications: {x: {config: {zip: 01234}}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if status, out, _ := gendac(t, "check", "-f", file); status != exitOK || !strings.Contains(out, "668: quote it to keep it as text (line 3)") {
		t.Errorf("status %d: %s", status, out)
	}
}

// commonFlag matches the line of a flag that most commands have.
var commonFlag = regexp.MustCompile(`(?m)^ +(?:-\w, )?(--(?:admin|help|json|output|timeout)) .*\n`)

// withFlagsNamed replaces the lines of a command's help that are among the common ones with a list of their names.
func withFlagsNamed(help string, common []string) string {
	var names []string
	help = commonFlag.ReplaceAllStringFunc(help, func(line string) string {
		name := commonFlag.FindStringSubmatch(line)[1]
		isSame := func(other string) bool { return slices.Equal(strings.Fields(line), strings.Fields(other)) }
		if name != "--help" && !slices.ContainsFunc(common, isSame) {
			return line
		}
		names = append(names, name)
		return ""
	})
	help = strings.Replace(help+"\n", "\nFlags:\n\n", "\n", 1) // if none is left
	return help + "Common flags: " + strings.Join(names, ", ") + "\n"
}

func TestTheCommandReferenceIsCurrent(t *testing.T) {
	t.Setenv("GENDAC_ADMIN", "")
	const page, rewrite = "../../../docs/reference/cli.md", "go test ./cluster/cmd/gendac -run 'Help|CommandReference' -rewrite"
	_, help, _ := gendac(t, "--help")
	want := fmt.Sprintf("<!-- Code generated by %s. DO NOT EDIT. -->\n\n# Command reference\n\n```text\n%s```\n", rewrite, help)
	_, help, _ = gendac(t, "wishes", "--help")
	common := commonFlag.FindAllString(help, -1)
	want += fmt.Sprintf("\n## Common flags\n\nEach command below names those of these flags that it takes.\n\n```text\n%s```\n", strings.Join(common, ""))
	for _, cmd := range commandsBelow(rootCommand()) {
		_, help, _ = gendac(t, strings.Fields(words(cmd)+" --help")...)
		if _, examples, _ := strings.Cut(help, "\nExamples:\n"); !strings.Contains(examples, cmd.CommandPath()) {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		want += fmt.Sprintf("\n## %s\n\n```text\n%s```\n", cmd.CommandPath(), withFlagsNamed(help, common))
	}
	if flag.Lookup("rewrite").Value.String() == "true" {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if readPage(t, page) != want {
		t.Errorf("docs/reference/cli.md is out of date: %s", rewrite)
	}
}
