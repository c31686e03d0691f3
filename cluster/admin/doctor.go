package admin

import (
	"context"
	"time"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// A Checkup is one member's report on its own health.
type Checkup struct {
	Member string `json:"member"`
	Err    string `json:"error,omitempty"` // why the member has not answered; the other fields are empty then

	// Ahead is how far its clock is ahead of the asking member's, and Within the error of that measurement.
	Ahead  time.Duration `json:"ahead_ns"`
	Within time.Duration `json:"within_ns"`

	Program     string   `json:"program,omitempty"`     // the version of its build
	Spec        uint64   `json:"spec,omitempty"`        // the number of its specification
	Timing      string   `json:"timing,omitempty"`      // the lease timing that it uses
	DiskFree    uint64   `json:"disk_free,omitempty"`   // bytes of the file system of its state; zero if that is in memory
	DiskSize    uint64   `json:"disk_size,omitempty"`   //
	Certificate string   `json:"certificate,omitempty"` // what is wrong with it
	Unlinked    []string `json:"unlinked,omitempty"`    // members to which it has no link

	Memory Memory `json:"memory,omitzero"` // zero from a release up to 0.8

	// LeaseMargin is the least that was left of its lease in the last minute.
	LeaseMargin time.Duration `json:"lease_margin_ns"`
	// AdvisedLease and TimingAdvice are set if the timing is too short for the delays that it has measured.
	AdvisedLease time.Duration `json:"advised_lease_ns,omitempty"`
	TimingAdvice string        `json:"timing_advice,omitempty"`

	// Alarms are those that only this member knows of, such as an instance that keeps restarting there.
	Alarms []Alarm `json:"alarms,omitempty"`
}

// Memory is a member's memory and the budgets that derive from it, in bytes.
type Memory struct {
	Bytes      uint64 `json:"bytes"`
	Source     string `json:"source"`     // "GOMEMLIMIT", "cgroup", "machine", or "assumed" if the platform tells nothing
	Dictionary uint64 `json:"dictionary"` // the cluster's dictionary, while this member leads
	Entities   uint64 `json:"entities"`   // all live entities
	Waiting    uint64 `json:"waiting"`    // the messages that wait for instances; the requests to entities get as much again
	State      uint64 `json:"state"`      // the default for the state of each leader behaviour
}

func memoryIn(m *adminv1.Memory) Memory {
	return Memory{Bytes: m.GetBytes(), Source: m.GetSource(), Dictionary: m.GetDictionary(), Entities: m.GetEntities(), Waiting: m.GetWaiting(), State: m.GetState()}
}

// Examine collects a Checkup from every member, or from the named ones, as the doctor does. It fails as Status does.
func (c Client) Examine(ctx context.Context, only ...string) ([]Checkup, error) {
	r, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Examine, &adminv1.ExamineRequest{Only: only})
	all := []Checkup{}
	for _, m := range r.GetMembers() {
		all = append(all, Checkup{
			Member: m.GetMember(), Err: m.GetError(), Ahead: m.GetAhead().AsDuration(), Within: m.GetWithin().AsDuration(),
			Program: m.GetProgram(), Spec: m.GetSpec(), Timing: m.GetTiming(), DiskFree: m.GetDiskFree(), DiskSize: m.GetDiskSize(),
			Certificate: m.GetCertificate(), Unlinked: m.GetUnlinked(), LeaseMargin: m.GetLeaseMargin().AsDuration(),
			AdvisedLease: m.GetAdvisedLease().AsDuration(), TimingAdvice: m.GetTimingAdvice(), Alarms: alarmStatusesIn(m.GetAlarms()),
			Memory: memoryIn(m.GetMemory()),
		})
	}
	return all, err
}
