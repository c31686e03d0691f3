package store

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/crashloop"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A Membership is what the leader knows of the members and of the units as a whole, for everybody to read.
type Membership struct {
	Members []record.MemberStatus `json:"members"`
	Alarms  []model.Alarm         `json:"alarms,omitempty"`
	More    int                   `json:"more,omitempty"` // alarms that were left out
	// Features has the names of members by the features that they announced last, joined by spaces. It outlives their processes.
	Features map[string][]string `json:"features,omitempty"`
	// Crashes counts the recent crashes of members.
	Crashes crashloop.Counts `json:"crashes,omitempty"`
}

const (
	// MaxAlarms is how many alarms a Membership has at most, and maxWhy how many bytes of what each says: all together have to
	// stay below gdict.DefaultMaxValue however many units there are.
	MaxAlarms = 100
	maxWhy    = 1024
	// MaxEvents is how many events are kept: a later one takes the place of the oldest.
	MaxEvents = 100
)

// A MemberRecord is what a member says of itself to all others. Without a Digest it has said nothing.
type MemberRecord struct {
	Member  model.Member    `json:"member"`
	Digest  string          `json:"digest"`            // of the specification that it runs by
	Version uint64          `json:"version,omitempty"` // of it
	Odd     []string        `json:"odd,omitempty"`     // changes that its controllers made and should not know: a bug
	Program *record.Program `json:"program,omitempty"`

	File     string `json:"file,omitempty"`      // the digest of the specification that it was started with; empty if it had none
	JoinedAt uint64 `json:"joined_at,omitempty"` // the first version that it ran by; zero from a release that does not tell its file

	FormerEnd crashloop.End `json:"former_end,omitempty"` // how the member's process before this one has ended
	Lapse     Lapse         `json:"lapse,omitzero"`       // the latest; release 0.8 tells none

	// Ended are former incarnations of the member of which nothing runs any more, by the notes in its data directory. Release 0.8 neither
	// tells nor reads them.
	Ended []uint64 `json:"ended,omitempty"`
}

// A Lapse is a time without a renewal of a member's lease, in which that lease has run out.
type Lapse struct {
	Until  time.Time     `json:"until"` // when the lease was granted again, by the cluster's time
	Lasted time.Duration `json:"lasted_ns"`
	// Led is true if the member has granted that lease itself. No other member has led meanwhile then, or its log would have been too old.
	Led bool `json:"led,omitempty"`
}

// A Record is one entry of the dictionary as it shall be: without a Value there shall be none.
type Record struct {
	Key   string
	Value string
	// Guarded records are stored only if the revision of the key is still Rev; zero: there is none.
	Guarded bool
	Rev     uint64
}

// String is the record for people.
func (r Record) String() string {
	switch {
	case r.Value == "":
		return "erase " + r.Key
	case r.Guarded:
		return fmt.Sprintf("%s @%d = %s", r.Key, r.Rev, r.Value)
	default:
		return r.Key + " = " + r.Value
	}
}

// OrderRecord stores an order if the one that it was planned from is still there. An empty one is erased.
func OrderRecord(o *record.Order, from Order) Record {
	r := Record{Key: orderKey(o.Unit), Guarded: true, Rev: from.Rev}
	if !o.Empty() {
		r.Value = encode(o)
	}
	if from.Erased {
		r.Rev = 0
	}
	return r
}

// EpochsRecord keeps the highest epoch of orders that are about to be erased.
func EpochsRecord(highest uint64) Record {
	return Record{Key: epochsKey, Value: strconv.FormatUint(highest, 10)}
}

// MembershipRecord stores what the leader publishes, if what it knows to be published is still there. Alarms beyond MaxAlarms
// are left out, and what an alarm says is cut short.
func MembershipRecord(m Membership, rev uint64) Record {
	return Record{Key: membershipKey, Value: encode(m.bounded()), Guarded: true, Rev: rev}
}

// ReportRecord stores a report. One that is not known takes back what the instance's member has said of it.
func ReportRecord(r *record.Report) Record {
	stored := Record{Key: reportKey(r.Member, r.Instance)}
	if r.Phase != record.Unreported {
		stored.Value = encode(r)
	}
	return stored
}

// SelfRecord stores what a member says of itself, or takes it back if that is nothing.
func SelfRecord(r MemberRecord) Record {
	record := Record{Key: memberKey(r.Member)}
	if r.Digest == "" {
		return record
	}
	record.Value = encode(r)
	return record
}

// LeavingRecord says that a member is about to leave in order.
func LeavingRecord(member model.Member) Record {
	return Record{Key: leavingKey(member), Value: encode(member)}
}

// EventRecord stores an event.
func EventRecord(e model.Event) Record { return Record{Key: historyKey(e.ID), Value: encode(e)} }

// Forget takes back everything that a member incarnation has said.
func Forget(member model.Member) []Record {
	return []Record{{Key: reportKeys + member.String() + "/"}, {Key: memberKey(member)}, {Key: leavingKey(member)}}
}

// all says whether a record without a value stands for all keys that begin with its own.
func (r Record) all() bool { return strings.HasSuffix(r.Key, "/") }

func (m Membership) bounded() Membership {
	if len(m.Alarms) > MaxAlarms {
		m.More += len(m.Alarms) - MaxAlarms
		m.Alarms = m.Alarms[:MaxAlarms]
	}
	m.Alarms = slices.Clone(m.Alarms)
	for i, a := range m.Alarms {
		if len(a.Why) > maxWhy {
			m.Alarms[i].Why = strings.ToValidUTF8(a.Why[:maxWhy], "") + "..."
		}
	}
	return m
}

// encode cannot fail: every record is made of strings, numbers, times and bytes.
func encode(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("store: %T does not encode: %v", v, err))
	}
	return string(text)
}
