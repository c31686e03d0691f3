# Alert rules for gendac: see ../operate/observability.md. After a change, run: promtool test rules alerts_test.yml
groups:
  - name: gendac
    rules:
      # The second half is for a cluster of which no member reports any more: with OTLP there is no failed scrape to tell.
      - alert: GendacNoLeader
        expr: |
          max by (cluster, member) (gendac_has_leader) == 0
            or (group by (cluster) (last_over_time(gendac_has_leader[1d])) unless group by (cluster) (last_over_time(gendac_has_leader[3m])))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: {{ with $labels.member }}{{ . }} knows no leader, and can be active for nothing.{{ else }}no member reports.{{ end }}"
          description: Start the members that are lost, or repair the network. gendac status on that member says what is missing.

      - alert: GendacQuorumAtRisk
        expr: min by (cluster) (gendac_quorum_spare and gendac_voters > 1) < 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} stops if one more voter is lost."
          description: Bring back the lost voter, or add a witness. Stop no member until then.

      - alert: GendacGroupNotActive
        expr: sum by (cluster, group) (gendac_alarm{name=~"no-candidate|not-active|awaits-command|stop-failed|fence-required|not-promotable|unguarded", running!="true"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $value }} units of {{ $labels.group }} have no active member."
          description: gendac why UNIT says what a unit waits for.

      # Members are not scraped at one instant, and what a dead member has sent by OTLP stays visible for 5 minutes.
      - alert: GendacActiveTwice
        expr: |
          sum by (cluster, group) (gendac_group_active and timestamp(gendac_group_active) > time() - 90)
            > max by (cluster, group) (gendac_group_units)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.group }} has more actives than units."
          description: Compare gendac members on all machines. If two clusters have one name, stop one of them.

      - alert: GendacRedundancyLost
        expr: sum by (cluster, group) (gendac_alarm{name="redundancy-lost"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $value }} units of {{ $labels.group }} lack a standby."
          description: Start a member that may stand by. gendac why UNIT says why none does.

      # The loss of a member raises the epoch once, however many units move.
      - alert: GendacFlapping
        expr: max by (cluster, group) (changes(gendac_group_epoch[15m])) >= 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.group }} was activated {{ $value }} times in 15 minutes."
          description: gendac history has the cause of each move.

      - alert: GendacLeaseMarginLow
        expr: min by (cluster, member) (gendac_lease_margin_seconds / gendac_lease_seconds and gendac_has_leader == 1) < 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.member }} uses more than half of its lease, minute after minute."
          description: Look at gendac_loop_stall_seconds here and on the leader, and at the network. Or raise timing.lease.

      - alert: GendacPeerLags
        expr: max by (cluster, peer) (gendac_peer_lag_entries) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.peer }} is {{ $value }} entries behind the leader."
          description: Look at the disk and the network of that member.

      - alert: GendacDictionaryNearlyFull
        expr: max by (cluster) (gendac_dict_bytes / gendac_dict_limit_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the dictionary is {{ $value | humanizePercentage }} full."
          description: Erase keys, or raise the limit. A full dictionary refuses the writes of applications.

      - alert: GendacSlowFsync
        expr: |
          histogram_quantile(0.99, sum by (cluster, member, le) (rate(gendac_fsync_seconds_bucket[5m]))) > 0.1
            or max by (cluster, member) (gendac_fsync_pending_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the disk of {{ $labels.member }} is slow, or hangs."
          description: Give the state directory a disk of its own. Each failover waits for the disks of a majority.

      # The window keeps the hour running through an election.
      - alert: GendacPausedTooLong
        expr: max by (cluster) (max_over_time(gendac_paused[1m])) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has been paused for an hour."
          description: gendac wishes says who has paused it. gendac resume ends the pause.

      # Without a leader, only the failed scrapes tell.
      - alert: GendacMemberDown
        expr: |
          min by (cluster, peer) (gendac_peer_up) == 0
            or (up{job=~".*gendac.*"} == 0 unless on (job) gendac_leader == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ or $labels.peer $labels.instance }} of {{ or $labels.cluster $labels.job }} is down."
          description: Start it. If it is gone for good, use gendac member remove.

      # For the alarms that have no rule of their own. The severity is that of the alarm. Every member reports those of all members.
      # Only the leader reports crash-loop, so scrapes miss it while the leader itself crashes.
      - alert: GendacAlarmRaised
        expr: |
          max by (cluster, group, name, severity) (
            gendac_alarm{severity!="notice", name!~"no-candidate|not-active|awaits-command|stop-failed|fence-required|not-promotable|unguarded|redundancy-lost"}
              or gendac_alarm{running="true"}
              or max_over_time(gendac_alarm{name="crash-loop"}[1m])
          ) > 0
        for: 1m
        annotations:
          summary: "{{ $labels.cluster }} has the alarm {{ $labels.name }}."
          description: gendac status has the reason and the remedy.

      - alert: GendacMessagesLate
        expr: sum by (cluster, group) (gendac_entities_overdue) > 100
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: {{ $value }} durable messages to {{ $labels.group }} are late."
          description: Their receivers are too slow, or messages wait behind one that fails. gendac hot names the busiest keys.

      - alert: GendacEntitiesSlow
        expr: histogram_quantile(0.9, sum by (cluster, group, le) (rate(gendac_entity_call_seconds_bucket[5m]))) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: a tenth of the calls to {{ $labels.group }} take over a second."
          description: gendac hot names the keys with the longest queues, and gendac_entity_stage_seconds says where the time goes.

      - alert: GendacClockSkew
        expr: max by (cluster, peer) (abs(gendac_peer_clock_skew_seconds)) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the clocks of {{ $labels.peer }} and of the leader differ by {{ $value | humanizeDuration }}."
          description: Repair time synchronisation. Leases do not depend on it; deadlines of wishes, tokens and certificates do.

      - alert: GendacCertificateExpires
        expr: min by (cluster, member, use) (gendac_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the {{ $labels.use }} certificate of {{ $labels.member }} ends within 14 days."
          description: Replace the files. The member reads them again by itself.
