package gendactest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/spec"
)

// A noun is what a word of a script stands for.
type noun uint8

const (
	aMember   noun = iota // by its name
	aPlace                // active:UNIT or standby:UNIT
	anyMember             // either of the two
	aUnit
	aGroup
	anApp
	aVIP // an application with an address
	aMode
	aNewMember // any name
	aJoiner    // a name for a process of an open type
	anAdmitted // a member of an open type
	aZone
)

// A kind describes the lines of a script that have one verb.
type kind struct {
	on        []noun
	lasts, by bool
	undrawn   bool // users' seeds do not draw it: it suspends what the judges expect, or would change what their seeds do
	often     int  // how often a seed draws it without Operations. Users' tests depend on what their seeds draw: never change it
}

var (
	oneMember  = []noun{anyMember}
	twoMembers = []noun{anyMember, aMember}
	oneGroup   = []noun{aGroup}
	oneApp     = []noun{anApp}
	oneUnit    = []noun{aUnit}
)

// kinds are explained in docs/applications/testing.md and docs/internals/simulator.md.
var kinds = map[string]kind{
	"kill":        {on: oneMember, lasts: true, often: 5},
	"kill-proven": {on: oneMember, lasts: true},
	"leave":       {on: oneMember, lasts: true, often: 3},
	"pause":       {on: oneMember, lasts: true, often: 4},
	"isolate":     {on: oneMember, lasts: true, often: 3},
	"cut":         {on: twoMembers, lasts: true, often: 2},
	"mute":        {on: twoMembers, lasts: true, often: 2},
	"drop-in":     {on: oneMember, lasts: true},
	"drop-out":    {on: oneMember, lasts: true},
	"latency":     {on: oneMember, lasts: true, by: true},
	"throttle":    {on: oneMember, lasts: true, by: true},
	"slow":        {on: oneMember, lasts: true, often: 2},
	"slow-disk":   {on: oneMember, lasts: true, by: true, often: 2},
	"stall-disk":  {on: oneMember, lasts: true},
	"hide":        {on: oneMember, lasts: true, often: 1},
	"clock":       {on: []noun{aMember}, by: true, often: 1},
	"crash":       {on: []noun{aPlace}, often: 2},
	"fail-stop":   {on: oneUnit, lasts: true},
	"break-fence": {lasts: true},

	diskTime:     {by: true, undrawn: true},
	powerCut:     {lasts: true, undrawn: true},
	loseMinority: {undrawn: true},

	"join":      {on: []noun{aJoiner}},
	"depart":    {on: []noun{anAdmitted}},
	"vanish":    {on: []noun{anAdmitted}},
	"lose-zone": {on: []noun{aZone}, lasts: true},

	cutThin:   {on: oneMember, lasts: true},
	splitThin: {lasts: true},

	crashRollout:    {on: []noun{aJoiner}, lasts: true},
	forgetDiscovery: {on: []noun{aJoiner}, lasts: true},

	"wipe":        {on: oneMember, lasts: true},
	"old-file":    {on: oneMember, lasts: true},
	"reinstall":   {on: oneMember, lasts: true},
	"wrong-lease": {on: oneMember, lasts: true},

	upgrade:   {on: oneMember, lasts: true, undrawn: true},
	downgrade: {on: oneMember, lasts: true, undrawn: true},

	"switchover": {on: oneUnit, often: 3},
	"move":       {on: []noun{aUnit, aMember}},
	"force":      {on: []noun{aUnit, aMember}, undrawn: true},
	"restart":    {on: oneUnit},
	"rebalance":  {},
	"clear":      {on: oneUnit},
	"block":      {on: oneMember, lasts: true},
	"drain":      {on: oneMember, lasts: true},
	"unpermit":   {on: []noun{aUnit, anyMember}, lasts: true},
	"halt":       {on: oneUnit, lasts: true},
	"lock":       {on: oneUnit, lasts: true},
	"maintain":   {on: oneUnit, lasts: true, undrawn: true},
	"pause-unit": {on: oneUnit, lasts: true},
	"mode":       {on: []noun{aMode}, lasts: true},

	"confirm-stopped": {on: []noun{aUnit, anyMember}},

	"rename-app":   {on: oneApp},
	"move-app":     {on: []noun{anApp, aGroup}},
	"swap-vips":    {on: []noun{aVIP, aVIP}},
	"redefine":     {on: oneApp},
	"reconfigure":  {on: oneApp},
	"rename-group": {on: oneGroup},
	"drop-group":   {on: oneGroup},
	"scale":        {on: oneGroup},
	"reorder":      {on: oneGroup},
	"retime":       {},
	"budget":       {},
	"add":          {on: []noun{aNewMember}},
	"remove":       {on: oneMember},
	"rollback":     {},
}

// theLeader names the member that leads at that moment. No member can have this name.
const theLeader = "leader:"

// fits says whether the specification has everybody whom the script names.
func (s script) fits(what *spec.Spec) error {
	words := s.vocabulary(what)
	for _, f := range s.faults {
		for i, name := range f.on {
			if !slices.Contains(words[kinds[f.what].on[i]], name) {
				return fmt.Errorf("gendactest: %q: the specification has no %q for it", f, name)
			}
		}
	}
	return nil
}

// vocabulary returns the words that may stand for each noun.
func (s script) vocabulary(what *spec.Spec) map[noun][]string {
	what = staffed(what)
	words := map[noun][]string{aMember: slices.Sorted(maps.Keys(what.Members)), anApp: slices.Sorted(maps.Keys(what.Applications)), aMode: slices.Sorted(maps.Keys(what.Modes))}
	words[aZone], words[anAdmitted] = slices.Sorted(maps.Keys(zonesOf(what, words[aMember]))), slices.Sorted(maps.Keys(fleetOf(what)))
	for _, f := range s.faults {
		if slices.Contains(joining, f.what) && len(what.OpenTypes()) > 0 && !slices.Contains(words[aMember], f.on[0]) {
			words[aMember], words[anAdmitted], words[aJoiner] = append(words[aMember], f.on[0]), append(words[anAdmitted], f.on[0]), append(words[aJoiner], f.on[0])
		}
		if f.what == "add" && !slices.Contains(words[aMember], f.on[0]) {
			words[aMember] = append(words[aMember], f.on[0])
		}
	}
	words[aNewMember] = words[aMember]
	words[aVIP] = slices.DeleteFunc(slices.Clone(words[anApp]), func(name string) bool { return what.Applications[name].VIP == nil })
	for _, g := range what.Groups {
		words[aGroup] = append(words[aGroup], g.Name)
	}
	for _, u := range what.Units().All {
		name := u.Name.String()
		words[aUnit] = append(words[aUnit], name)
		words[aPlace] = append(words[aPlace], "active:"+name, "standby:"+name)
	}
	words[anyMember] = slices.Concat(words[aMember], words[aPlace], []string{theLeader})
	return words
}
