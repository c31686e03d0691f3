package nodecmd

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/nodecmd/local"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/node"
)

const (
	localDiscovery = "local"
	loopback       = "127.0.0.1"

	localAdminPorts = 7400 // a process has the port that is its number above this
	portsOfAType    = 20
	nextPorts       = 100 // where it looks next if that port is in use
	addressTries    = 5
)

// runLocally runs a member of a cluster on this machine, with a name, a directory and addresses of its own.
func (f nodeFlags) runLocally(ctx context.Context, isGiven func(flag string) bool, stderr io.Writer) (err error) {
	if f.open.openType == "" {
		return usage("node: give --type, one of %s", strings.Join(f.loaded.OpenTypes(), ", "))
	}
	if err := f.checkMemberAs(local.Prefix+"1", f.loaded); err != nil {
		return err
	}
	if f.shared, err = f.sharedDir(); err != nil {
		return err
	}
	infix, port := "", localAdminPorts
	if usual := usualType(f.loaded); f.open.openType != usual {
		others := slices.DeleteFunc(f.loaded.OpenTypes(), func(name string) bool { return name == usual })
		infix, port = f.open.openType+"-", port+portsOfAType*(1+slices.Index(others, f.open.openType))
	}
	seat, err := f.shared.Take(infix)
	if err != nil {
		return fmt.Errorf("node: %w", err)
	}
	defer seat.Leave()
	f.name, f.bind, f.open.found = seat.Name, net.JoinHostPort(loopback, "0"), true
	if f.data = seat.DataDir; f.memory {
		f.data = ""
	}
	if !isGiven("log-level") {
		f.logLevel = "warn"
	}
	if isGiven("admin") {
		return runNode(ctx, f, stderr)
	}
	f.freeAdmin = func() ([]string, error) {
		socket, err := localSocket(f.loaded.Cluster, seat.Name)
		return []string{freeAddress(port + seat.Number), socket}, err
	}
	if f.admin, err = f.freeAdmin(); err != nil {
		return err
	}
	return runNode(ctx, f, stderr)
}

// start starts the member. A member that chooses its admin addresses chooses again if another program has taken one since it looked.
func (f nodeFlags) start(cfg node.Config) (*node.Node, error) {
	for try := 1; ; try++ {
		n, err := node.Start(cfg)
		if f.freeAdmin == nil || try == addressTries || !isAdminTaken(err) {
			return n, err
		}
		free, err := f.freeAdmin()
		if err != nil {
			return nil, err
		}
		addrs := adminserver.WithAddrsOf(slices.Concat(free, f.adminAlso), cfg.AdminListeners)
		cfg.Admin, cfg.AdminAlso = addrs[0], addrs[1:]
	}
}

// sharedDir is --data, or else the directory above the members' usual ones.
func (f nodeFlags) sharedDir() (local.Dir, error) {
	if f.data != "" {
		dir, err := filepath.Abs(f.data)
		return local.Dir(dir), err
	}
	dir, err := node.StateDir(f.loaded.Cluster, local.Prefix)
	if err != nil {
		return "", usage("%w; give --data DIR", err)
	}
	return local.Dir(filepath.Dir(dir)), nil
}

// localSocket gives the first process the socket at which the command line asks by default, unless somebody listens there.
func localSocket(cluster, name string) (string, error) {
	usual := strings.TrimPrefix(ownSocket(), admin.UnixPrefix)
	if err := os.MkdirAll(filepath.Dir(usual), 0o755); err != nil {
		return "", fmt.Errorf("node: no place for the socket of the admin API; give --admin another address: %w", err)
	}
	if name == local.Prefix+"1" && !answers(usual) {
		return admin.UnixPrefix + usual, nil
	}
	return admin.UnixPrefix + filepath.Join(filepath.Dir(usual), cluster+"."+name+".sock"), nil
}

func answers(socket string) bool {
	conn, err := net.DialTimeout("unix", socket, time.Second)
	if err == nil {
		_ = conn.Close()
	}
	return err == nil
}

// freeAddress returns a loopback address that nobody has now: with the given port if it can.
func freeAddress(port int) string {
	for try := range addressTries {
		addr := net.JoinHostPort(loopback, strconv.Itoa(port+try*nextPorts))
		if l, err := net.Listen("tcp", addr); err == nil {
			_ = l.Close()
			return addr
		}
	}
	return net.JoinHostPort(loopback, "0")
}
