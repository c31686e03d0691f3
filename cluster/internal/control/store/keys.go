package store

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/model"
)

// Reserved begins every key of the cluster's own records. The dictionary keeps room for them, and the admin API guards them.
const Reserved = "gendac/"

// Nothing is a key that no record has. To erase it changes nothing, and shows that a majority follows whoever could.
const Nothing = Reserved + "nothing"

// A thin member begins with only the keys of ThinParts.
const (
	orderKeys        = Reserved + "order/"
	reportKeys       = Reserved + "report/"
	memberKeys       = Reserved + "member/"
	admissionKeys    = Reserved + "admission/"
	founderKeys      = Reserved + "founder/"
	leavingKeys      = Reserved + "leaving/"
	wishKeys         = Reserved + "wish/"
	wishCounter      = Reserved + "wishes"
	historyKeys      = Reserved + "history/"
	membershipKey    = Reserved + "membership"
	specificationKey = Reserved + "specification"
	formerKeys       = Reserved + "former/"
	epochsKey        = Reserved + "epochs"
	callKeys         = Reserved + "call/"
	tokenKeys        = Reserved + "token/"

	// NameKeys are those of package global: the names of actors.
	NameKeys = Reserved + "name/"
)

func orderKey(unit model.Unit) string { return orderKeys + unit.String() }

func reportKey(member model.Member, instance model.Instance) string {
	return reportKeys + member.String() + "/" + instance.String()
}

func memberKey(member model.Member) string { return memberKeys + member.String() }

func leavingKey(member model.Member) string { return leavingKeys + member.String() }

// historyKey is that of an event: the oldest one's, once there are as many as are kept.
func historyKey(id uint64) string { return fmt.Sprintf("%s%03d", historyKeys, id%MaxEvents) }

// formerKey is that of a version of the specification that is not the latest: the oldest one's, once there are as many as are kept.
func formerKey(version uint64) string { return fmt.Sprintf("%s%02d", formerKeys, version%MaxFormer) }

func wishKey(id uint64) string { return fmt.Sprintf("%s%020d", wishKeys, id) }

// reported reads what reportKey has written: member/incarnation/instance.
func reported(key string) (member model.Member, instance model.Instance, err error) {
	name, rest, _ := strings.Cut(strings.TrimPrefix(key, reportKeys), "/")
	incarnation, which, _ := strings.Cut(rest, "/")
	if err := member.UnmarshalText([]byte(name + "/" + incarnation)); err != nil {
		return member, instance, err
	}
	if err := instance.UnmarshalText([]byte(which)); err != nil || which == "" {
		return member, instance, fmt.Errorf("store: %q names no instance", key)
	}
	return member, instance, nil
}
