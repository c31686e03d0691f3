package busy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
)

var (
	servers = []string{"server1", "server2", "server3"}
	workers = []string{"worker1", "worker2"}
)

// A child is a process with one processor.
type child struct {
	settings
	cmd *exec.Cmd
	// output is the file with what the process prints. Its log has the same name with ".log".
	output string
	cgroup string
}

func startChild(s settings, quota float64, output string, args ...string) (*child, error) {
	var errMemory error
	s.MemoryCgroup, errMemory = limitMemory(s.Memory)
	self, errSelf := os.Executable()
	text, errText := json.Marshal(s)
	out, errOut := os.Create(output)
	log, errLog := os.Create(output + ".log")
	if err := errors.Join(errMemory, errSelf, errText, errOut, errLog); err != nil {
		return nil, err
	}
	defer out.Close()
	defer log.Close()
	c := &child{settings: s, cmd: exec.Command(self, append([]string{"busy"}, args...)...), output: output}
	c.cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOMEMLIMIT=", settingsVariable+"="+string(text))
	c.cmd.Stdout, c.cmd.Stderr = out, log
	_, err := c.cmd.StdinPipe()
	if err = errors.Join(err, c.cmd.Start()); err != nil {
		return nil, err
	}
	if c.cgroup, err = limitCPU(c.cmd.Process.Pid, quota); err != nil {
		c.end()
		return nil, err
	}
	return c, nil
}

func (c *child) end() {
	_ = c.cmd.Process.Kill() // it may have ended
	_ = c.cmd.Wait()
	for _, dir := range []string{c.cgroup, c.MemoryCgroup} {
		if dir != "" {
			_ = await(context.Background(), func() error { return os.Remove(dir) }) // the member's guard stays for a moment
		}
	}
	c.cgroup, c.MemoryCgroup = "", ""
}

// textOf returns what a child has written to a file so far.
func textOf(file string) string {
	text, _ := os.ReadFile(file) // startChild has made it
	return string(text)
}

// A cluster has its members by name.
type cluster map[string]*child

func (c cluster) start(ctx context.Context, s settings, quota float64, dir, consul string) error {
	for _, name := range slices.Concat(servers, workers) {
		var bind, admin string
		for _, addr := range []*string{&bind, &admin, &s.RunAddr, &s.PairAddr} {
			var err error
			if *addr, err = porttest.Addr(); err != nil {
				return err
			}
		}
		member, err := startChild(s, quota, filepath.Join(dir, name), "--name", name, "--type", name[:len(name)-1], "--bind", bind, "--admin", admin,
			"--data", filepath.Join(dir, name+".data"), "--discovery", "consul", "--consul", consul)
		if err != nil {
			return err
		}
		c[name] = member
	}
	return await(ctx, func() error {
		_, err := get(ctx, c[servers[0]].RunAddr+"/settled")
		return err
	})
}

func (c cluster) end() {
	for _, member := range c {
		_ = member.cmd.Process.Kill() // all at once, so that nothing fails over
	}
	for _, member := range c {
		member.end()
	}
}

func (c cluster) lostLeases() (n int) {
	for _, member := range c {
		n += strings.Count(textOf(member.output+".log"), `msg="lease ended"`)
	}
	return n
}

// An activation is the time in which the pair has found itself active under one epoch.
type activation struct {
	member      *child
	epoch       uint64
	first, last time.Time
}

// activations returns those of the pair, the earliest first.
func (c cluster) activations() (all []activation) {
	for _, name := range workers {
		for line := range strings.Lines(textOf(c[name].output)) {
			var epoch uint64
			var nanos int64
			if _, err := fmt.Sscanf(line, "active %d %d", &epoch, &nanos); err != nil || !strings.HasSuffix(line, "\n") {
				continue
			}
			if len(all) == 0 || all[len(all)-1].epoch != epoch || all[len(all)-1].member != c[name] {
				all = append(all, activation{member: c[name], epoch: epoch, first: time.Unix(0, nanos)})
			}
			all[len(all)-1].last = time.Unix(0, nanos)
		}
	}
	slices.SortFunc(all, func(a, b activation) int { return a.first.Compare(b.first) })
	return all
}

// latest returns the pair's latest activation, or the zero value.
func (c cluster) latest() (a activation) {
	if all := c.activations(); len(all) > 0 {
		a = all[len(all)-1]
	}
	return a
}

var client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4096}, Timeout: patience}

// get asks a route of a member for its number.
func get(ctx context.Context, url string) (int64, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+url, nil)
	if err != nil {
		return 0, err
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return 0, errors.Join(err, errors.New(strings.TrimSpace(string(body))))
	}
	return strconv.ParseInt(string(body), 10, 64)
}

// await repeats a try for up to two minutes, and returns its last error.
func await(ctx context.Context, try func() error) error {
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if err := try(); err == nil || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}
