package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func TestASwitchoverThatLosesItsHandoverFails(t *testing.T) {
	w := model.Wish{What: model.Move, State: model.Done, Code: model.HandoverLost, Reason: "the handover of pair is lost"}
	if _, err := switched("pair", w, admin.Status{}, time.Second); !strings.Contains(fmt.Sprint(err), w.Reason) {
		t.Error(err)
	}
}
