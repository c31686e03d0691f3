package model

import "slices"

// To add an alarm, give it a name and a row below, and a row in docs/operate/alarms.md. Code asks a kind for its properties, and keeps no list of names.
// Tests compare the manual, the alert rules and the dashboard with this table.

// The severities of alarms.
const (
	Critical = "critical" // something is down or unsafe
	Warning  = "warning"  // the next fault may cause downtime
	Notice   = "notice"   // nobody has to act now
)

// The names of the leader's alarms.
const (
	AlarmNoCandidate     = "no-candidate"
	AlarmNotActive       = "not-active"
	AlarmAwaitsCommand   = "awaits-command"
	AlarmStopFailed      = "stop-failed"
	AlarmFenceRequired   = "fence-required"
	AlarmNotPromotable   = "not-promotable"
	AlarmActiveElsewhere = "active-elsewhere"
	AlarmUnguarded       = "unguarded"
	AlarmOverdue         = "overdue"
	AlarmMassFailure     = "mass-failure"
	AlarmRedundancyLost  = "redundancy-lost"
	AlarmCannotStart     = "cannot-start"
	AlarmCrashLoop       = "crash-loop"
	AlarmProbeFailing    = "probe-failing"
	AlarmWritesDiverged  = "writes-diverged"
	AlarmStopUnclean     = "stop-unclean"
	AlarmFewSpares       = "few-spares"
	AlarmOutdated        = "outdated"
	AlarmFenceFailed     = "fence-failed"
	AlarmNotPreferred    = "not-preferred"
	AlarmMisplaced       = "misplaced"
	AlarmHeld            = "held"
)

// The names of the alarms that each member raises by itself.
const (
	AlarmSecondCluster    = "second-cluster"
	AlarmNamesake         = "namesake"
	AlarmStillListening   = "still-listening"
	AlarmDiskStalled      = "disk-stalled"
	AlarmRecordUnreadable = "record-unreadable"
	AlarmDirectoryGone    = "directory-gone"
	AlarmRecordsMissing   = "records-missing"
	AlarmMemberOutdated   = "member-outdated"
	AlarmFileNotApplied   = "file-not-applied"
	AlarmDictionaryFull   = "dictionary-full"
	AlarmCertificate      = "certificate"
	AlarmMessageFailing   = "message-failing"
	AlarmMessageParked    = "message-parked"
	AlarmMessageStranded  = "message-stranded"
	AlarmEntityStuck      = "entity-stuck"
	AlarmIDsCutShort      = "ids-cut-short"
	AlarmEntitiesEvicted  = "entities-evicted"
	AlarmMemoryShort      = "memory-short"
	AlarmStoreFailing     = "store-failing"
	AlarmStoreLostWrites  = "store-lost-writes"
	AlarmGroupFailing     = "group-failing"
	AlarmGroupDiverged    = "group-diverged"
	AlarmGroupStuck       = "group-stuck"
	AlarmGroupDegraded    = "group-degraded"
	AlarmGroupUnavailable = "group-unavailable"
	AlarmPaused           = "paused"
	AlarmMemberProblem    = "member-problem"
	AlarmDiscovery        = "discovery"
	AlarmServices         = "services"
	AlarmLabels           = "labels"
	AlarmUnreachable      = "unreachable"
	AlarmReadWaiting      = "read-waiting"
	AlarmActorHung        = "actor-hung"
	AlarmActorSlow        = "actor-slow"
	AlarmActorDown        = "actor-down"
	AlarmMailboxFull      = "mailbox-full"
	AlarmCPUStarved       = "cpu-starved"
	AlarmRestartLoop      = "restart-loop"
	AlarmThinVoter        = "thin-voter"
	AlarmTrialFailed      = "trial-failed"
	AlarmCallsFailing     = "calls-failing"
	AlarmCallsUnanswered  = "calls-unanswered"
	AlarmKeyFailing       = "key-failing"
	AlarmStoreUnopened    = "store-unopened"
	AlarmTypeChanged      = "type-changed"
	AlarmStateDrifts      = "state-drifts"
	AlarmStateTooNew      = "state-too-new"
)

