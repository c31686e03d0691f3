package store

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// migrateFirst decodes a record of format 1, which has orders and reports under today's keys. The stored record changes when the
// leader next writes it. That format's list of members has another key, and is not read: each leader derives its own.
func migrateFirst(value []byte, into any) error {
	switch into := into.(type) {
	case *record.Order:
		var old firstOrder
		err := json.Unmarshal(value, &old)
		*into = old.order()
		return err
	case *record.Report:
		var old firstReport
		err := json.Unmarshal(value, &old)
		*into = record.Report{
			Member: old.member(), Instance: old.Instance, Phase: old.Phase, Role: old.Role, Epoch: old.Epoch,
			Handover: old.Handover, Err: old.Err, Start: old.Start,
		}
		return err
	default:
		return fmt.Errorf("format %d has no such record", firstFormat)
	}
}

type firstMember struct {
	Member      string
	Incarnation uint64
}

func (m firstMember) member() model.Member {
	return model.Member{Name: m.Member, Incarnation: m.Incarnation}
}

type firstReport struct {
	firstMember
	Instance   model.Instance
	Phase      record.Phase
	Role       app.Role
	Epoch      uint64
	Handover   []byte
	Err, Start string
}

type firstActivation struct {
	firstMember
	Epoch    uint64
	Kind     app.Kind
	From     string
	Handover map[string][]byte
}

func (a *firstActivation) activation() *record.Activation {
	if a == nil {
		return nil
	}
	return &record.Activation{Member: a.member(), Epoch: a.Epoch, Kind: a.Kind, From: a.From, Handover: a.Handover}
}

type firstFailure struct {
	firstMember
	Epoch    uint64
	Until    time.Time
	Count    int
	Instance model.Instance
	Err      string
}

type firstOrder struct {
	Group            model.Unit
	Epoch            uint64
	Active, Previous *firstActivation
	Quiesce          bool
	Target           firstMember
	Standby          []firstMember
	Failures         []firstFailure
	LostAt           time.Time `json:"lost_at"`
}

func (old firstOrder) order() record.Order {
	o := record.Order{
		Unit: old.Group, Epoch: old.Epoch, Active: old.Active.activation(), Previous: old.Previous.activation(),
		Quiesce: old.Quiesce, Target: old.Target.member(), LostAt: old.LostAt,
	}
	for _, m := range old.Standby {
		o.Standby = append(o.Standby, m.member())
	}
	for _, f := range old.Failures {
		o.Failures = append(o.Failures, record.Failure{Member: f.member(), Epoch: f.Epoch, Until: f.Until, Count: f.Count, Instance: f.Instance, Err: f.Err})
	}
	return o
}
