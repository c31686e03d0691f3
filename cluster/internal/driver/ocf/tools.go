package ocf

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// toolNames are Pacemaker's programs that agents call. They are replaced even where Pacemaker is installed, since it knows nothing of
// this cluster.
var toolNames = []string{"crm_master", "crm_attribute", "crm_node", "crm_mon", "crm_resource", "crm_simulate", "cibadmin", "attrd_updater"}

const (
	toolsVariable = "GENDAC_OCF_TOOLS"
	refusedFile   = "refused"
	noSuchObject  = 105 // Pacemaker's exit status for an attribute that is not set
)

// tools is a directory with a link to this program for each of the names.
type tools string

// tools makes the directory anew, for one action. Links work on a file system that is mounted noexec.
func (s state) tools(by lock) (tools, error) {
	dir := s.path(string(by) + ".tools")
	err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700))
	for _, name := range toolNames {
		if err == nil {
			err = os.Symlink(fmt.Sprintf("/proc/%d/exe", os.Getpid()), filepath.Join(dir, name))
		}
	}
	return tools(dir), err
}

func (t tools) env(others []string, sbin string) []string {
	path := others[slices.IndexFunc(others, func(v string) bool { return strings.HasPrefix(v, "PATH=") })]
	return []string{toolsVariable + "=" + string(t), "HA_SBIN_DIR=" + sbin, "PATH=" + string(t) + ":" + strings.TrimPrefix(path, "PATH=")}
}

// sbin returns the agent's HA_SBIN_DIR. Agents look there for Pacemaker's tools, and some for other programs of the real directory too.
func (t tools) sbin(agent, system string) (string, error) {
	script, _ := os.ReadFile(agent) // an agent that cannot be read gets the tools alone
	if !bytes.Contains(script, []byte("HA_SBIN_DIR")) {
		return string(t), nil
	}
	targets := map[string]string{}
	programs, _ := os.ReadDir(system) // the agent tells what it misses
	for _, program := range programs {
		if name := program.Name(); bytes.Contains(script, []byte(name)) {
			targets[name] = filepath.Join(system, name)
		}
	}
	for _, name := range toolNames {
		targets[name] = filepath.Join(string(t), name)
	}
	dir := filepath.Join(string(t), "sbin")
	err := os.Mkdir(dir, 0o700)
	for name, target := range targets {
		err = errors.Join(err, os.Symlink(target, filepath.Join(dir, name)))
	}
	return dir, err
}

// refused names the tools that the action has called in vain.
func (t tools) refused() string {
	names := strings.Fields(state(t).read(refusedFile))
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " and ")
}

// serveTool returns unless an agent has started this process as one of the tools.
func serveTool() {
	dir, name := os.Getenv(toolsVariable), filepath.Base(os.Args[0])
	if dir == "" || !slices.Contains(toolNames, name) {
		return
	}
	node, _ := os.Hostname() // without it, only calls that name no node are served
	out, status, served := tool(state(filepath.Dir(dir)), node, name, os.Args[1:])
	if !served {
		if file, err := os.OpenFile(filepath.Join(dir, refusedFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err == nil {
			fmt.Fprintln(file, name)
		}
		fmt.Fprintf(os.Stderr, "%s: gendac provides only this machine's promotion score\n", name)
		os.Exit(1)
	}
	fmt.Print(out)
	os.Exit(status)
}

var scoreText = regexp.MustCompile(`^[+-]?(\d{1,19}|INFINITY)$`)

// tool serves the name of this node, and setting, reading and deleting its promotion score.
func tool(s state, node, name string, args []string) (out string, status int, served bool) {
	if name == "crm_node" && len(args) == 1 && (args[0] == "-n" || args[0] == "--name") {
		return node + "\n", 0, true
	}
	o, known := options(args)
	_, promotion := o["p"]
	if other, named := o["N"]; !known || named && other != node || name != "crm_master" && (name != "crm_attribute" || !promotion) {
		return "", 0, false
	}
	_, quiet := o["q"]
	_, remove := o["D"]
	score, update := o["v"]
	switch {
	case update && !scoreText.MatchString(score):
		return "", 1, true
	case update || remove:
		if s.setScore(score) != nil {
			return "", 1, true
		}
		return "", 0, true
	}
	if score = s.score(); score == "" {
		if score = o["d"]; score == "" {
			return "", noSuchObject, true
		}
	}
	if !quiet {
		score = "scope=status name=promotion-score value=" + score
	}
	return score + "\n", 0, true
}

// options reads a command line into the values of its options, by their short names. It fails for an option that is not about a score.
func options(args []string) (map[string]string, bool) {
	short := map[string]string{
		"--promotion": "p", "--quiet": "q", "-Q": "q", "--delete": "D", "--delete-attr": "D", "--query": "G", "--get-value": "G",
		"--update": "v", "--attr-value": "v", "--node": "N", "--uname": "N", "-U": "N", "--lifetime": "l", "--default": "d",
	}
	o := map[string]string{}
	for len(args) > 0 {
		flag, value, has := strings.Cut(args[0], "=")
		if !strings.HasPrefix(args[0], "--") && len(args[0]) > 2 {
			flag, value, has = args[0][:2], args[0][2:], true
		}
		args = args[1:]
		name, known := short[flag]
		if !known {
			name = strings.TrimPrefix(flag, "-")
		}
		switch {
		case name == flag || len(name) != 1:
			return nil, false
		case strings.Contains("pqDG", name) && !has:
		case !strings.Contains("vNld", name) || !has && len(args) == 0:
			return nil, false
		case !has:
			value, args = args[0], args[1:]
		}
		o[name] = value
	}
	return o, true
}
