package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// options is what a run measures.
type options struct {
	disk        bool
	discoveries []string
	servers     int
	actors      bool
	secret      bool
	callers     bool
	members     []int
	units       []int
	repeat      int
	virtual     bool
	mix         []string
	failover    string
	faults      schedule
	span        time.Duration
	idle        time.Duration
	patience    time.Duration
	peers       []string
	json        string
	plot        string
	profile     string
	title       string

	rtt       time.Duration
	bandwidth int64 // bits per second; 0: no limit
}

func (o options) shaped() bool { return o.rtt > 0 || o.bandwidth > 0 }

// needsWires says whether the members need a network that can be cut or slowed down.
func (o options) needsWires() bool {
	return o.faults[causeCut] > 0 || o.faults[causeInbound] > 0 || o.shaped()
}

// The values of -discovery.
const staticList, throughConsul = "static", "consul"

func parse(args []string, out io.Writer) (options, error) {
	o := options{faults: schedule{}}
	flags := flag.NewFlagSet("cluster", flag.ContinueOnError)
	flags.SetOutput(out)
	members := flags.String("members", "3", "how many members, from 3 to 31; several numbers with commas between them for a run each")
	units := flags.String("units", "100", "how many units; several numbers as for -members")
	flags.BoolVar(&o.disk, "disk", false, "members keep their state in a temporary directory, as real ones do by default, instead of in memory")
	discoveries := flags.String("discovery", staticList, "static: the members are named; consul: they are of an open type, and find each other through a real agent; static,consul: a run each")
	flags.IntVar(&o.servers, "servers", 0, "3 or 5 further members that vote and run nothing, beside which the -members are thin workers; needs -discovery consul")
	flags.BoolVar(&o.secret, "secret", true, "the members have a secret, and so use TLS; with false they trust the network")
	flags.BoolVar(&o.actors, "actors", false, "each active instance is an actor, by app.Props")
	flags.BoolVar(&o.callers, "callers", false, "during each fault, other members call the units that it hits; needs -actors")
	flags.BoolVar(&o.virtual, "virtual", false, "measure a leader alone, whose members are a table: -members goes up to 10000")
	flags.IntVar(&o.repeat, "repeat", 1, "how often to start the members anew; the outages of all times count, the median first start, and the costs of the last")
	mix := flags.String("mix", "partition", "how units are placed, a group for each way, with commas between them: "+strings.Join(slices.Sorted(maps.Keys(mixes)), ", "))
	flags.StringVar(&o.failover, "failover", "fast", "when a killed member counts as gone: fast (its address refuses connections) or safe (its guard has shown its end, or its lease has run out)")
	for _, cause := range causes {
		flags.Func(cause, usageOf[cause]+", `every=5s`", func(text string) error {
			every, err := time.ParseDuration(strings.TrimPrefix(text, "every="))
			if err != nil || every <= 0 {
				return fmt.Errorf("want every=5s or another duration")
			}
			o.faults[cause] = every
			return nil
		})
	}
	flags.DurationVar(&o.rtt, "rtt", 0, "round-trip time between members; needs root, on Linux")
	flags.Func("bandwidth", "of each member's link, as `100Mbit`; needs root, on Linux", func(text string) error {
		n, err := strconv.ParseInt(strings.TrimSuffix(strings.ToLower(text), "mbit"), 10, 32)
		if err != nil || n < 1 {
			return errors.New("want 100Mbit or another whole number of Mbit per second")
		}
		o.bandwidth = n * 1e6
		return nil
	})
	flags.DurationVar(&o.span, "for", 20*time.Second, "for how long faults begin; each one waits for the recovery from the last")
	flags.DurationVar(&o.idle, "idle", 3*time.Second, "for how long the members' processor time is measured before the first fault")
	flags.DurationVar(&o.patience, "patience", 2*time.Minute, "how long a start or a recovery may take before the run has failed")
	peers := flags.String("peer", "", "systems to measure after gendac in the same run, with commas between them: "+strings.Join(slices.Sorted(maps.Keys(peerSystems)), ", "))
	flags.StringVar(&o.json, "json", "", "write the results to this `file`")
	flags.StringVar(&o.plot, "plot", "", "`directory` for a plot of the outages over several -units or -members")
	flags.StringVar(&o.profile, "profile", "", "`directory` for profiles of each member: of its processor time while nothing happens, and then of its heap")
	flags.StringVar(&o.title, "title", "", "a heading for this run, kept by -json")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if flags.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	var problems [2]error
	most := 31
	if o.virtual {
		most = 10_000
	}
	o.members, problems[0] = numbers("-members", *members, 3, most)
	o.units, problems[1] = numbers("-units", *units, 1, 1_000_000)
	if err := errors.Join(problems[:]...); err != nil {
		return o, err
	}
	o.discoveries = strings.Split(*discoveries, ",")
	o.mix = strings.Split(*mix, ",")
	if *peers != "" {
		o.peers = strings.Split(*peers, ",")
	}
	if len(o.faults) == 0 {
		o.faults[causeKill] = 5 * time.Second
	}
	return o, cmp.Or(o.check(), o.checkMembership(), o.checkNeeds())
}