// The names of the doctor's findings.
const (
	AlarmNoLeader       = "no-leader"
	AlarmThinMajority   = "thin-majority"
	AlarmSinglePoint    = "single-point"
	AlarmSilent         = "silent"
	AlarmLink           = "link"
	AlarmCannotRestart  = "cannot-restart"
	AlarmClock          = "clock"
	AlarmDisk           = "disk"
	AlarmVersions       = "versions"
	AlarmSpecifications = "specifications"
	AlarmTiming         = "timing"
	AlarmTightTiming    = "tight-timing"
	AlarmOneVoter       = "one-voter"
	AlarmNotRunning     = "not-running"
	AlarmNetworkTrusted = "network-trusted"
	AlarmAsynchronous   = "asynchronous"
	AlarmTwoSecrets     = "two-secrets"
)

// An AlarmKind is what all alarms of one name have in common.
type AlarmKind struct {
	Name     string
	Severity string
	// UnitDown says that the alarm's unit has no running active, unless the alarm says Running. Ask Alarm.UnitDown.
	UnitDown bool
	// NeedsOperator says that the alarm lasts until members, specification or wishes change, or a backoff ends.
	NeedsOperator bool
	// Passing says that the warning mostly ends by itself, so the doctor reports it only after some minutes.
	Passing bool
	// Remedy says what to do, with UNIT for the unit. It is empty if each alarm says that itself.
	Remedy string
	// StopsRollout says that the alarm's member cannot serve the alarm's group, so the other candidates should not stop.
	StopsRollout bool
}

