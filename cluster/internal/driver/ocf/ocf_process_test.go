//go:build process && linux

package ocf

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const patience = spec.Duration(time.Minute)

// scripted returns a resource whose agent notes its actions in the file calls, and runs the cases of a shell's case statement.
func scripted(t *testing.T, promotable bool, cases string, env ...string) *resource {
	t.Helper()
	root := t.TempDir()
	script := "#!/bin/sh\ncd $OCF_ROOT; echo $1 >>calls\ncase $1 in\n" + cases + `
meta-data) echo '<resource-agent><version>1.1</version><parameters><parameter name="n"/></parameters>
	<actions><action name="validate-all"/><action name="promote"/><action name="demote"/></actions></resource-agent>' ;;
monitor) exit $(cat code 2>/dev/null || echo 7) ;;
start|demote) echo 0 >code ;;
promote) echo 8 >code ;;
stop) echo 7 >code ;;
esac`
	rig.Write(t, root, "resource.d/acme/thing", script, 0o700)
	a := spec.Application{OCF: "acme:thing", Promotable: promotable, Check: &spec.Check{Interval: spec.Duration(10 * time.Second)}}
	r, err := newResource(a, append([]string{"OCF_ROOT=" + root, "HA_RSCTMP=" + root, "GENDAC_INSTANCE=g/1/x", "GENDAC_EPOCH=5"}, env...))
	rig.Check(t, err)
	return r
}

