package admin

import (
	"context"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// Examine implements the procedure of that name.
func (a *memberAPI) Examine(ctx context.Context, r *adminv1.ExamineRequest) (*adminv1.Examination, error) {
	out := &adminv1.Examination{}
	for _, c := range a.backend.Examine(ctx, r.GetOnly()) {
		out.Members = append(out.Members, &adminv1.Checkup{
			Member: c.Member, Error: c.Err, Ahead: durationpb.New(c.Ahead), Within: durationpb.New(c.Within),
			Program: c.Program, Spec: c.Spec, Timing: c.Timing, DiskFree: c.DiskFree, DiskSize: c.DiskSize, Certificate: c.Certificate, Unlinked: c.Unlinked,
			LeaseMargin:  durationpb.New(c.LeaseMargin),
			AdvisedLease: durationpb.New(c.AdvisedLease), TimingAdvice: c.TimingAdvice, Alarms: alarmStatusesOut(c.Alarms),
		})
	}
	return out, nil
}

// Examine collects a Checkup from every member, or from the named ones, for Diagnose. It fails as Status does.
func (c Client) Examine(ctx context.Context, only ...string) ([]Checkup, error) {
	r, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Examine, &adminv1.ExamineRequest{Only: only})
	all := []Checkup{}
	for _, m := range r.GetMembers() {
		all = append(all, Checkup{
			Member: m.GetMember(), Err: m.GetError(), Ahead: m.GetAhead().AsDuration(), Within: m.GetWithin().AsDuration(),
			Program: m.GetProgram(), Spec: m.GetSpec(), Timing: m.GetTiming(), DiskFree: m.GetDiskFree(), DiskSize: m.GetDiskSize(),
			Certificate: m.GetCertificate(), Unlinked: m.GetUnlinked(), LeaseMargin: m.GetLeaseMargin().AsDuration(),
			AdvisedLease: m.GetAdvisedLease().AsDuration(), TimingAdvice: m.GetTimingAdvice(), Alarms: alarmStatusesIn(m.GetAlarms()),
		})
	}
	return all, err
}
