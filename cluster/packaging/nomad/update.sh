#!/bin/sh
# Updates a job that runs. The arguments after its name are those of "nomad job run":
#   sh update.sh gendac -var image=REGISTRY/gendac:VERSION gendac.nomad.hcl
# Nomad replaces a voter even while another one is down, also when it reverts a job. So this script sets the pace:
#  - A system job is not updated on an ineligible client. The script makes the members' clients ineligible, and releases one at a time.
#  - The deployment of a service job is paused while a server is down that the deployment is not waiting for.
set -eu
job=${1:?usage: sh update.sh JOB [OPTIONS] FILE}
shift
patience=${PATIENCE:-60} # seconds in which all members of a system job must be ready again
longest=3600             # seconds for which the script waits for a machine to be repaired

say() { echo "$job: $*" >&2; }
inspect() { nomad job inspect -t "{{.$1}}" "$job"; }

# voters prints a template for each allocation that runs or starts, except for workers. A second argument is a further condition.
voters() {
	nomad job allocs -t '{{range .}}{{if and (eq .ClientStatus "running" "pending") (ne .TaskGroup "worker") '"${2:-}"'}}'"$1"'{{println}}{{end}}{{end}}' "$job" | grep .
}

# ask runs a command of gendac in an allocation.
ask() {
	allocation=$1
	shift
	timeout 5 nomad alloc exec -i=false -t=false "$allocation" gendac "$@" 2>/dev/null
}

# each_may_stop succeeds if every voter is ready, and the cluster could do without it.
each_may_stop() {
	ids=$(voters '{{.ID}}') || return 1
	for id in $ids; do
		answer=$(ask "$id" ready) && ask "$id" ok-to-stop "${answer%%:*}" >/dev/null || return 1
	done
}

# are_ready succeeds if the member of each allocation in a list is ready.
are_ready() {
	for id in $1; do
		ask "$id" ready >/dev/null || return 1
	done
}

# has_voter succeeds if a client has a voter that meets a condition.
has_voter() { voters '{{.NodeID}}' "$2" | grep -q "$1"; }

hold_all() {
	released=
	for client in $clients; do
		nomad node eligibility -disable "$client" >/dev/null
	done
}

release() {
	case $released in *"$1"*) return ;; esac
	nomad node eligibility -enable "$1" >/dev/null || exit
	released="$released $1"
}

# release_idle lets Nomad start the members that do not run, such as that of a machine which has returned.
release_idle() {
	for client in $clients; do
		has_voter "$client" '(eq .ClientStatus "running")' || release "$client"
	done
}

is_settled() {
	for client in $released; do
		has_voter "$client" "(eq .JobVersion $wanted)" || return 1
	done
	each_may_stop
}

# await_settled waits for at most $1 seconds until the job has been settled for 10 seconds. Meanwhile it repeats the command $2.
await_settled() {
	began=$(date +%s)
	unsettled_at=$began
	while [ $((unsettled_at - began)) -lt "$1" ]; do
		sleep 2
		if present=$(inspect Version) && [ "$present" != "$wanted" ]; then
			say "version $present has superseded this update"
			exit 1
		fi
		"$2"
		is_settled || unsettled_at=$(date +%s)
		[ $(($(date +%s) - unsettled_at)) -lt 10 ] || return 0
	done
	return 1
}

# roll releases one client after the other. Its arguments are those of await_settled.
roll() {
	for next in $clients; do
		await_settled "$@" || return 1
		say "client $next gets version $wanted"
		release "$next"
	done
	await_settled "$@"
}

update_system_job() {
	clients=$(voters '{{.NodeID}}')
	former=$(inspect Version)
	nomad job run -output "$@" | nomad job validate -json - >/dev/null
	trap 'say "clients may still be ineligible. When all members are ready, run this script again with the job that you want"' EXIT
	trap 'exit 1' HUP INT TERM
	hold_all
	nomad job run -detach "$@"
	wanted=$(inspect Version)
	if roll "$patience" true; then
		trap - EXIT
		return
	fi
	say "a member has not been ready for $patience seconds. The job goes back to version $former, as far as members can be spared"
	hold_all
	nomad job revert -detach "$job" "$former"
	for client in $clients; do
		are_ready "$(voters '{{.ID}}' "(eq .NodeID \"$client\") (eq .JobVersion $wanted)")" || release "$client"
	done
	wanted=$(inspect Version)
	if roll "$longest" release_idle; then
		trap - EXIT
	fi
	exit 1
}

deployment() { nomad job deployments -latest -t "{{.$1}}" "$job"; }

# once_healthy prints the voters that have passed their checks. Nomad does not look at them again.
once_healthy() { voters '{{with .DeploymentStatus}}{{.Healthy}}{{end}} {{.ID}}' '(eq .DesiredStatus "run")' | sed -n 's/^true //p'; }

# update_service_job follows the deployment, and that of Nomad's revert if it fails.
update_service_job() {
	nomad job run -detach "$@"
	wanted=$(inspect Version)
	deadline=$(($(date +%s) + longest))
	while [ "$(date +%s)" -lt "$deadline" ]; do
		sleep 2
		status=$(deployment Status) && [ "$(deployment JobVersion)" = "$(inspect Version)" ] || continue
		case $status in successful | failed | cancelled) break ;; esac
		if are_ready "$(once_healthy)"; then
			[ "$status" != paused ] || nomad deployment resume -detach "$(deployment ID)" || continue
		elif [ "$status" = running ]; then
			say "a server is down"
			nomad deployment pause "$(deployment ID)" || continue
		fi
	done
	[ "$status" = successful ] && [ "$(inspect Version)" = "$wanted" ] && return
	say "version $wanted has not rolled out. See: nomad job status $job"
	exit 1
}

if ! each_may_stop; then
	echo "$job is not updated: a member is down, or cannot be spared. See: nomad alloc exec -job $job gendac doctor" >&2
	exit 1
fi
"update_$(inspect Type)_job" "$@"
