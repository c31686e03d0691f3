package ocf

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

const (
	parameter = "OCF_RESKEY_"
	meta      = parameter + "CRM_meta_"
	reasonIs  = "ocf-exit-reason:"

	maxOutput = 1 << 20 // of meta-data
	maxReason = 160     // the member keeps only the end of an error
)

var errNotInstalled = errors.New("the agent is not installed")

// A resource is one instance of an agent on this machine.
type resource struct {
	name       string // provider:agent
	path       string
	sbin       string   // the real HA_SBIN_DIR
	parameters []string // their names
	env        []string
	promotable bool
	epoch      string
	interval   time.Duration
	state      state
}

// newResource takes the parameters from the configuration. Variables that the user has set win over the defaults.
func newResource(a spec.Application, environ []string) (*resource, error) {
	provider, agent, _ := strings.Cut(a.OCF, ":")
	node, err := os.Hostname()
	if err != nil {
		return nil, err
	}
	env := map[string]string{
		"OCF_ROOT": "/usr/lib/ocf", "OCF_RA_VERSION_MAJOR": "1", "OCF_RA_VERSION_MINOR": "1", "OCF_EXIT_REASON_PREFIX": reasonIs,
		"OCF_RESOURCE_PROVIDER": provider, "OCF_RESOURCE_TYPE": agent, meta + "on_node": node,
		"HA_RSCTMP": "/run/resource-agents", "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "SHELL": "/bin/bash",
	}
	if a.Promotable {
		for _, name := range []string{"promoted_max", "promoted_node_max", "master_max", "master_node_max", "clone_node_max"} {
			env[meta+name] = "1"
		}
		env[meta+"promotable"], env[meta+"clone_max"], env[meta+"notify"], env[meta+"globally_unique"] = "true", "2", "false", "false"
	}
	for _, variable := range environ {
		name, value, _ := strings.Cut(variable, "=")
		env[name] = value
	}
	instance := strings.ReplaceAll(env["GENDAC_INSTANCE"], "/", "_") // agents name files after it
	env["OCF_RESOURCE_INSTANCE"] = cmp.Or(env["OCF_RESOURCE_INSTANCE"], instance)

	var config map[string]json.RawMessage
	if err := json.Unmarshal([]byte(cmp.Or(env["GENDAC_CONFIG"], "{}")), &config); err != nil {
		return nil, fmt.Errorf("GENDAC_CONFIG: %w", err)
	}
	for name, value := range config {
		var text string
		if json.Unmarshal(value, &text) != nil {
			text = string(value) // a number or a boolean
		}
		env[parameter+name] = text
	}
	r := &resource{
		name: a.OCF, path: filepath.Join(env["OCF_ROOT"], "resource.d", provider, agent), parameters: slices.Sorted(maps.Keys(config)),
		sbin:       cmp.Or(env["HA_SBIN_DIR"], "/usr/sbin"),
		promotable: a.Promotable, epoch: env["GENDAC_EPOCH"], interval: a.Check.Interval.Std(), state: state(filepath.Join(env["HA_RSCTMP"], "gendac", instance)),
	}
	for name, value := range env {
		r.env = append(r.env, name+"="+value)
	}
	// Daemons of other users keep files below HA_RSCTMP.
	if err := cmp.Or(os.MkdirAll(env["HA_RSCTMP"], 0o755), os.MkdirAll(string(r.state), 0o700)); err != nil {
		return nil, fmt.Errorf("%w: run the member as root, or set HA_RSCTMP under env", err)
	}
	return r, nil
}

// call runs an action, for the holder of a lock. What the agent writes goes to the log if the action changes the resource.
func (r *resource) call(ctx context.Context, by lock, action string, env ...string) (result, error) {
	log := io.Discard
	if action != "monitor" {
		log = lenient{os.Stderr}
	}
	return r.exec(ctx, by, action, log, log, env)
}

func (r *resource) exec(ctx context.Context, by lock, action string, stdout, stderr io.Writer, env []string) (result, error) {
	did := result{Action: r.name + " " + action}
	if _, err := os.Stat(r.path); errors.Is(err, fs.ErrNotExist) {
		return did, fmt.Errorf("%w: there is no %s", errNotInstalled, r.path)
	}
	tools, err := r.state.tools(by)
	if err != nil {
		return did, err
	}
	sbin, err := tools.sbin(r.path, r.sbin)
	if err != nil {
		return did, err
	}
	end, _ := ctx.Deadline()
	left := time.Until(end)
	var said output
	cmd := exec.CommandContext(ctx, r.path, action)
	cmd.Env = slices.Concat(r.env, tools.env(r.env, sbin), []string{
		fmt.Sprintf("%stimeout=%d", meta, left.Milliseconds()), meta + "name=" + action, meta + "interval=0",
	}, env)
	cmd.Stdout, cmd.Stderr = stdout, io.MultiWriter(&said, stderr)
	cmd.WaitDelay = 50 * time.Millisecond // a daemon may keep the pipes open
	if action == "meta-data" || action == "validate-all" {
		cmd.WaitDelay = 2 * time.Second // these start none, and their output must be read whole on a busy machine too
	}
	inGroup(cmd)
	err = cmd.Run()
	switch state := cmd.ProcessState; {
	case ctx.Err() != nil && (state == nil || !state.Exited()):
		return did, fmt.Errorf("%s has not ended within %v", did.Action, max(left, 0).Round(100*time.Millisecond))
	case state == nil || !state.Exited():
		return did, fmt.Errorf("%s: %w", did.Action, err)
	}
	did.Code, did.Reason, did.Lacks = code(cmd.ProcessState.ExitCode()), said.reason(), tools.refused()
	return did, nil
}

// output keeps the latest of what an agent writes.
type output struct{ text []byte }

func (o *output) Write(text []byte) (int, error) {
	if o.text = append(o.text, text...); len(o.text) > 2*maxOutput {
		o.text = slices.Delete(o.text, 0, len(o.text)-maxOutput)
	}
	return len(text), nil
}

func (o *output) reason() string {
	text := strings.TrimSpace(string(o.text))
	if at := strings.LastIndex(text, reasonIs); at >= 0 {
		text, _, _ = strings.Cut(text[at+len(reasonIs):], "\n")
	}
	text = text[strings.LastIndex(text, "\n")+1:]
	return strings.ToValidUTF8(text[:min(len(text), maxReason)], "")
}

// lenient ignores a failed write, which would otherwise break the agent's pipe in the middle of a stop.
type lenient struct{ io.Writer }

func (l lenient) Write(text []byte) (int, error) {
	_, _ = l.Writer.Write(text)
	return len(text), nil
}
