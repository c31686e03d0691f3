package shop

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// Apps returns the applications of Program, for a test or a member of your own. An order expires if it is not paid in time. They have
// the names of their groups, and also "order" and "wallet", as specifications of release 0.4 call them.
func Apps(store entity.Store, expire time.Duration) app.Registry {
	apps := newProgram(store, &expire).Registry()
	apps["order"], apps["wallet"] = apps[Orders], apps[Wallets]
	return apps
}

// Run is the shop's main function. It runs Program, unless the command line ends with a specification and a member, as in release 0.4.
func Run(store entity.Store) {
	isFlag := func(arg string) bool { return strings.HasPrefix(arg, "-") }
	if len(os.Args) < 3 || slices.ContainsFunc(os.Args[len(os.Args)-2:], isFlag) {
		Program(store).Main()
	} else if err := Main(store); err != nil {
		log.Fatal(err)
	}
}

// Main runs a member with the command line of release 0.4, and carries out the lines of the standard input until that ends.
//
// Deprecated: use Program.
func Main(store entity.Store) error {
	data := flag.String("data", "", "the `directory` below which each member has its own")
	expire := expireFlag()
	admin := flag.String("admin", "", "the `address` of the admin API, for gendac and for calls over HTTP")
	flag.Parse()
	if flag.NArg() != 2 || *data == "" {
		return errors.New("usage: shop -data DIRECTORY [-admin ADDRESS] [-expire DURATION] SPECIFICATION MEMBER")
	}
	what, err := spec.Load(flag.Arg(0))
	if err != nil {
		return err
	}
	name := flag.Arg(1)
	n, err := node.Start(node.Config{Name: name, Spec: what, Admin: *admin, DataDir: filepath.Join(*data, name), Apps: Apps(store, *expire)})
	if err != nil {
		return err
	}
	consoleOf(n).read(context.Background())
	return n.Stop(context.Background(), node.Force())
}
