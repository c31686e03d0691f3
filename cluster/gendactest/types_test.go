package gendactest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"
)

type forgottenType struct{}

func TestAMessageOfAnUndeclaredTypeFailsTheRun(t *testing.T) {
	out := replay(t, threeNamed, "", Load(100*time.Millisecond, func(_ context.Context, m *Member) {
		if till, err := m.Active("till"); err == nil {
			m.System().Root.Send(till.Router(), forgottenType{})
		}
	}))
	if got := fmt.Sprint(out.problems); !strings.Contains(got, "gendactest.forgottenType is neither") {
		t.Errorf("the problems are %s", got)
	}
}
