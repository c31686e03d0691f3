package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// A Survival says whether the cluster survives the loss of one member, or of all members with one value of a failure-domain label.
type Survival struct {
	Member string `json:"member,omitempty"`
	Label  string `json:"label,omitempty"`
	Value  string `json:"value,omitempty"`

	// Loses is LossOfMajority, LossOfUnit, or empty if the cluster survives or that is Unknown.
	Loses string `json:"loses,omitempty"`
	Units int    `json:"units,omitempty"` // with LossOfUnit: how many more would be active nowhere
	Why   string `json:"why,omitempty"`
	// Planned says that the specification does not try to survive it: the units have no other candidate or wait for a command or for
	// their member, or there are fewer than three members or domains for the voters.
	Planned bool `json:"planned,omitempty"`
	// Unknown says that a majority would be left, and that the units were not examined because the cluster has too many.
	Unknown bool `json:"unknown,omitempty"`
}

// Subject is the member, or LABEL=VALUE.
func (s Survival) Subject() string {
	if s.Member != "" {
		return s.Member
	}
	return s.Label + "=" + s.Value
}

// Survives reports whether the majority and all units are known to go on.
func (s Survival) Survives() bool { return s.Loses == "" && !s.Unknown }

// String says in one line what the loss would mean.
func (s Survival) String() string {
	switch {
	case s.Unknown:
		return "the loss of " + s.Subject() + " leaves a majority, and there are too many units to examine it further"
	case s.Loses == "":
		return "the cluster survives the loss of " + s.Subject()
	case s.Loses == LossOfMajority:
		return "the loss of " + s.Subject() + " would stop everything: " + s.Why
	case s.Units == 1:
		return "the loss of " + s.Subject() + " would stop " + s.afterwards()
	default:
		return fmt.Sprintf("the loss of %s would stop %d units, such as %s", s.Subject(), s.Units, s.afterwards())
	}
}

// afterwards is Why, which names a unit and its obstacle, in words that cannot be taken for the present.
func (s Survival) afterwards() string {
	unit, why, found := strings.Cut(s.Why, ": ")
	switch {
	case !found:
		return s.Why
	case s.Member != "" && why == s.Member+" is not in contact":
		return unit + ", which no other member may run"
	default:
		return unit + ". After that loss: " + why
	}
}

// GivenUp returns the losses that cost more after a change than before it. A member or domain that is new counts as survived before.
func GivenUp(before, after []Survival) (worse []Survival) {
	for _, is := range after {
		was := Survival{}
		if i := slices.IndexFunc(before, func(s Survival) bool { return s.Subject() == is.Subject() }); i >= 0 {
			was = before[i]
		}
		switch {
		case was.Loses == LossOfMajority:
		case is.Loses == LossOfMajority, !was.Unknown && is.Units > was.Units:
			worse = append(worse, is)
		}
	}
	return worse
}

// Finding returns the doctor's finding about a loss that the specification means to survive. A single voter is another finding.
func (s Survival) Finding() (Alarm, bool) {
	remedy := "for the reasons: gendac plan --if \"down " + s.Subject() + "\""
	if s.Loses == LossOfMajority {
		remedy = "start members with other values of " + s.Label + ", or raise electorate.max_voters"
	}
	found := s.Loses != "" && !s.Planned && (s.Loses != LossOfMajority || s.Member == "")
	return Alarm{Name: model.AlarmSinglePoint, Text: s.String(), Remedy: remedy}.Declared(), found
}

func survivalIn(all []*adminv1.Survival) (in []Survival) {
	for _, s := range all {
		in = append(in, Survival{
			Member: s.GetMember(), Label: s.GetLabel(), Value: s.GetValue(), Loses: s.GetLoses(), Units: int(s.GetUnits()), Why: s.GetWhy(),
			Planned: s.GetPlanned(), Unknown: s.GetUnknown(),
		})
	}
	return in
}
