package spec_test

// invalidValues has, for each section of docs/reference/spec.md, fields that are refused in its first example. Below each is its error.
var invalidValues = map[string]string{
	"Top level": `
cluster: My Shop
    cluster: "My Shop": a name may not contain 'M': use a-z, 0-9, '.', '_' and '-'
timing: 5s
    timing: "5s": wrong kind of value: expected a mapping, such as {name: value}
electorate: 3
    electorate: "3": wrong kind of value: expected a mapping, such as {name: value}
members: {}
    members: there are none
member_types: {m1: {open: true}}
    member_types.m1: a member has this name: rename one of them
applications: [till]
    applications: wrong kind of value: expected a mapping, such as {name: value}
roles: {till: [stock]}
    roles.till: an application has this name too: rename one of them
groups: {name: till}
    groups: wrong kind of value: expected a list, such as [a, b]
move_budget: 0
    move_budget: "0": neither a number from 1 on nor a part such as 10%
max_lost: -1
    max_lost: "-1": may not be negative
max_lost: 2, resume_below: 3
    resume_below: "3": must be from 1 to max_lost (2)
modes: {maintenance: [printer]}
    modes.maintenance[0]: "printer": unknown group or role: it is under neither groups nor roles
trust_refusals: maybe
    trust_refusals: "maybe": neither true nor false
`,
	"`timing`": `
heartbeat: 200ms
    timing.heartbeat: "200ms": may be at most a quarter of election (500ms), so 125ms
election: 10
    timing.election: "10": not a duration: write a number and a unit, such as 500ms, 5s or 2m
lease: 2s
    timing.lease: "2s": longer than the failover margin allows: lease + clock_margin (400ms) may be at most start_after (1.3s)
clock_margin: 100ms
    timing.clock_margin: "100ms": must be at least a fifth of lease (1s), so 200ms: clocks that are being corrected run up to 8.3% fast or slow
start_after: 1s
    timing.lease: "1s": longer than the failover margin allows: lease + clock_margin (200ms) may be at most start_after (1s)
settle: 0s
    timing.settle: "0s": must be more than zero; leave it out for the default
`,
	"`electorate`": `
expect: 6
    electorate.expect: "6": must be from 1 to the number of members (5)
max_voters: -1
    electorate.max_voters: "-1": must be at least 1
forget_after: 1s
    electorate.forget_after: "1s": must be at least four times timing.election, so 2s
`,
	"`members`": `
addr: m1
    members.m1.addr: "m1": not host:port
witness: maybe
    members.m1.witness: "maybe": neither true nor false
witness: true
    members.m1: a witness runs nothing: take its type and capacity out
type: m2
    members.m1.type: "m2": a member has this name: rename one of them
labels: {zone: ""}
    members.m1.labels.zone: is empty: give it a value, or leave it out
capacity: {cpu: 1.5}
    members.m1.capacity.cpu: "1.5": not a whole number
`,
	"`member_types`": `
open: false, max: 5
    member_types.worker.open: "false": max and forget_after are for an open type: say open: true, or leave them out
open: false, votes: true
    member_types.worker.votes: "true": is for an open type: say open: true
open: false, thin: true
    member_types.worker.thin: "true": is for an open type: say open: true
open: true, votes: true, thin: true
    member_types.worker.thin: "true": a member without a replica cannot vote: give votes: true to another type
open: true, max: -1
    member_types.worker.max: "-1": want 1 to 10000
open: true, forget_after: 1s
    member_types.worker.forget_after: "1s": must be at least four times timing.election, so 2s
`,
	"`applications`": `
failover: quick
    applications.printer.failover: "quick": neither safe nor fast
restarts: -1
    applications.printer.restarts: "-1": may not be negative
within: 10
    applications.printer.within: "10": not a duration: write a number and a unit, such as 500ms, 5s or 2m
start_timeout: 9000h
    applications.printer.start_timeout: "9000h": may not be negative or longer than a year
stop_timeout: -1s
    applications.printer.stop_timeout: "-1s": may not be negative or longer than a year
drain_timeout: 1m
    applications.printer.drain_timeout: "1m": is only for Go code: a process finishes its work within stop_timeout
call_grace: -1s
    applications.printer.call_grace: "-1s": may not be negative or longer than a year
check: {interval: 1s}
    applications.printer.check: does not say how to ask the process: give command, connect or get
check: {command: [""]}
    applications.printer.check.command[0]: the path of the command is empty
check: {connect: localhost}
    applications.printer.check.connect: "localhost": not host:port
check: {get: "localhost:631"}
    applications.printer.check.get: "localhost:631": not an address such as http://127.0.0.1:8080/health
check: {interval: 0s}
    applications.printer.check.interval: "0s": must be more than zero; leave it out for the default
check: {connect: "127.0.0.1:631", interval: 1s, timeout: 2s}
    applications.printer.check.timeout: "2s": may be at most interval (1s)
check: {connect: "127.0.0.1:631", failures: -1}
    applications.printer.check.failures: "-1": want 1 to 1000
check: {connect: "127.0.0.1:631", grace: 10}
    applications.printer.check.grace: "10": not a duration: write a number and a unit, such as 500ms, 5s or 2m
restart: always
    applications.printer.restart: "always": none of permanent, transient and temporary
on_stop_failure: ignore
    applications.printer.on_stop_failure: "ignore": neither hold nor continue
on_stop_failure: hold, failover: fast
    applications.printer.on_stop_failure: "hold": does not go with failover: fast, which does not wait for a stop
on_failure: reboot
    applications.printer.on_failure: "reboot": neither move nor stop_member
config: {dir: "/data/${uint}"}
    applications.printer.config: "${uint}": is none of ${unit}, ${copy} and ${member}: write $$ for a dollar
command: [""]
    applications.printer.command[0]: the path of the command is empty
dir: [/var/spool]
    applications.printer.dir: wrong kind of value: expected a single one, not a list or a mapping
env: {GENDAC_ROLE: active}
    applications.printer.env.GENDAC_ROLE: names that begin with GENDAC_ are given by the member
env_from: [A=B]
    applications.printer.env_from[0]: "A=B": not the name of a variable: write NAME, PREFIX* for all that begin so, or * for all
env_files: {PASSWORD: secret.txt}
    applications.printer.env_files.PASSWORD: "secret.txt": not an absolute path
env_files: {PASSWORD: /run/secret}, env: {PASSWORD: x}
    applications.printer.env_files.PASSWORD: is under env too
user: [printer]
    applications.printer.user: wrong kind of value: expected a single one, not a list or a mapping
umask: rwx
    applications.printer.umask: "rwx": not an octal mask: write it as 022, 027 or 077
limits: 1024
    applications.printer.limits: "1024": wrong kind of value: expected a mapping, such as {name: value}
limits: {nofile: 3}
    applications.printer.limits.nofile: "3": want 16 to 1073741824
limits: {nproc: 0}
    applications.printer.limits.nproc: "0": want 1 to 1073741824
limits: {memory: 5 GB}
    applications.printer.limits.memory: "5 GB": not a size: write a whole number and KiB, MiB or GiB, such as 512MiB, or a number of bytes
limits: {core: none}
    applications.printer.limits.core: "none": not a size: write a whole number and KiB, MiB or GiB, such as 512MiB, or a number of bytes
reload_signal: SIGKILL
    applications.printer.reload_signal: "SIGKILL": none of HUP, USR1 and USR2
vip: 10.0.0.7
    applications.printer.vip: "10.0.0.7": wrong kind of value: expected a mapping, such as {name: value}
vip: {address: printer.example}
    applications.printer.vip.address: "printer.example": not an address such as 10.0.0.7/24 or fd00::7/64
vip: {address: 127.0.0.2}
    applications.printer.vip.address: "127.0.0.2": no address at which others can reach one machine
vip: {address: 10.0.0.7, interface: "eth0:1/a"}
    applications.printer.vip.interface: "eth0:1/a": not the name of an interface: it has at most 15 bytes, and no space or slash
vip: {address: 10.0.0.7}, failover: fast
    applications.printer.failover: "fast": does not go with vip: two members could have the address for a moment
on_lost: [/bin/umount, "a\0"]
    applications.printer.on_lost[1]: "a\x00": holds a zero byte, which no process can be given
on_lost: [/bin/true], failover: fast
    applications.printer.failover: "fast": does not go with on_stop and on_lost: the successor would start before they have run
ready: {}
    applications.printer.ready: does not say how to ask the process: give command, connect or get
ready: {command: [""]}
    applications.printer.ready.command[0]: the path of the command is empty
ready: {connect: localhost}
    applications.printer.ready.connect: "localhost": not host:port
ready: {get: "localhost:631"}
    applications.printer.ready.get: "localhost:631": not an address such as http://127.0.0.1:8080/health
stop: {}
    applications.printer.stop: does not say how: give signal or command
stop: {signal: KILL}
    applications.printer.stop.signal: "KILL": none of TERM, INT, QUIT, HUP, USR1, USR2, WINCH
stop: {command: [""]}
    applications.printer.stop.command[0]: the path of the command is empty
on_start: [""]
    applications.printer.on_start[0]: the path of the command is empty
on_stop: [""]
    applications.printer.on_stop[0]: the path of the command is empty
command: null, ocf: IPaddr2
    applications.printer.ocf: "IPaddr2": not provider:agent, such as heartbeat:IPaddr2
promotable: true
    applications.printer.promotable: belongs to ocf: other services have promote and demote
systemd: cups
    applications.printer.command: does not go with systemd: take one of the two out
promote: [ctl]
    applications.printer.demote: is missing: promote needs it
demote: [ctl]
    applications.printer.promote: is missing: demote needs it
follow: [ctl]
    applications.printer.follow: needs promote and demote
probe: {interval: 1s}
    applications.printer.probe.command: is missing
probe: {command: [ctl], timeout: -1s}
    applications.printer.probe.timeout: "-1s": may not be negative or longer than a year
command: null, postgres: {directory: db}
    applications.printer.postgres.directory: "db": want an absolute path
command: null, redis: {directory: /db, password_file: pw}
    applications.printer.redis.password_file: "pw": want an absolute path
command: null, redis: {directory: /db, password_file: /pw, bin: bin}
    applications.printer.redis.bin: "bin": want an absolute path
command: null, redis: {directory: /db, password_file: /pw, port: -1}
    applications.printer.redis.port: "-1": want 1 to 65535
command: null, redis: {directory: /db, password_file: /pw, settings: {appendonly: "no"}}
    applications.printer.redis.settings.appendonly: is not for you to set: the roles depend on it
command: null, postgres: {directory: /db, password_file: /pw, synchronous: true, settings: {synchronous_commit: local}}
    applications.printer.postgres.settings.synchronous_commit: "local": does not go with synchronous: write on or remote_apply
command: null, postgres: {directory: /db, password_file: /pw, hba: [trust]}
    applications.printer.postgres.hba[0]: "trust": not a line of pg_hba.conf, such as: host all all 10.0.0.0/8 scram-sha-256
command: null, postgres: {directory: /db, password_file: /pw, initdb: [-k]}
    applications.printer.postgres.initdb[0]: "-k": want a long option such as --locale=C, but not --pgdata, --username or --waldir
`,
	"`groups`": `
fence_required: true
    groups[0].fence_required: the group has no fence
fence_timeout: 2h
    groups[0].fence_timeout: "2h": may not be negative or longer than an hour
name: My Sales
    groups[0].name: "My Sales": a name may not contain 'M': use a-z, 0-9, '.', '_' and '-'
copies: 0
    groups[0].copies: "0": must be at least 1; take the group out if it is not to run
copies: 100001
    groups[0].copies: "100001": too many units: the groups before it have 0, and all groups together may have 100000
on: [m1, m1]
    groups[0].on[1]: "m1": duplicate slot: the member is a candidate of this group already
run: [nobody]
    groups[0].run[0]: "nobody": unknown application or role: it is under neither applications nor roles
run: null
    groups[0].run: names no application: give the group run, or one of pair, singleton, pool and each_member
standby: 5
    groups[0].on: too few members: beside the active one 4 can stand by, and the group wants 5 standbys
standby: 1, standby_run: [till, till]
    groups[0].standby_run[1]: "till": duplicate slot: the application is in this list already
standby_run: [till]
    groups[0].standby_run: the group has no standbys: give their number under standby too
standby: 1, standby_on: [nobody]
    groups[0].standby_on[0]: "nobody": unknown member: it is not under members, and no member is of this type
packed: maybe
    groups[0].packed: "maybe": neither true nor false
exclusive: 1
    groups[0].exclusive: "1": neither true nor false
one_role: true
    groups[0].one_role: the group has no standbys: give their number under standby too
spares: -1
    groups[0].spares: "-1": may not be negative
spares: {min: 3, max: 1}
    groups[0].spares.max: "1": must be at least min
priority: high
    groups[0].priority: "high": not a whole number
spread: rack
    groups[0].spread: "rack": unknown label: no member has it under labels
uses: {disk: 1}
    groups[0].uses.disk: "1": unknown capacity: no member has it under capacity
failover: fast
    groups[0].failover: "fast": a group may have manual here; safe and fast are for its applications
failover: manual, packed: false
    groups[0].packed: does not go with failover: manual: the unit would go to a better member by itself
fence: [""]
    groups[0].fence[0]: the path of the command is empty
failover_delay: always
    groups[0].failover_delay: "always": not a duration: write a number and a unit, such as 500ms, 5s or 2m
max_lag: 5s
    groups[0].max_lag: the group has no standbys: give their number under standby too
rebalance_after: 5m, failover: manual
    groups[0].rebalance_after: does not go with failover: manual: the unit would go to another member by itself
return_after: 5
    groups[0].return_after: "5": not a duration: write a number and a unit, such as 500ms, 5s or 2m
min_healthy: -1s
    groups[0].min_healthy: "-1s": may not be negative or longer than a year
viewable: maybe
    groups[0].viewable: "maybe": neither true nor false
placement: ByRack
    groups[0].placement: "ByRack": a name may not contain 'B': use a-z, 0-9, '.', '_' and '-'
placement: by_rack, packed: false
    groups[0].packed: "false": does not go with placement: what runs stays where the function has placed it
at_standby: tills
    groups[0].at_standby: "tills": unknown group: no group with candidates of its own has that name
at_spares: sales
    groups[0].at_spares: "sales": unknown group: no group with candidates of its own has that name
at_standby: desk, on: [m1, m2]
    groups[0].on: does not go with at_standby: the other group says who the candidates are
phases: [warm]
    groups[0].phases: printer is an OS process, which cannot be told of a phase: take one of the two out
phases: [warm], ordered: true
    groups[0].ordered: "true": does not go with phases, for which all applications start together
phases: [warm, warm]
    groups[0].phases[1]: "warm": stands here twice
config: {limit: 5}
    groups[0].config.limit: "5": wrong kind of value: expected a mapping, such as {name: value}
config: {nobody: {limit: 5}}
    groups[0].config.nobody: the group runs no application of this name: name the application, and under it its keys
standby: 1, replace_after: 1m, floor: 2
    groups[0].floor: "2": must be from 1 to standby (1), or no place could ever be empty
replace_after: 1m
    groups[0].replace_after: the group has no standbys: give their number under standby too
preempt: true
    groups[0].preempt: belongs to uses: a unit that uses no capacity finds room without it
needs: [shop]
    groups[0].needs[0]: "shop": unknown group: it is not under groups
copies: 2, needs: [audit/same]
    groups[0].needs[0]: "audit/same": audit has other copies than sales: give both the same number of copies, or write audit to need all of its units
needs: [audit], start_before: [audit]
    groups[0]: "sales": waits for itself by needs and start_before, and would never start: sales after audit after sales
pinned: true, copies: 2
    groups[0].copies: does not go with pinned: it has one unit on each member, which stays there
types: [master]
    groups[0].types[0]: "master": unknown type: no member has it under type
singleton: [till]
    groups[0].run: does not go with singleton: singleton names the applications
run: null, singleton: [till], standby: 1
    groups[0].standby: does not go with singleton: it has none; for a standby write run in place of singleton
members: [m1, m2]
    groups[0].members: belongs to a pair: give pair too, or name the candidates under on
run: null, members: [m1], pair: {active: [till]}
    groups[0].members: too few members: beside the active one 0 can stand by, and the group wants 1 standby
pair: {active: [till]}
    groups[0].run: does not go with pair: name the applications under pair.active
run: null, pair: {active: []}
    groups[0].pair.active: names no application
run: null, pair: {active: [till], standby: [stock]}
    groups[0].pair.standby[0]: "stock": stands by for nothing: pair.active does not name it
run: null, pool: {active: 3, run: [till]}, copies: 3
    groups[0].copies: does not go with pool: their number is pool.active
run: null, pool: {run: [till]}
    groups[0].pool.active: is missing: say how many members are active
run: null, pool: {active: 3, spare: -1, run: [till]}
    groups[0].pool.spare: "-1": may not be negative
run: null, pool: {active: 3}
    groups[0].pool.run: names no application
run: null, each_member: [till], packed: true
    groups[0].packed: does not go with each_member: it has one unit on each member, which stays there
`,
}
