#!/bin/sh
# Updates a job that runs. The arguments after its name are those of "nomad job run":
#   sh update.sh gendac -var image=REGISTRY/gendac:VERSION gendac.nomad.hcl
# Nomad replaces a voter even while another one is down, so this asks "gendac ok-to-stop" first.
# Before 1.11, Nomad goes on with a system job whose new member fails, so this watches such an update and reverts it.
set -eu
job=${1:?usage: sh update.sh JOB [OPTIONS] FILE}
shift
patience=${PATIENCE:-60} # seconds in which a new member must be ready; keep it well below the job's stagger

# voters prints a field of each allocation that runs or starts, except for workers.
voters() {
	nomad job allocs -t '{{range .}}{{if and (eq .ClientStatus "running" "pending") (ne .TaskGroup "worker")}}{{println .'"$1"'}}{{end}}{{end}}' "$job" | grep .
}

# ask runs a command of gendac in an allocation.
ask() {
	allocation=$1
	shift
	nomad alloc exec -i=false -t=false "$allocation" gendac "$@"
}

# each_may_stop succeeds if every voter is ready, and the cluster could do without it.
each_may_stop() {
	ids=$(voters ID) || return 1
	for id in $ids; do
		answer=$(ask "$id" ready) && ask "$id" ok-to-stop "${answer%%:*}" >/dev/null || return 1
	done
}

inspect() { nomad job inspect -t "{{.$1}}" "$job"; }

if ! each_may_stop; then
	echo "$job is not updated: a member is down, or cannot be spared. See: nomad alloc exec -job $job gendac doctor" >&2
	exit 1
fi
[ "$(inspect Type)" = system ] || exec nomad job run "$@"

former=$(inspect Version)
nomad job run -detach "$@"
wanted=$(inspect Version)
well_at=$(date +%s)
deadline=$((well_at + 3600))
while [ $(($(date +%s) - well_at)) -lt "$patience" ]; do
	sleep 2
	if [ "$(inspect Version)" != "$wanted" ] || [ "$well_at" -gt "$deadline" ]; then
		echo "the update was superseded, or has not ended in an hour. See: nomad job status $job" >&2
		exit 1
	fi
	versions=$(voters JobVersion | sort -u)
	if each_may_stop; then
		[ "$versions" != "$wanted" ] || exit 0
		well_at=$(date +%s)
	fi
done
echo "$job goes back to version $former: a member has not been ready for $patience seconds" >&2
nomad job revert -detach "$job" "$former"
exit 1
