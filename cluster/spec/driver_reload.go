package spec

import (
	"encoding/json"
	"fmt"
	"maps"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// A running PostgreSQL can take over most of its settings. They are part of an application's Definition all the same, because members of
// all releases must agree on that. So Rules.Launch tells whether a change needs a new start, and each probe carries the latest values.

// needsRestart matches the settings that PostgreSQL 13 to 18 and its common modules read only at a start, and synchronous_commit, which the
// driver may put on the command line.
var needsRestart = lazyPattern(`^(archive_mode|autovacuum_(freeze_max_age|max_workers|multixact_freeze_max_age|worker_slots)|bonjour(_name)?|` +
	`cluster_name|data_sync_retry|debug_io_direct|dynamic_shared_memory_type|event_source|external_pid_file|huge_page(s|_size)|ignore_invalid_pages|` +
	`io_(max_combine_limit|max_concurrency|method)|jit_provider|listen_addresses|logging_collector|` +
	`max_(active_replication_origins|connections|files_per_process|(pred_)?locks_per_transaction|logical_replication_workers|notify_queue_pages|` +
	`prepared_transactions|replication_slots|wal_senders|worker_processes)|min_dynamic_shared_memory|old_snapshot_threshold|` +
	`(superuser_)?reserved_connections|shared_(memory_type|preload_libraries)|` +
	`(commit_timestamp|multixact_member|multixact_offset|notify|serializable|shared|subtransaction|transaction|wal)_buffers|` +
	`synchronous_commit|trace_connection_negotiation|track_(activity_query_size|commit_timestamp)|unix_socket_.*|wal_(decode_buffer_size|level)|` +
	`pg_stat_statements\.max|pg_prewarm\.autoprewarm)$`)

// Launched returns the application without the settings that its running service can reload. If two applications are equal in this,
// changing from one to the other needs no restart.
func (a Application) Launched() Application {
	if a.Postgres == nil {
		return a
	}
	p := *a.Postgres
	p.Settings, p.HBA = maps.Clone(p.Settings), nil
	maps.DeleteFunc(p.Settings, func(name, _ string) bool { return !needsRestart().MatchString(name) })
	a.Postgres = &p
	return a
}

// Reloaded returns the settings that Launched leaves out, as the configuration that the application's probe gets. It is empty for an
// application that reloads nothing.
func (a Application) Reloaded() string {
	if a.Postgres == nil {
		return ""
	}
	reload := driver.Reload{Settings: map[string]string{}, HBA: a.Postgres.HBA}
	for name, value := range a.Postgres.Settings {
		if !needsRestart().MatchString(name) {
			reload.Settings[name] = value
		}
	}
	text, err := json.Marshal(driver.Told{Reload: &reload})
	if err != nil {
		panic(fmt.Sprintf("spec: settings do not encode: %v", err)) // texts only
	}
	return string(text)
}

// LaunchEnv returns the Env of an expanded application without what its service reloads; nil if that makes no difference.
func (a Application) LaunchEnv() map[string]string {
	var told Application
	if json.Unmarshal([]byte(a.Env[driver.Settings]), &told) != nil || told.Postgres == nil {
		return nil
	}
	env := maps.Clone(a.Env)
	env[driver.Settings] = told.Launched().Expanded().Env[driver.Settings]
	return env
}

// launchesOf makes the digests of the applications without what they reload, once for all groups.
func (r *roster) launchesOf(s *Spec) definitions {
	if r.launched == nil {
		launched := Spec{Applications: make(map[string]Application, len(s.Applications))}
		for name, a := range s.Applications {
			launched.Applications[name] = a.Launched()
		}
		r.launched = launched.definitions()
	}
	return r.launched
}

// StartsAs reports whether instances that were started under other rules can continue under these without a restart.
func (r *Rules) StartsAs(other *Rules) bool {
	return r.Definition.Starts() == other.Definition.Starts() || (r.Launch != "" && r.Launch == other.Launch)
}