var alarmKinds = []AlarmKind{
	{
		Name: AlarmNoCandidate, Severity: Critical, UnitDown: true, NeedsOperator: true,
		Remedy: "start a candidate, or fix the failure and run: gendac clear UNIT",
	},
	{Name: AlarmNotActive, Severity: Critical, UnitDown: true, Remedy: "if it lasts, run: gendac why UNIT"},
	{Name: AlarmAwaitsCommand, Severity: Critical, UnitDown: true, NeedsOperator: true},
	{Name: AlarmStopFailed, Severity: Critical, UnitDown: true},
	{Name: AlarmFenceRequired, Severity: Critical, UnitDown: true},
	{Name: AlarmNotPromotable, Severity: Critical, UnitDown: true},
	{Name: AlarmActiveElsewhere, Severity: Critical, Remedy: "if it lasts, demote or stop the service there by hand"},
	{Name: AlarmUnguarded, Severity: Critical, UnitDown: true},
	{Name: AlarmOverdue, Severity: Critical, Remedy: "look at that member: is its process stopped, or its machine too busy?"},
	{Name: AlarmMassFailure, Severity: Critical},
	{Name: AlarmRedundancyLost, Severity: Warning, Passing: true, Remedy: "start a member that may stand by; for the reason: gendac why UNIT"},
	{Name: AlarmCannotStart, Severity: Warning, NeedsOperator: true, Remedy: "install or repair it there: the member notices that within seconds"},
	{Name: AlarmCrashLoop, Severity: Warning, Remedy: "find the cause in the logs of those members; the alarm ends with their graceful restart, or after five minutes without a crash"},
	{Name: AlarmProbeFailing, Severity: Warning, Remedy: "run the probe by hand on that member, and repair the service or the probe"},
	{Name: AlarmStopUnclean, Severity: Warning, Remedy: "release what the service still holds on that member; for a systemd unit, then run systemctl reset-failed"},
	{
		Name: AlarmWritesDiverged, Severity: Warning, NeedsOperator: true,
		Remedy: "unless the database is synchronous, and so has acknowledged none of them, repeat on the active the writes that it lacks; then move that copy out of the database's directory, or remove it",
	},
	{Name: AlarmFewSpares, Severity: Warning, Passing: true, Remedy: "start more members of this group"},
	{Name: AlarmOutdated, Severity: Warning, Passing: true},
	{Name: AlarmFenceFailed, Severity: Warning, Passing: true, Remedy: "try the command by hand on the member that leads, and correct it"},
	{Name: AlarmNotPreferred, Severity: Notice, Remedy: "fix the failure there, and then run: gendac clear UNIT"},
	{Name: AlarmMisplaced, Severity: Notice, Remedy: "correct the placement function of the program"},
	{Name: AlarmHeld, Severity: Notice, Remedy: "wait; for the reason: gendac wishes"},

	{Name: AlarmSecondCluster, Severity: Critical},
	{Name: AlarmNamesake, Severity: Warning, Remedy: "stop that process; if it is the right one, stop the other, or correct the address in the specification"},
	{Name: AlarmStillListening, Severity: Critical, Remedy: "stop the service on that member, and give the application an on_stop that ends it, and a probe"},
	{Name: AlarmDiskStalled, Severity: Critical},
	{Name: AlarmRecordUnreadable, Severity: Critical},
	{Name: AlarmDirectoryGone, Severity: Critical, Remedy: "take a backup now; then restart the members that say this, one at a time"},
	{Name: AlarmRecordsMissing, Severity: Warning, Passing: true},
	{Name: AlarmMemberOutdated, Severity: Critical},
	{Name: AlarmFileNotApplied, Severity: Warning, Remedy: "if that file is right: gendac apply -f FILE; else start the members with the right one"},
	{Name: AlarmDictionaryFull, Severity: Warning},
	{Name: AlarmCertificate, Severity: Warning},
	{Name: AlarmMessageFailing, Severity: Warning},
	{Name: AlarmMessageParked, Severity: Critical, NeedsOperator: true},
	{Name: AlarmMessageStranded, Severity: Warning},
	{Name: AlarmEntityStuck, Severity: Warning},
	{Name: AlarmIDsCutShort, Severity: Warning},
	{Name: AlarmEntitiesEvicted, Severity: Notice},
	{Name: AlarmMemoryShort, Severity: Warning},
	{Name: AlarmStoreFailing, Severity: Critical, StopsRollout: true},
	{Name: AlarmStoreLostWrites, Severity: Critical, NeedsOperator: true},
	{Name: AlarmGroupFailing, Severity: Critical, Remedy: "correct the group's behaviour or its storage; a declared group restarts by itself, and any other with its member"},
	{
		Name: AlarmGroupDiverged, Severity: Critical, NeedsOperator: true,
		Remedy: "if a release lacks a field, start one that has it; if a release has changed what requests do, start the former one; " +
			"otherwise choose the state that counts, of a member that serves if there is one: gendac group adopt GROUP --from MEMBER; " +
			"then make the behaviour deterministic",
	},
	{
		Name: AlarmGroupStuck, Severity: Critical, NeedsOperator: true,
		Remedy: "restart these members with their disks; if an entry is named, with a release whose function returns for that request",
	},
	{Name: AlarmGroupDegraded, Severity: Warning, Remedy: "start these members, with a program that opens the group at its start"},
	{Name: AlarmGroupUnavailable, Severity: Critical, Remedy: "start these members with their disks and a program that opens the group, or restore a backup; if no program needs it: gendac group retire GROUP"},
	{Name: AlarmPaused, Severity: Notice, Remedy: "to end the pause: gendac resume"},
	{Name: AlarmMemberProblem, Severity: Warning},
	{Name: AlarmDiscovery, Severity: Warning},
	{Name: AlarmServices, Severity: Warning},
	{Name: AlarmLabels, Severity: Warning},
	{Name: AlarmUnreachable, Severity: Critical, Remedy: "let these members reach each other's addresses: look at the firewall and the network between them"},
	{Name: AlarmReadWaiting, Severity: Critical, Remedy: "start the servers, or repair the network; in the program, call Follow first, or use Fetch or ScanContext"},
	{Name: AlarmActorSlow, Severity: Warning, Remedy: "wait, or shorten that code; HangAfter sets a limit"},
	{Name: AlarmActorHung, Severity: Warning, Remedy: "correct the code that blocks; restart that member to free what the actor holds"},
	{
		Name: AlarmActorDown, Severity: Critical, NeedsOperator: true,
		Remedy: "repair the actor's provider, or restart that member",
	},
	{Name: AlarmMailboxFull, Severity: Warning, Remedy: "slow the senders down, or make the handler faster; if it is only a burst, give the members more memory"},
	{Name: AlarmCPUStarved, Severity: Warning},
	{Name: AlarmRestartLoop, Severity: Warning},
	{Name: AlarmThinVoter, Severity: Warning, Remedy: "start three servers; until they vote, keep this member and its data directory"},
	{Name: AlarmTrialFailed, Severity: Warning, StopsRollout: true, Remedy: "roll back, or roll out a corrected revision"},
	{Name: AlarmCallsFailing, Severity: Critical, StopsRollout: true, Remedy: "after a new release, roll back; otherwise repair what the error names"},
	{Name: AlarmCallsUnanswered, Severity: Notice, Remedy: "nothing, if the callers wait at an idle queue or a lock; otherwise repair the behaviour, or roll back"},
	{Name: AlarmKeyFailing, Severity: Warning, Remedy: "look at that key with gendac entity, and correct its state, its handler or its callers"},
	{Name: AlarmStoreUnopened, Severity: Warning, StopsRollout: true, Remedy: "correct this process's connection to the store, or roll back"},
	{Name: AlarmTypeChanged, Severity: Warning, StopsRollout: true, Remedy: "roll back, and correct the program as the alarm says"},
	{Name: AlarmStateTooNew, Severity: Critical, Remedy: "roll out a release that has the migration"},
	{Name: AlarmStateDrifts, Severity: Warning, Remedy: "correct the program as the alarm says"},

	{Name: AlarmNoLeader, Severity: Critical},
	{Name: AlarmThinMajority, Severity: Warning},
	{Name: AlarmSinglePoint, Severity: Warning},
	{Name: AlarmSilent, Severity: Warning},
	{Name: AlarmLink, Severity: Warning},
	{Name: AlarmCannotRestart, Severity: Warning, NeedsOperator: true},
	{Name: AlarmClock, Severity: Warning},
	{Name: AlarmDisk, Severity: Warning},
	{Name: AlarmVersions, Severity: Warning},
	{Name: AlarmSpecifications, Severity: Warning},
	{Name: AlarmAsynchronous, Severity: Warning, Remedy: "apply the specification again, which makes the database synchronous; or with synchronous: false, to accept the loss"},
	{Name: AlarmTiming, Severity: Warning},
	{Name: AlarmTightTiming, Severity: Notice},
	{Name: AlarmOneVoter, Severity: Notice},
	{Name: AlarmNotRunning, Severity: Notice},
	{Name: AlarmNetworkTrusted, Severity: Notice, Remedy: "unless only members reach those addresses, turn a secret on: see docs/operate/security.md"},
	{Name: AlarmTwoSecrets, Severity: Notice, Remedy: "finish the change: when all members have both, give them only the new one"},
}