// wrote returns the words of a file of the agent.
func wrote(r *resource, name string) string {
	return strings.Join(strings.Fields(r.state.read("../../"+name)), " ")
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestAnAgentGetsItsEnvironment(t *testing.T) {
	r := scripted(t, false, "start) env >env; echo 0 >code ;;", `GENDAC_CONFIG={"n":12345678901234567890,"trace_file":"$(id);'x"}`)
	wantError(t, r.change(patience, r.start), "")
	for _, want := range []string{
		"OCF_RA_VERSION_MAJOR=1", "OCF_RA_VERSION_MINOR=1", "OCF_RESOURCE_INSTANCE=g_1_x", "OCF_RESOURCE_TYPE=thing", "OCF_RESOURCE_PROVIDER=acme",
		"OCF_RESKEY_n=12345678901234567890", "OCF_RESKEY_trace_file=$(id);'x", "OCF_RESKEY_CRM_meta_timeout=",
	} {
		if !strings.Contains(wrote(r, "env"), want) {
			t.Errorf("no %s in %s", want, wrote(r, "env"))
		}
	}
}

func TestAStart(t *testing.T) {
	for cases, want := range map[string][2]string{
		"":                              {"meta-data validate-all monitor start monitor"},
		"validate-all) exit 3 ;;":       {"meta-data validate-all monitor start monitor"},
		"validate-all) echo 8 >code ;;": {"meta-data validate-all monitor monitor demote stop start monitor"},
		"start) ;;":                     {"meta-data validate-all monitor start monitor", "after its start, acme:thing monitor: exit status 7 (not running)"},
		"validate-all) echo ocf-exit-reason:no n >&2; echo noise >&2; exit 6 ;;":       {"meta-data validate-all", "validate-all: exit status 6 (not configured): no n"},
		"meta-data) echo '<resource-agent><version>2.0</version></resource-agent>' ;;": {"meta-data", "version 2.0 of the OCF API"},
		"meta-data) echo '<resource-agent/>' ;;":                                       {"meta-data", "has no actions promote and demote"},
		"promote) crm_mon -1 ;;":                                                       {"meta-data", "needs Pacemaker's crm_mon"},
		"start) $HA_SBIN_DIR/cibadmin -Q; true ;;":                                     {"meta-data validate-all monitor start", "start needs Pacemaker's cibadmin"},
		"start) crm_master -N other -v 1; true ;;":                                     {"meta-data validate-all monitor start", "start needs Pacemaker's crm_master"},
	} {
		r := scripted(t, true, cases)
		wantError(t, r.change(patience, r.start), want[1])
		if got := wrote(r, "calls"); got != want[0] {
			t.Errorf("%s: the actions are %s, want %s", cases, got, want[0])
		}
	}
}

func TestWhatTheCodesOfMonitorMean(t *testing.T) {
	for _, c := range []struct {
		promotable   bool
		monitor      string
		probe, check string // the start of the line, or empty for unknown; the error of a check
	}{
		{false, "exit 0", "role=active promotable=true", ""},
		{false, "exit 190", "role=active promotable=true reason=acme:thing monitor: exit status 190 (degraded)", ""},
		{false, "exit 7", "role=stopped promotable=true", "not running"},
		{false, "exit 5", "role=stopped", "not installed"},
		{false, "exit 1", "role=active promotable=true reason=acme:thing monitor: exit status 1", "exit status 1"},
		{true, "exit 1", "role=active promotable=false", "exit status 1"},
		{false, "exit 6", "", "not configured"},
		{false, "kill -9 $$", "", "killed"},
		{false, "crm_mon; exit 0", "", "needs Pacemaker's crm_mon"},
		{true, "exit 0", "role=standby promotable=false reason=the agent has set no promotion score", ""},
		{true, "crm_master -l reboot -v 5; exit 0", "role=standby promotable=true", ""},
		{true, "crm_attribute --promotion --update=0; exit 190", "role=standby promotable=true reason=", ""},
		{true, "crm_attribute -p -v -INFINITY", "role=standby promotable=false reason=its promotion score is -INFINITY", ""},
		{true, "crm_master -v 5 -N $(crm_node -n); test $(crm_master -G -q) = 5", "role=standby promotable=true", ""},
		{true, "crm_master -v 5; crm_master -D; ! crm_master -G", "role=standby promotable=false", ""},
		{true, "exit 8", "role=active promotable=true", ""},
		{true, "exit 191", "role=active promotable=true reason=", ""},
		{true, "exit 9", "role=active promotable=false", "promoted and failed"},
	} {
		r := scripted(t, c.promotable, "monitor) "+c.monitor+" ;;")
		if line, err := r.probe(patience); !strings.HasPrefix(line, c.probe) || (err != nil) != (c.probe == "") {
			t.Errorf("%s: got %q and %v, want %q", c.monitor, line, err, c.probe)
		}
		wantError(t, r.check(patience), c.check)
	}
}

func TestAResourceThatHasJustStartedIsPromotedOnlyWithAScore(t *testing.T) {
	r := scripted(t, true, "monitor) test -e code || exit 7; test ! -e consent || crm_master -v 1 ;;")
	wantError(t, r.change(patience, r.start), "")
	if err := r.change(spec.Duration(100*time.Millisecond), r.promote); err == nil || strings.Contains(wrote(r, "calls"), "promote") {
		t.Errorf("without a score: %v after %s", err, wrote(r, "calls"))
	}
	r.epoch = "6" // as after gendac move --force
	wantError(t, r.change(patience, r.promote), "")
	r.epoch = "5"
	wantError(t, os.WriteFile(r.state.path("../../consent"), nil, 0o600), "")
	wantError(t, r.change(patience, r.promote), "")
}

func TestAnActionEndsAtItsTimeout(t *testing.T) {
	r := scripted(t, false, "stop) sleep 1000 ;;")
	wantError(t, r.change(spec.Duration(100*time.Millisecond), r.stop), "acme:thing stop has not ended within")
}

func TestAFailedStopIsAnError(t *testing.T) {
	r := scripted(t, false, "stop) echo busy >&2; exit 1 ;;")
	wantError(t, r.change(patience, r.stop), "stop: exit status 1 (failed): busy")
}

func TestAStopDoesNotWaitForAMonitorThatHangs(t *testing.T) {
	r := scripted(t, false, "monitor) test -e code && exit 7; echo yes >hangs; sleep 1000 ;;")
	probed := make(chan string)
	go func() {
		line, _ := r.probe(patience)
		probed <- line
	}()
	ctx, cancel := context.WithTimeout(t.Context(), patience.Std())
	defer cancel()
	for tick := time.Tick(poll); wrote(r, "hangs") == "" && ctx.Err() == nil; {
		<-tick
	}
	wantError(t, r.change(patience, r.stop), "")
	if line := <-probed; !strings.HasPrefix(line, "role=stopped") || wrote(r, "calls") != "monitor stop monitor" {
		t.Errorf("got %q after %s", line, wrote(r, "calls"))
	}
}

func TestAFailingMonitorCountsAsActiveUntilAStopHasSucceeded(t *testing.T) {
	r := scripted(t, true, "monitor) exit 1 ;;")
	held, err := r.state.take(t.Context(), holding)
	wantError(t, err, "")
	_, err = r.probe(patience)
	wantError(t, err, "exit status 1") // the check of the instance decides
	held.Close()
	wantError(t, r.change(patience, r.demote), "")
	if line, _ := r.probe(patience); !strings.HasPrefix(line, "role=stopped") || strings.Contains(wrote(r, "calls"), "demote") {
		t.Errorf("got %q after %s", line, wrote(r, "calls"))
	}
}

func TestWhatFollowsAFailedStart(t *testing.T) {
	for cases, want := range map[string]struct{ final, holds bool }{
		"start) echo 0 >code; exit 1 ;; stop) exit 1 ;;":             {holds: true},
		"start) echo 1 >code; exit 6 ;; stop) exit 1 ;;":             {holds: true},
		"start) exit 1 ;; stop) exit 1 ;;":                           {},
		"start) exit 2 ;;":                                           {final: true},
		"start) exit 5 ;; stop) exit 5 ;;":                           {final: true},
		"validate-all|stop|monitor) exit 6 ;;":                       {final: true},
		"validate-all) exit 1 ;; stop|monitor) exit 1 ;;":            {},
		"validate-all) exit 1 ;; stop) exit 1 ;; monitor) exit 0 ;;": {holds: true},
	} {
		r := scripted(t, false, cases)
		if err := r.change(patience, r.startOrGiveUp); err == nil || driver.IsFinal(err) != want.final {
			t.Errorf("%s: the start says %v, final: %v", cases, err, driver.IsFinal(err))
		}
		if err := r.change(patience, r.release); (err != nil) != want.holds {
			t.Errorf("%s: the stop says %v", cases, err)
		}
	}
}

// nfsnotify looks for sm-notify so.
func TestAnAgentFindsOtherProgramsBesideTheTools(t *testing.T) {
	sbin := t.TempDir()
	wantError(t, os.WriteFile(filepath.Join(sbin, "sm-notify"), []byte("#!/bin/sh\necho 0 >code\n"), 0o700), "")
	r := scripted(t, false, "start) dir=$HA_SBIN_DIR; $dir/sm-notify && $dir/crm_master -v 1 ;;", "HA_SBIN_DIR="+sbin)
	wantError(t, r.change(patience, r.start), "")
}

func TestAPreflightTellsTimeoutsAndWhatWouldFailAStart(t *testing.T) {
	const meta = `meta-data) echo '<resource-agent><actions><action name="start" timeout="2min"/><action name="stop" timeout="60s"/>
		<action name="monitor" timeout="40"/><action name="monitor" timeout="soon"/><action name="validate-all"/></actions></resource-agent>' ;;`
	want := model.Timeouts{Start: 2 * time.Minute, Stop: time.Minute, Monitor: 40 * time.Second}
	r := scripted(t, false, meta+"validate-all) echo no binary >&2; exit 5 ;;")
	if found := r.preflight(false); found.Timeouts != want || r.advice() != want || !strings.Contains(found.Problem, "no binary") {
		t.Errorf("got %+v", found)
	}
	if found := r.preflight(true); found.Problem != "" {
		t.Errorf("beneath another application: %s", found.Problem)
	}
}
