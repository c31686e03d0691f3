package main

import (
	"context"
	_ "embed" // the member is an Erlang module
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gendac/gendac/bench/rig/porttest"
)

//go:embed otp_units.erl
var otpUnits []byte

// otp runs each unit as a distributed application of Erlang/OTP. Each member has its share, and gets it back when it returns. All units of a lost member go to the same other one. If they spread over two, dist_ac hangs:
// each of the two waits for the other one's start of one unit before it starts another unit itself.
type otp struct {
	tuning  tuning
	release string
	dir     string
	nodes   []string
	epmd    *exec.Cmd // of its own, so that it ends with the run
	port    string
}

func (o *otp) name() string { return strings.TrimSpace("OTP "+o.release) + string(o.tuning) }

func (o *otp) prepare(ctx context.Context, s size) error {
	for _, tool := range []string{"erl", "erlc", "epmd"} {
		if _, err := exec.LookPath(tool); err != nil {
			return fmt.Errorf("%w; Debian has it: apt-get install -y erlang-base", err)
		}
	}
	release, err := exec.CommandContext(ctx, "erl", "-noshell", "-eval", "io:put_chars(erlang:system_info(otp_release)), halt().").Output()
	if err != nil {
		return fmt.Errorf("erl: %w", err)
	}
	o.release, o.dir = string(release), s.dir
	source := filepath.Join(s.dir, "otp_units.erl")
	if err := errors.Join(os.WriteFile(source, otpUnits, 0o600), os.WriteFile(o.units(), o.terms(s), 0o600)); err != nil {
		return err
	}
	if text, err := exec.CommandContext(ctx, "erlc", "-o", s.dir, source).CombinedOutput(); err != nil {
		return fmt.Errorf("erlc: %w: %s", err, text)
	}
	addr, err := porttest.Addr()
	if err != nil {
		return err
	}
	_, o.port, _ = strings.Cut(addr, ":")
	o.epmd = exec.Command("epmd", "-address", "127.0.0.1", "-port", o.port)
	o.epmd.SysProcAttr = dieWithParent()
	return o.epmd.Start()
}

func (o *otp) units() string { return filepath.Join(o.dir, "units.terms") }

// terms lists each unit with the nodes that may run it, best first.
func (o *otp) terms(s size) []byte {
	o.nodes = nil
	for _, name := range memberNames(s.members) {
		o.nodes = append(o.nodes, "'"+name+"@127.0.0.1'")
	}
	var b strings.Builder
	for unit := range s.units {
		first := unit % len(o.nodes) // so each member is preferred equally often
		fmt.Fprintf(&b, "{u%d, [%s]}.\n", unit+1, strings.Join(slices.Concat(o.nodes[first:], o.nodes[:first]), ", "))
	}
	return []byte(b.String())
}

func (o *otp) command(member int) (*exec.Cmd, error) {
	tickSeconds := "1"
	if o.tuning == untuned {
		tickSeconds = "60"
	}
	cmd := exec.Command("erl", "-noinput", "-pa", o.dir, "-name", strings.Trim(o.nodes[member], "'"), "-setcookie", "bench",
		"-kernel", "start_dist_ac", "true", "-kernel", "logger_level", "none", "-kernel", "net_ticktime", tickSeconds,
		"-kernel", "inet_dist_use_interface", "{127,0,0,1}",
		"-kernel", "sync_nodes_optional", "["+strings.Join(o.nodes, ",")+"]", "-kernel", "sync_nodes_timeout", "5000",
		"-s", "otp_units", "main", "-extra", o.units())
	cmd.Env = append(os.Environ(), "ERL_EPMD_PORT="+o.port, "ERL_CRASH_DUMP=/dev/null")
	return cmd, nil
}

func (o *otp) beside() []*os.Process { return []*os.Process{o.epmd.Process} }

func (o *otp) close() {
	if o.epmd != nil {
		_ = o.epmd.Process.Kill() // fails only when it has ended
		_ = o.epmd.Wait()
		o.epmd = nil
	}
}
