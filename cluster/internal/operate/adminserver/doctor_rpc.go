package adminserver

import (
	"context"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/admin"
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
			Memory: memoryOut(c.Memory),
		})
	}
	return out, nil
}

func memoryOut(m admin.Memory) *adminv1.Memory {
	return &adminv1.Memory{Bytes: m.Bytes, Source: m.Source, Dictionary: m.Dictionary, Entities: m.Entities, Waiting: m.Waiting, State: m.State}
}
