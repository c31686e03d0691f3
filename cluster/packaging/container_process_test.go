//go:build process && linux

package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gendac/gendac/bench/rig"
)

// longLease outlasts the patience of the tests, so only a proven death lets a safe group fail over in time.
const longLease = "timing: {lease: 60s, start_after: 75s}\n"

// secretOf returns the environment that a manifest gives a container once its user has made a secret.
func secretOf(t *testing.T, manifest, passes string) []string {
	t.Helper()
	if !regexp.MustCompile(passes).Match(built(t)[manifest]) {
		t.Fatalf("%s has no %s", manifest, passes)
	}
	return []string{rig.SecretVariable}
}

const (
	inKubernetes = `name: GENDAC_SECRET, valueFrom: {secretKeyRef`
	inNomad      = `(?s)GENDAC_SECRET={{.*data += local.secret\s+destination = "secrets/.*"\s+env += true`
)

// A space is a set of namespaces with its own process 1.
type space struct {
	t     *testing.T
	first *rig.Process
	as    []string // flags of nsenter and unshare that choose the user
}

// newSpace starts cmd as process 1. The kernel ends everything in the space when the test kills that one.
func newSpace(t *testing.T, cmd *exec.Cmd, attr syscall.SysProcAttr, as ...string) *space {
	t.Helper()
	attr.Cloneflags |= syscall.CLONE_NEWPID
	attr.Unshareflags |= syscall.CLONE_NEWNS // this also makes all mounts private
	cmd.SysProcAttr = &attr
	return &space{t: t, first: rig.Start(t, cmd), as: as}
}

// exec runs a command inside. It refuses until process 1 has its own root: the command would otherwise act on this machine.
func (s *space) exec(argv ...string) (string, error) {
	pid := fmt.Sprint(s.first.Process.Pid)
	if root, err := os.Readlink("/proc/" + pid + "/root"); err != nil || root == "/" {
		return "", fmt.Errorf("process 1 has no root of its own: %v", err)
	}
	enter := []string{"timeout", "60", "nsenter", "--target", pid, "--all", "--root", "--wd"}
	return output("", s.first.Env, slices.Concat(enter, s.as, argv)...)
}

func (s *space) run(argv ...string) string {
	s.t.Helper()
	out, err := s.exec(argv...)
	rig.Check(s.t, err)
	return out
}

func (s *space) await(want string, argv ...string) string {
	s.t.Helper()
	return patience.Matches(s.t, want, func() (string, error) { return s.exec(argv...) })
}

// A container is what a manifest says about one. The tests run it without an engine: in the files of its image, as the image's user,
// and as process 1. All containers share this machine's loopback, where each has an address of its own.
type container struct {
	image     string
	args, env []string
	files     artifacts
}

// unpack returns a function that starts the container. Its files stay from one start to the next.
func (c container) unpack(t *testing.T, hosts string) (start func() *space) {
	t.Helper()
	needNamespaces(t)
	tag, err := name.NewTag(c.image)
	rig.Check(t, err)
	repository, _, _ := strings.Cut(c.image, ":")
	image, err := tarball.Image(opener(built(t)[repository+suffix+".image.tar"]), &tag)
	rig.Check(t, err)
	file, err := image.ConfigFile()
	rig.Check(t, err)
	root := t.TempDir()
	untar := exec.Command("sh", "-c", "tar x --numeric-owner && mkdir proc dev && touch dev/null")
	untar.Dir, untar.Stdin = root, mutate.Extract(image)
	rig.Check(t, untar.Run())
	files := artifacts{"etc/hosts": []byte(hosts)}
	maps.Copy(files, c.files)
	rig.Check(t, files.write(root))
	user, group, _ := strings.Cut(file.Config.User, ":")
	as := []string{"--setuid", user, "--setgid", group}
	const enter = `mount -t proc proc proc && mount --bind /dev/null dev/null && exec unshare --root . "$@"`
	return func() *space {
		cmd := exec.Command("sh", slices.Concat([]string{"-c", enter, "sh"}, as, file.Config.Entrypoint, c.args)...)
		cmd.Dir, cmd.Env = root, slices.Concat(file.Config.Env, c.env)
		return newSpace(t, cmd, syscall.SysProcAttr{}, as...)
	}
}

// address is one on loopback for a host of a test's network. Two runs at once get different ones.
func address(network, host int) string {
	return fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()%250, network, 1+host)
}

func hostsFile(network int, names ...string) (text string) {
	for i, name := range names {
		text += address(network, i) + " " + name + "\n"
	}
	return text
}