// AlarmKinds returns all kinds that this release knows.
func AlarmKinds() []AlarmKind { return slices.Clone(alarmKinds) }

// AlarmKindOf returns the kind of a name. An unknown name, as a leader of a later release may send, is a warning.
func AlarmKindOf(name string) AlarmKind {
	for _, kind := range alarmKinds {
		if kind.Name == name {
			return kind
		}
	}
	return AlarmKind{Name: name, Severity: Warning}
}

// An Alarm says that a unit, or the cluster, is worse off than the specification wants. Unit is zero for the cluster.
type Alarm struct {
	Unit Unit   `json:"unit,omitzero"`
	Name string `json:"name"`
	Why  string `json:"why"`
	// Running is set if the kind says UnitDown and the unit's active runs nevertheless, as when only a standby is not promotable.
	Running bool `json:"running,omitempty"`
}

// Kind returns the properties of the alarm's name.
func (a Alarm) Kind() AlarmKind { return AlarmKindOf(a.Name) }

// UnitDown says whether the alarm means that its unit has no running active.
func (a Alarm) UnitDown() bool { return a.Kind().UnitDown && !a.Running }

// String returns the alarm in one line.
func (a Alarm) String() string {
	if a.Unit == (Unit{}) {
		return a.Name + ": " + a.Why
	}
	return a.Unit.String() + ": " + a.Name + ": " + a.Why
}
