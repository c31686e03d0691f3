// Command rates compares stored calls of entities with those of a former commit, and with UPDATE statements that are written by hand.
//
//	go run -C bench/entities ./rates
//
// It starts a PostgreSQL of its own, with fsync, and three members for each version. It measures in shuffled rounds, and prints the median
// rate of each system, the CPU of an operation in all its processes, and the ratios between them. Then it measures 3 and 12 thin workers.
// At last eight members use a PostgreSQL with its default limit of connections. It needs Linux, git and Debian's PostgreSQL.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"
)

var (
	former   = flag.String("former", "57a5b9ba", "the commit to compare with; empty: none")
	built    = flag.String("built", "", "this program as built with that commit; default: it is built now")
	rounds   = flag.Int("rounds", 5, "rounds of each measure; bursts have fewer")
	lasts    = flag.Duration("for", 700*time.Millisecond, "length of a round")
	only     = flag.String("only", "", "regular expression for the cells to measure, as in '64 callers/pgstore$'")
	oldIDs   = flag.Int("ids", 0, "request ids that PostgreSQL has beforehand, for the present version only")
	profile  = flag.String("profile", "", "directory for a CPU profile of each member in each round")
	asMember = flag.String("member", "", "internal: the member's settings")
)

func main() {
	flag.Parse()
	run := compare
	if *asMember != "" {
		run = serve
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

// A version is this program, built with one commit of gendac.
type version struct {
	suffix  string // of the names of its systems
	program string
}

func compare() (err error) {
	wanted, err := regexp.Compile(*only)
	if err != nil || *rounds < 1 || *lasts <= 0 {
		return errors.Join(fmt.Errorf("-only %q -rounds %d -for %v: give a regular expression, and positive numbers", *only, *rounds, *lasts), err)
	}
	versions, err := buildVersions()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rates")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	all, err := measureCells(dir, versions, wanted)
	if err != nil {
		return err
	}
	all.print()
	for _, v := range versions {
		if wanted.MatchString("eight workers/pgstore" + v.suffix) {
			err = errors.Join(err, eightWorkers(dir, v))
		}
	}
	return err
}

func buildVersions() ([]version, error) {
	own, err := os.Executable()
	if err != nil || *former == "" {
		return []version{{"", own}}, err
	}
	if *built != "" {
		return []version{{"", own}, {" " + *former, *built}}, nil
	}
	dir, err := filepath.Abs(filepath.Join("..", "..", ".tools", "rates-"+*former))
	if err != nil {
		return nil, err
	}
	const script = `set -e
		[ -d "$1" ] || { mkdir -p "$1.part" && git -C ../.. archive -o "$1.tar" "$2" && tar -xf "$1.tar" -C "$1.part" && rm "$1.tar" && mv "$1.part" "$1"; }
		rm -rf "$1/bench/entities/rates" && cp -r rates "$1/bench/entities"
		[ -e "$1/actors/entity/handlers.go" ] || rm "$1/bench/entities/rates/typed.go"
		mkdir -p "$1/bench/internal" && cp -r ../internal/piped "$1/bench/internal"
		go build -C "$1/bench/entities" -buildvcs=false -o "$1/rates" ./rates`
	build := exec.Command("sh", "-c", script, "sh", dir, *former)
	build.Stderr = os.Stderr
	if err := build.Run(); err != nil {
		return nil, fmt.Errorf("-former %q: it needs the repository, and bench/entities as the working directory: %w", *former, err)
	}
	return []version{{"", own}, {" " + *former, filepath.Join(dir, "rates")}}, nil
}

func measureCells(dir string, versions []version, wanted *regexp.Regexp) (all table, err error) {
	pg, err := startPostgres("max_connections=300") // for all systems at once
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, pg.stop()) }()
	if all, err = measureReplicas(dir, versions, pg, wanted); err != nil {
		return nil, err
	}
	for _, workers := range []int{3, 12} {
		for _, v := range versions {
			cells, err := measureWorkers(dir, v, pg, workers, wanted)
			if err != nil {
				return nil, err
			}
			all = append(all, cells...)
		}
	}
	return all, nil
}

// measureReplicas has three members with replicas for each version.
func measureReplicas(dir string, versions []version, pg *postgres, wanted *regexp.Regexp) (all table, err error) {
	for _, v := range versions {
		if len((&cluster{version: v}).cells().matching(wanted)) == 0 {
			continue
		}
		c, err := launch(dir, v, pg, 3, 0, []string{onDictionary, onPostgres, onBarePool, withHandlers})
		defer c.stop()
		if err != nil {
			return nil, err
		}
		all = append(all, c.cells()...)
	}
	byHand, err := updateCells(pg)
	if err != nil {
		return nil, err
	}
	all = append(all, byHand...).matching(wanted)
	for round := range *rounds {
		log.Printf("round %d of %d", round+1, *rounds)
		for _, i := range rand.Perm(len(all)) {
			if err := all[i].play(); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

// eightWorkers gives each member the pool that the example of release 0.4 has.
func eightWorkers(dir string, v version) (err error) {
	pg, err := startPostgres()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, pg.stop()) }()
	c, err := launch(dir, v, pg, 8, 0, []string{onPostgres})
	defer c.stop()
	if err != nil {
		return err
	}
	r, err := c.all(order{Group: onPostgres, Callers: 512, For: 3 * time.Second, Keys: keys, Request: request{Add: 1}})
	if err != nil {
		return err
	}
	fmt.Printf("eight workers on a default PostgreSQL, pgstore%s: %d of %d calls have failed %.200s\n", v.suffix, r.Failed, r.Failed+r.Done, r.Err)
	return nil
}
