package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/spec"
)

// The probe leaves the reloadable settings of the latest specification in one file, also while no keeper runs. The keeper copies them to
// another once PostgreSQL has found no fault in them, and starts servers with those. So a mistake cannot keep a server from starting.
const (
	wantedFile   = "wanted.json"
	acceptedFile = "accepted.json"
)

func readReload(told string) *driver.Reload {
	var t driver.Told
	if json.Unmarshal([]byte(told), &t) != nil {
		return nil
	}
	return t.Reload
}

func sameReload(a, b driver.Reload) bool {
	return maps.Equal(a.Settings, b.Settings) && slices.Equal(a.HBA, b.HBA)
}

// noteWanted stores what the probe was told, if anything, once a keeper has made the directory. A keeper of an earlier release reloads
// nothing, so the result says whether such a one is behind.
func (s site) noteWanted(told *driver.Reload, earlierKeeper bool) (behind bool, err error) {
	if told == nil || !recipe.Exists(s.path("run")) {
		return false, nil
	}
	var noted, accepted *driver.Reload
	if s.readJSON(wantedFile, &noted) != nil || noted == nil || !sameReload(*noted, *told) {
		err = s.writeJSON(wantedFile, told)
	}
	if err != nil || !earlierKeeper {
		return false, err
	}
	if err := s.readDispensable(acceptedFile, &accepted); err != nil {
		return false, err
	}
	if accepted == nil { // it was adopted, so it has the first that a probe is told
		return false, s.writeJSON(acceptedFile, told)
	}
	return !sameReload(*accepted, *told), nil
}

// launchReload returns the reloadable settings that this process was started with.
func (s site) launchReload() driver.Reload {
	return *readReload(spec.Application{Postgres: &s.Postgres}.Reloaded())
}

// userSettings returns the reloadable settings together with those that need a start.
func (s site) userSettings(reloadable map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, spec.Application{Postgres: &s.Postgres}.Launched().Postgres.Settings)
	maps.Copy(all, reloadable)
	return all
}

// recallAccepted begins with the settings that a server has last accepted, or else with those of this process.
func (k *keeper) recallAccepted() error {
	var stored *driver.Reload
	if err := k.readDispensable(acceptedFile, &stored); err != nil {
		return err
	}
	if stored != nil {
		k.accepted = *stored
	}
	return k.admit(k.accepted.HBA)
}

// reload takes over the wanted settings, or notes why not. The rules of pg_hba.conf wait for a server that can judge them.
func (k *keeper) reload(ctx context.Context) error {
	var stored *driver.Reload
	if err := k.readDispensable(wantedFile, &stored); err != nil {
		return err
	}
	wanted := k.launchReload()
	if stored != nil {
		wanted = *stored
	}
	if sameReload(wanted, k.accepted) {
		k.refused = nil
		if k.server != nil && !recipe.Exists(k.path("run", acceptedFile)) && k.answers(ctx) {
			return k.writeJSON(acceptedFile, k.accepted)
		}
		return k.change(func(f *facts) { f.judged, f.refusal = &wanted, "" })
	}
	if k.refused != nil && sameReload(wanted, *k.refused) {
		return nil
	}
	next := driver.Reload{Settings: wanted.Settings, HBA: k.accepted.HBA}
	fault, err := k.faultOfSettings(ctx, wanted.Settings)
	if err == nil && fault == "" && k.server != nil {
		next.HBA = wanted.HBA
		fault, err = k.faultOfRules(ctx, wanted.HBA)
	}
	if err != nil {
		return err
	}
	if fault != "" {
		logf("the new settings are refused, and the former stay: %s", fault)
		k.refused = &wanted
		return k.change(func(f *facts) { f.judged, f.refusal = &wanted, "new settings refused: "+fault })
	}
	if err := k.writeJSON(acceptedFile, next); err != nil {
		return err
	}
	k.accepted = next
	if err := k.admit(next.HBA); err != nil || k.server == nil {
		return err
	}
	f := k.view()
	return k.reconfigure(f.Upstream, f.Sync.Awaited)
}

// reloadOf says what has become of the settings that a probe is told. A server that does not run gets them at its start.
func (f facts) reloadOf(told *driver.Reload) string {
	switch {
	case told == nil || !f.serving:
		return ""
	case f.judged == nil || !sameReload(*f.judged, *told):
		return recipe.ReloadPending
	case f.refusal != "":
		return recipe.ReloadRefused
	}
	return ""
}

func (k *keeper) answers(ctx context.Context) bool {
	_, err := k.ask(ctx, "select 1")
	return err == nil
}

// faultOfSettings returns what PostgreSQL has against some settings; empty if nothing.
func (k *keeper) faultOfSettings(ctx context.Context, reloadable map[string]string) (string, error) {
	const file = "candidate.conf"
	if err := recipe.Write(k.path("run", file), k.configuration(k.userSettings(reloadable), "", nobody)); err != nil {
		return "", err
	}
	out, err := k.tool(ctx, "postgres", "-C", "port", "-D", k.path("data"), "-c", "config_file="+k.path("run", file))
	if exit, ended := errors.AsType[*exec.ExitError](err); !ended || exit.ExitCode() != 1 {
		return "", err
	}
	first, _, _ := strings.Cut(out, "\n")
	if _, message, logged := strings.Cut(first, ":  "); logged {
		return message, nil
	}
	return first, nil
}

// hbaQuery leaves out the rules for TLS, which only wait for ssl to be turned on.
const hbaQuery = `select coalesce(min(error), '') from pg_hba_file_rules where error not like 'hostssl record cannot match%'`

// faultOfRules has the running server read some rules without using them, and puts the accepted ones back.
func (k *keeper) faultOfRules(ctx context.Context, rules []string) (string, error) {
	if slices.Equal(rules, k.accepted.HBA) {
		return "", nil
	}
	if err := k.admit(rules); err != nil {
		return "", err
	}
	rows, err := k.ask(ctx, hbaQuery)
	if err := errors.Join(err, shaped(rows, 1), k.admit(k.accepted.HBA)); err != nil {
		return "", err
	}
	if rows[0][0] != "" {
		return "hba: " + rows[0][0], nil
	}
	return "", nil
}