// numbers reads several, with commas between them.
func numbers(flag, text string, least, most int) (all []int, err error) {
	for _, word := range strings.Split(text, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n < least || n > most {
			return nil, fmt.Errorf("%s %q: want numbers from %d to %d with commas between them", flag, text, least, most)
		}
		all = append(all, n)
	}
	return all, nil
}

var usageOf = map[string]string{
	causeKill:    "kill -9 of one member after the other; if it leads, it counts as leader",
	causeLeader:  "kill -9 of the member that leads",
	causePause:   "SIGSTOP of one member after the other until its units are active elsewhere, then SIGCONT",
	causeCut:     "one member after the other loses its network until its units are active elsewhere; needs root, on Linux",
	causeDrain:   "an orderly stop of one member after the other",
	causeRolling: "an orderly stop and a new start of every member in turn",
	causeChurn:   "every process in turn is replaced by one of a new name, while all write; needs -discovery consul",
	causeFreeze:  "SIGSTOP of the leader for 1.6 s",
	causeInbound: "packets to the leader are dropped for 4 s; needs root, on Linux",
	causeStall:   "the leader's fsync hangs for 8 s; all members then keep their state on disk; needs Linux",
	causeBurst:   "one member after the other writes 20 values of 900 kB at once",

	causeLost:     "one member after the other falls silent for good, as when its machine is lost, and is replaced",
	causeBlackout: "kill -9 of all members, which then start together; needs -disk",
}

func (o options) check() error {
	switch {
	case o.rtt < 0:
		return fmt.Errorf("-rtt %v: want a positive duration", o.rtt)
	case (len(o.peers) > 0 || o.virtual) && (o.shaped() || slices.ContainsFunc(onlyGendac, func(c string) bool { return o.faults[c] > 0 })):
		return fmt.Errorf("-peer and -virtual do not go with -rtt, -bandwidth, -%s", strings.Join(onlyGendac, ", -"))
	case o.repeat < 1:
		return fmt.Errorf("-repeat %d: want at least 1", o.repeat)
	case o.failover != "fast" && o.failover != "safe":
		return fmt.Errorf("-failover %q: want fast or safe", o.failover)
	case o.span < 0 || o.idle <= 0 || o.patience <= 0:
		return fmt.Errorf("-for %v, -idle %v, -patience %v: want positive durations", o.span, o.idle, o.patience)
	}
	for i, m := range o.mix {
		if mixes[m].group == nil || slices.Contains(o.mix[:i], m) {
			return fmt.Errorf("-mix %q: want each at most once of %s", m, strings.Join(slices.Sorted(maps.Keys(mixes)), ", "))
		}
	}
	if _, err := copiesOf(slices.Min(o.units), slices.Max(o.members), o.mix); err != nil {
		return fmt.Errorf("-units %d: %w", slices.Min(o.units), err)
	}
	if len(o.peers) > 0 && slices.Contains(o.mix, mixEach) {
		return fmt.Errorf("-peer does not go with -mix %s: the units of a peer do not wait for their member", mixEach)
	}
	if len(o.peers) > 0 && o.faults[causeCut] > 0 {
		return fmt.Errorf("-peer does not go with -%s: only gendac's members have a network of their own", causeCut)
	}
	for _, p := range o.peers {
		if peerSystems[p] == nil {
			return fmt.Errorf("-peer %q: want %s", p, strings.Join(slices.Sorted(maps.Keys(peerSystems)), ", "))
		}
	}
	return nil
}

// checkMembership checks the flags that say what the members are, and how they find each other.
func (o options) checkMembership() error {
	for _, d := range o.discoveries {
		if d != staticList && d != throughConsul {
			return fmt.Errorf("-discovery %q: want static or consul", d)
		}
	}
	named, open := slices.Contains(o.discoveries, staticList), slices.Contains(o.discoveries, throughConsul)
	churns := o.faults[causeChurn] > 0
	switch {
	case churns && named:
		return fmt.Errorf("-%s needs -discovery consul", causeChurn)
	case churns && (slices.Contains(o.mix, mixPair) || slices.Contains(o.mix, mixEach)):
		return fmt.Errorf("-%s does not go with -mix pair or each, whose units do not spread to a new process", causeChurn)
	case open && (o.virtual || o.needsWires()):
		return errors.New("-discovery consul does not go with -virtual, or with a network of the members' own")
	case o.actors && o.virtual:
		return errors.New("-actors does not go with -virtual, which runs no instances")
	case !slices.Contains([]int{0, 3, 5}, o.servers):
		return fmt.Errorf("-servers %d: want 3 or 5", o.servers)
	case o.servers > 0 && (named || len(o.peers) > 0):
		return errors.New("-servers needs -discovery consul, and does not go with -peer")
	}
	return nil
}

// checkNeeds checks the flags that need others.
func (o options) checkNeeds() error {
	mayCall := o.actors && len(o.peers) == 0 && !slices.Contains(o.mix, mixEach)
	switch {
	case o.callers && !mayCall:
		return errors.New("-callers needs -actors, and does not go with -peer or -mix each")
	case o.faults[causeBlackout] > 0 && !o.disk:
		return fmt.Errorf("-%s needs -disk", causeBlackout)
	}
	return nil
}
