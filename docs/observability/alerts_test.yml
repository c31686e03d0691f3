# Run: promtool test rules alerts_test.yml
# In each test no alert fires at first, and then exactly those that are listed.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: "NoLeader: an election does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_has_leader{cluster="c", member="a1"}', values: '1 0x40'}
      - {series: 'gendac_has_leader{cluster="c", member="b1"}', values: '1 1 0 1x40'}
    promql_expr_test:
      - {eval_time: 30s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 1m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacNoLeader", severity="critical", cluster="c", member="a1"}'}

  - name: "NoLeader: all members that send by OTLP have died"
    interval: 1m
    input_series:
      - {series: 'gendac_has_leader{cluster="c", member="a1"}', values: '1 1'}
      - {series: 'gendac_has_leader{cluster="c", member="b1"}', values: '1 1'}
      - {series: 'gendac_has_leader{cluster="d", member="a1"}', values: '1 1'}
      - {series: 'gendac_has_leader{cluster="d", member="b1"}', values: '1x40'}
    promql_expr_test:
      - {eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 30m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacNoLeader", severity="critical", cluster="c"}'}

  - name: "GroupNotActive: a standby that is not promotable does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_alarm{cluster="c", member="a1", group="down", name="not-promotable", severity="critical"}', values: '1x40'}
      - {series: 'gendac_alarm{cluster="c", member="a1", group="up", name="not-promotable", severity="critical", running="true"}', values: '1x40'}
    promql_expr_test:
      - {eval_time: 0s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 1m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacGroupNotActive", severity="critical", cluster="c", group="down"}'}
          - {value: 1, labels: '{alertname="GendacAlarmRaised", severity="critical", cluster="c", group="up", name="not-promotable"}'}

  - name: "QuorumAtRisk: a single member does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_quorum_spare{cluster="c", member="a1"}', values: '1 0x40'}
      - {series: 'gendac_voters{cluster="c", member="a1"}', values: '3x40'}
      - {series: 'gendac_quorum_spare{cluster="solo", member="a1"}', values: '0x40'}
      - {series: 'gendac_voters{cluster="solo", member="a1"}', values: '1x40'}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 6m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacQuorumAtRisk", severity="warning", cluster="c"}'}

  - name: "GroupNotActive: the reason may change"
    interval: 30s
    input_series:
      - {series: 'gendac_alarm{cluster="c", member="a1", group="pair", name="not-active", severity="critical"}', values: '_ 1 stale'}
      - {series: 'gendac_alarm{cluster="c", member="a1", group="pair", name="no-candidate", severity="critical"}', values: '_ _ 1x40'}
    promql_expr_test:
      - {eval_time: 30s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 1m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacGroupNotActive", severity="critical", cluster="c", group="pair"}'}

  - name: "ActiveTwice: the last value of a dead member does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_group_units{cluster="c", member="a1", group="pair"}', values: '1x40'}
      - {series: 'gendac_group_active{cluster="c", member="a1", group="pair"}', values: '1x40'}
      - {series: 'gendac_group_active{cluster="c", member="b1", group="pair"}', values: '0 1x40'}
      - {series: 'gendac_group_units{cluster="c", member="a1", group="moved"}', values: '1x40'}
      - {series: 'gendac_group_active{cluster="c", member="a1", group="moved"}', values: '0 1x40'}
      - {series: 'gendac_group_active{cluster="c", member="c1", group="moved"}', values: '1'}
    promql_expr_test:
      - {eval_time: 2m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 3m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacActiveTwice", severity="critical", cluster="c", group="pair"}'}

  - name: "RedundancyLost: a restart does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_alarm{cluster="c", member="a1", group="pair", name="redundancy-lost", severity="warning"}', values: '1x40'}
      - {series: 'gendac_alarm{cluster="c", member="a1", group="restarted", name="redundancy-lost", severity="warning"}', values: '1x6 stale'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacRedundancyLost", severity="warning", cluster="c", group="pair"}'}

  - name: "Flapping: each member tells of the same moves"
    interval: 30s
    input_series:
      - {series: 'gendac_group_epoch{cluster="c", member="a1", group="pair"}', values: '100+1x5'}
      - {series: 'gendac_group_epoch{cluster="c", member="b1", group="pair"}', values: '100+1x5'}
    promql_expr_test:
      - {eval_time: 2m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 3m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacFlapping", severity="warning", cluster="c", group="pair"}'}

  - name: "LeaseMarginLow: one bad minute does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_lease_margin_seconds{cluster="c", member="a1"}', values: '1.5x40'}
      - {series: 'gendac_lease_seconds{cluster="c", member="a1"}', values: '4x40'}
      - {series: 'gendac_has_leader{cluster="c", member="a1"}', values: '1x40'}
      - {series: 'gendac_lease_margin_seconds{cluster="c", member="b1"}', values: '3.9x8 0 0 3.9x30'}
      - {series: 'gendac_lease_seconds{cluster="c", member="b1"}', values: '4x40'}
      - {series: 'gendac_has_leader{cluster="c", member="b1"}', values: '1x40'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacLeaseMarginLow", severity="warning", cluster="c", member="a1"}'}

  - name: "PeerLags: a member that catches up does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_peer_lag_entries{cluster="c", member="a1", peer="b1"}', values: '2000x40'}
      - {series: 'gendac_peer_lag_entries{cluster="c", member="a1", peer="w1"}', values: '9000-900x10'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacPeerLags", severity="warning", cluster="c", peer="b1"}'}

  - name: "DictionaryNearlyFull: above four fifths"
    interval: 30s
    input_series:
      - {series: 'gendac_dict_bytes{cluster="c", member="a1"}', values: '80 81x40'}
      - {series: 'gendac_dict_limit_bytes{cluster="c", member="a1"}', values: '100x40'}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 6m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacDictionaryNearlyFull", severity="warning", cluster="c"}'}

  - name: "SlowFsync: a slow disk, one that hangs, and a good one"
    interval: 30s
    input_series:
      - {series: 'gendac_fsync_seconds_bucket{cluster="c", member="a1", le="0.1"}', values: '0+90x40'}
      - {series: 'gendac_fsync_seconds_bucket{cluster="c", member="a1", le="1"}', values: '0+100x40'}
      - {series: 'gendac_fsync_seconds_bucket{cluster="c", member="a1", le="+Inf"}', values: '0+100x40'}
      - {series: 'gendac_fsync_seconds_bucket{cluster="c", member="w1", le="0.1"}', values: '0+100x40'}
      - {series: 'gendac_fsync_seconds_bucket{cluster="c", member="w1", le="1"}', values: '0+100x40'}
      - {series: 'gendac_fsync_seconds_bucket{cluster="c", member="w1", le="+Inf"}', values: '0+100x40'}
      - {series: 'gendac_fsync_pending_seconds{cluster="c", member="b1"}', values: '0+30x40'}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 6m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacSlowFsync", severity="warning", cluster="c", member="a1"}'}
          - {value: 1, labels: '{alertname="GendacSlowFsync", severity="warning", cluster="c", member="b1"}'}

  - name: "PausedTooLong: through an election"
    interval: 30s
    input_series:
      - {series: 'gendac_paused{cluster="c", member="a1"}', values: '1x59 stale'}
      - {series: 'gendac_paused{cluster="c", member="b1"}', values: '_x61 1x70'}
    promql_expr_test:
      - {eval_time: 59m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 61m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacPausedTooLong", severity="warning", cluster="c"}'}

  - name: "MemberDown: once if the leader tells, and also if no member is left"
    interval: 30s
    input_series:
      - {series: 'gendac_peer_up{cluster="c", member="a1", peer="b1"}', values: '0x40'}
      - {series: 'gendac_peer_up{cluster="c", member="a1", peer="w1"}', values: '1x40'}
      - {series: 'gendac_leader{cluster="c", member="a1", job="gendac"}', values: '1x40'}
      - {series: 'up{job="gendac", instance="b1:9464"}', values: '0x40'}
      - {series: 'up{job="gendac-lost", instance="x:9464"}', values: '0x40'}
      - {series: 'up{job="web", instance="y:80"}', values: '0x40'}
    promql_expr_test:
      - {eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 2m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacMemberDown", severity="warning", cluster="c", peer="b1"}'}
          - {value: 1, labels: '{alertname="GendacMemberDown", severity="warning", job="gendac-lost", instance="x:9464"}'}

  - name: "AlarmRaised: a notice does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_alarm{cluster="c", member="a1", group="pair", name="overdue", severity="critical"}', values: '1x40'}
      - {series: 'gendac_alarm{cluster="c", member="a1", group="pair", name="held", severity="notice"}', values: '1x40'}
      - {series: 'gendac_alarm{cluster="c", member="a1", group="pair", name="redundancy-lost", severity="warning"}', values: '1x40'}
    promql_expr_test:
      - {eval_time: 30s, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 1m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacAlarmRaised", severity="critical", cluster="c", group="pair", name="overdue"}'}

  - name: "MessagesLate: a few do not count"
    interval: 30s
    input_series:
      - {series: 'gendac_entities_overdue{cluster="c", member="a1", group="wallets"}', values: '60x40'}
      - {series: 'gendac_entities_overdue{cluster="c", member="b1", group="wallets"}', values: '60x40'}
      - {series: 'gendac_entities_overdue{cluster="c", member="a1", group="orders"}', values: '60x40'}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 10m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacMessagesLate", severity="warning", cluster="c", group="wallets"}'}

  - name: "EntitiesSlow: one call in twenty does not count"
    interval: 30s
    input_series:
      - {series: 'gendac_entity_call_seconds_bucket{cluster="c", member="a1", group="wallets", le="1"}', values: '0+50x40'}
      - {series: 'gendac_entity_call_seconds_bucket{cluster="c", member="a1", group="wallets", le="5"}', values: '0+100x40'}
      - {series: 'gendac_entity_call_seconds_bucket{cluster="c", member="a1", group="wallets", le="+Inf"}', values: '0+100x40'}
      - {series: 'gendac_entity_call_seconds_bucket{cluster="c", member="a1", group="orders", le="1"}', values: '0+95x40'}
      - {series: 'gendac_entity_call_seconds_bucket{cluster="c", member="a1", group="orders", le="5"}', values: '0+100x40'}
      - {series: 'gendac_entity_call_seconds_bucket{cluster="c", member="a1", group="orders", le="+Inf"}', values: '0+100x40'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 6m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacEntitiesSlow", severity="warning", cluster="c", group="wallets"}'}

  - name: "ClockSkew: behind counts too"
    interval: 30s
    input_series:
      - {series: 'gendac_peer_clock_skew_seconds{cluster="c", member="a1", peer="b1"}', values: '-2+0x40'}
      - {series: 'gendac_peer_clock_skew_seconds{cluster="c", member="a1", peer="w1"}', values: '0.2x40'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacClockSkew", severity="warning", cluster="c", peer="b1"}'}

  - name: "CertificateExpires: in 13 days, and in 15"
    interval: 30s
    input_series:
      - {series: 'gendac_certificate_expiry_timestamp_seconds{cluster="c", member="a1", use="links"}', values: '1123200x40'}
      - {series: 'gendac_certificate_expiry_timestamp_seconds{cluster="c", member="a1", use="admin"}', values: '1296000x40'}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 5m
        expr: sum without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {value: 1, labels: '{alertname="GendacCertificateExpires", severity="warning", cluster="c", member="a1", use="links"}'}
