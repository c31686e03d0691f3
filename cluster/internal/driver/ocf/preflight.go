package ocf

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

const (
	preflightWithin = 8 * time.Second // less than the member allows, so that the advice gets through
	maxAdvice       = time.Hour
)

// preflight checks what a start would, and changes nothing. With prepared, the resource needs what another sets up first, so only
// the agent's metadata is checked.
func (r *resource) preflight(prepared bool) record.Preflight {
	ctx, cancel := context.WithTimeout(context.Background(), preflightWithin)
	defer cancel()
	file, err := r.state.take(ctx, inspecting)
	if err != nil {
		return record.Preflight{}
	}
	defer file.Close()
	var found record.Preflight
	m, err := r.describe(ctx, inspecting)
	if err == nil {
		found.Timeouts = m.timeouts()
		r.keepAdvice(found.Timeouts)
		err = r.fits(m)
	}
	if err == nil && !prepared && !r.state.held() {
		err = r.validateAll(ctx, inspecting, m, io.Discard)
	}
	if lasting(err) {
		found.Problem = err.Error()
	}
	return found
}

// lasting says whether an action has failed for a reason that another attempt on this machine would meet again.
func lasting(err error) bool {
	did, answered := errors.AsType[result](err)
	_, unfit := errors.AsType[misfit](err)
	return unfit || errors.Is(err, errNotInstalled) || (answered && (did.Code.hard() || did.Lacks != ""))
}

func (m metadata) timeouts() (t model.Timeouts) {
	for _, a := range m.Actions {
		switch d := advertised(a.Timeout); a.Name {
		case "start", "promote":
			t.Start = max(t.Start, d)
		case "stop", "demote":
			t.Stop = max(t.Stop, d)
		case "monitor":
			t.Monitor = max(t.Monitor, d)
		}
	}
	return t
}

// advertised reads a time such as 20, 20s or 2min. Any other text is no advice.
func advertised(text string) time.Duration {
	text = strings.NewReplacer(" ", "", "msec", "ms", "sec", "s", "min", "m", "hr", "h").Replace(text)
	if strings.Trim(text, "0123456789") == "" {
		text += "s"
	}
	d, _ := time.ParseDuration(text)
	return min(max(d, 0), maxAdvice)
}

// adviceFile has the timeouts that the member was told last, for all resources of the agent.
func (r *resource) adviceFile() string {
	return filepath.Join(filepath.Dir(string(r.state)), "advice."+r.name)
}

func (r *resource) keepAdvice(t model.Timeouts) {
	next := fmt.Sprint(r.adviceFile(), ".", os.Getpid())
	if text, err := json.Marshal(t); err == nil && os.WriteFile(next, text, 0o600) == nil {
		_ = os.Rename(next, r.adviceFile()) // without the file, actions have the timeouts of the specification
	}
}

func (r *resource) advice() (t model.Timeouts) {
	text, _ := os.ReadFile(r.adviceFile())
	_ = json.Unmarshal(text, &t) // a missing file is no advice
	return t
}
