package admission

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestAThinProcessRefusesTheAdmissionOfAnOlderLeader(t *testing.T) {
	for _, c := range []struct {
		thin, known bool
		said, want  Code
	}{
		{thin: true, said: Admitted, want: Invalid},
		{thin: true, known: true, said: Admitted, want: Admitted},
		{thin: true, said: NotLeader, want: NotLeader},
		{said: Admitted, want: Admitted},
	} {
		got := Heard(Request{Admission: store.Admission{Type: "worker", Thin: c.thin}}, Answer{Verdict: Verdict{Code: c.said}, KnowsThin: c.known})
		if got.Code != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
