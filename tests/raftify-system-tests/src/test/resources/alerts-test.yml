# For `promtool test rules`. Each series is healthy for 30 minutes; after that exactly one alert must fire.
rule_files:
  - ../../../../../docs/monitoring/alerts.yml
tests:
  - name: RaftifyQuorumLost
    interval: 1m
    input_series:
      - series: 'raftify_failures_tolerated{job="shop",instance="a"}'
        values: 1x29 -1x30
      - series: 'raftify_has_leader{job="shop",instance="a"}'
        values: 1x29 0x30
      - series: 'raftify_ready{job="shop",instance="a"}'
        values: 1x29 0x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyQuorumLost",job="shop"}'
            value: 1

  - name: RaftifyNoLeader
    interval: 1m
    input_series:
      - series: 'raftify_has_leader{job="shop",instance="a"}'
        values: 1x29 0x30
      - series: 'raftify_failures_tolerated{job="shop",instance="a"}'
        values: 1x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyNoLeader",job="shop"}'
            value: 1

  - name: RaftifyClusterDown
    interval: 1m
    input_series:
      - series: 'raftify_ready{job="shop",instance="a"}'
        values: 1x29 stale
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyClusterDown",job="shop"}'
            value: 1

  - name: RaftifyReplicasDiverged
    interval: 1m
    input_series:
      - series: 'raftify_divergences_total{job="shop",instance="a"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyReplicasDiverged",job="shop"}'
            value: 1

  - name: RaftifyApplyStalled
    interval: 1m
    input_series:
      - series: 'raftify_index_applied{job="shop",instance="a"}'
        values: 0+10x29 290x30
      - series: 'raftify_index_commit{job="shop",instance="a"}'
        values: 2+10x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyApplyStalled",job="shop"}'
            value: 1

  - name: RaftifyDiskFull
    interval: 1m
    input_series:
      - series: 'raftify_disk_full{job="shop",instance="a"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyDiskFull",job="shop"}'
            value: 1

  - name: RaftifyQuorumAtRisk
    interval: 1m
    input_series:
      - series: 'raftify_failures_tolerated{job="shop",instance="a"}'
        values: 1x29 0x30
      - series: 'raftify_failures_tolerated{job="shop",instance="b"}'
        values: 1x29 -1x30
      - series: 'raftify_voters{job="shop",instance="a"}'
        values: 3x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyQuorumAtRisk",job="shop"}'
            value: 1

  - name: RaftifyPeerUnreachable
    interval: 1m
    input_series:
      - series: 'raftify_peer_connected{job="shop",instance="a",peer="n3"}'
        values: 1x9 0 0 1x17 0x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyPeerUnreachable",job="shop"}'
            value: 1

  - name: RaftifyMemberNotReady
    interval: 1m
    input_series:
      - series: 'raftify_ready{job="shop",instance="a"}'
        values: 1x29 0x30
      - series: 'raftify_has_leader{job="shop",instance="b"}'
        values: 1x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyMemberNotReady",job="shop"}'
            value: 1

  - name: RaftifyMemberStalled
    interval: 1m
    input_series:
      - series: 'raftify_peer_stalled{job="shop",instance="a",peer="n3"}'
        values: 0x29 1x30
      - series: 'raftify_peer_stalled{job="shop",instance="b",peer="n3"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job, peer) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyMemberStalled",job="shop",peer="n3"}'
            value: 1

  - name: RaftifyMemberParked
    interval: 1m
    input_series:
      - series: 'raftify_parked{job="shop",instance="a"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyMemberParked",job="shop"}'
            value: 1

  - name: RaftifyPeerLagging
    interval: 1m
    input_series:
      - series: 'raftify_peer_lag{job="shop",instance="a",peer="n3"}'
        values: 30000x29 900000x30
      - series: 'raftify_peer_connected{job="shop",instance="a",peer="n3"}'
        values: 1x60
      - series: 'raftify_index_commit{job="shop",instance="a"}'
        values: 0+1800000x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyPeerLagging",job="shop"}'
            value: 1

  - name: RaftifyFrequentLeaderChanges
    interval: 1m
    input_series:
      - series: 'raftify_leader_changes_total{job="shop",instance="a"}'
        values: 0x15 1 2 3x11 4+1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyFrequentLeaderChanges",job="shop"}'
            value: 1

  - name: RaftifyCommandsFailing
    interval: 1m
    input_series:
      - series: 'raftify_proposals_seconds_count{job="shop",instance="a",outcome="rejected"}'
        values: 0x29 1+1x30
      - series: 'raftify_proposals_seconds_count{job="shop",instance="a",outcome="exception"}'
        values: 0+10x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyCommandsFailing",job="shop"}'
            value: 1

  - name: RaftifyNearCapacity
    interval: 1m
    input_series:
      - series: 'raftify_apply_utilization{job="shop",instance="a"}'
        values: 0.7x29 0.95x30
      - series: 'raftify_apply_blocked{job="shop",instance="a"}'
        values: 0x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyNearCapacity",job="shop"}'
            value: 1

  - name: RaftifyNearCapacity because of queries
    interval: 1m
    input_series:
      - series: 'raftify_apply_utilization{job="shop",instance="a"}'
        values: 0.33x60
      - series: 'raftify_apply_blocked{job="shop",instance="a"}'
        values: 0.3x29 0.65x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyNearCapacity",job="shop"}'
            value: 1

  - name: RaftifyQueriesFailing
    interval: 1m
    input_series:
      - series: 'raftify_queries_seconds_count{job="shop",instance="a",outcome="rejected"}'
        values: 0x29 1+1x30
      - series: 'raftify_queries_seconds_count{job="shop",instance="a",outcome="exception"}'
        values: 0+10x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyQueriesFailing",job="shop"}'
            value: 1

  - name: RaftifySlowCalls
    interval: 1m
    input_series:
      - series: 'raftify_latency_seconds_bucket{job="shop",instance="a",kind="command",le="0.01"}'
        values: 0+100x29 2900x30
      - series: 'raftify_latency_seconds_bucket{job="shop",instance="a",kind="command",le="1.0"}'
        values: 0+100x29 2900x30
      - series: 'raftify_latency_seconds_bucket{job="shop",instance="a",kind="command",le="2.5"}'
        values: 0+100x60
      - series: 'raftify_latency_seconds_bucket{job="shop",instance="a",kind="command",le="+Inf"}'
        values: 0+100x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifySlowCalls",job="shop"}'
            value: 1

  - name: RaftifySlowDisk
    interval: 1m
    input_series:
      - series: 'raftify_log_fsync_seconds_bucket{job="shop",instance="a",le="0.01"}'
        values: 0+100x29 2900x30
      - series: 'raftify_log_fsync_seconds_bucket{job="shop",instance="a",le="1.0"}'
        values: 0+100x29 2900x30
      - series: 'raftify_log_fsync_seconds_bucket{job="shop",instance="a",le="2.5"}'
        values: 0+100x60
      - series: 'raftify_log_fsync_seconds_bucket{job="shop",instance="a",le="+Inf"}'
        values: 0+100x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifySlowDisk",job="shop"}'
            value: 1

  - name: RaftifySnapshotsFailing
    interval: 1m
    input_series:
      - series: 'raftify_snapshot_failures_total{job="shop",instance="a"}'
        values: 0x29 1+1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifySnapshotsFailing",job="shop"}'
            value: 1

  - name: RaftifyRepairNeeded
    interval: 1m
    input_series:
      - series: 'raftify_repairs_total{job="shop",instance="a",stage="started"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyRepairNeeded",job="shop"}'
            value: 1

  - name: RaftifyOperatorNeeded
    interval: 1m
    input_series:
      - series: 'raftify_warnings{job="shop",instance="a"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyOperatorNeeded",job="shop"}'
            value: 1

  - name: RaftifyDeploymentUnfinished
    interval: 1m
    input_series:
      - series: 'raftify_deployment_unfinished{job="shop",instance="a"}'
        values: 1x19 0x9 1x40
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="RaftifyDeploymentUnfinished",job="shop"}'
            value: 1

  - name: RaftifyClockWrong
    interval: 1m
    input_series:
      - series: 'raftify_clock_skew_seconds{job="shop",instance="a"}'
        values: 0.1x29 -3x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyClockWrong",job="shop"}'
            value: 1

  - name: RaftifyIdempotencyKeysEvicted
    interval: 1m
    input_series:
      - series: 'raftify_idempotency_evictions_total{job="shop",instance="a"}'
        values: 0x29 1+1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyIdempotencyKeysEvicted",job="shop"}'
            value: 1

  - name: RaftifyIdempotencyBudgetFull
    interval: 1m
    input_series:
      - series: 'raftify_idempotency_rejections_total{job="shop",instance="a"}'
        values: 0x29 1+1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyIdempotencyBudgetFull",job="shop"}'
            value: 1

  - name: RaftifyTimersOverdue
    interval: 1m
    input_series:
      - series: 'raftify_timers_overdue_seconds{job="shop",instance="a",task="expire"}'
        values: 0x29 60+60x30
      - series: 'raftify_timers_recurring{job="shop",instance="a",task="expire"}'
        values: 0x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyTimersOverdue",job="shop"}'
            value: 1

  - name: RaftifyRecurringTaskOverdue
    interval: 1m
    input_series:
      - series: 'raftify_timers_overdue_seconds{job="shop",instance="a",task="report",kind="effect"}'
        values: 0x29 60+60x30
      - series: 'raftify_timers_recurring{job="shop",instance="a",task="report",kind="effect"}'
        values: 1x60
      - series: 'raftify_timers_overdue_seconds{job="shop",instance="b",task="report",kind="effect"}'
        values: 0+60x60
      - series: 'raftify_timers_recurring{job="shop",instance="b",task="report",kind="effect"}'
        values: 1x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyRecurringTaskOverdue",job="shop"}'
            value: 1

  - name: RaftifyRecurringEffectFailing
    interval: 1m
    input_series:
      - series: 'raftify_timers_failures_total{job="shop",instance="a",task="report",kind="effect"}'
        values: 0+1x60
      - series: 'raftify_timers_completed_total{job="shop",instance="a",task="report",kind="effect"}'
        values: 0+1x29 29x30
      - series: 'raftify_timers_recurring{job="shop",instance="a",task="report",kind="effect"}'
        values: 1x60
      - series: 'raftify_timers_completed_total{job="shop",instance="b",task="report",kind="effect"}'
        values: 0x60
      - series: 'raftify_timers_failures_total{job="shop",instance="a",task="send",kind="effect"}'
        values: 0+1x60
      - series: 'raftify_timers_completed_total{job="shop",instance="a",task="send",kind="effect"}'
        values: 0x60
      - series: 'raftify_timers_recurring{job="shop",instance="a",task="send",kind="effect"}'
        values: 0x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyRecurringEffectFailing",job="shop"}'
            value: 1

  - name: RaftifyTimersThrowing
    interval: 1m
    input_series:
      - series: 'raftify_timers_failures_total{job="shop",instance="a",task="expire",kind="timer"}'
        values: 0x49 1x10
      - series: 'raftify_timers_failures_total{job="shop",instance="a",task="send",kind="effect"}'
        values: 0+1x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyTimersThrowing",job="shop"}'
            value: 1

  - name: RaftifyDeadLetters
    interval: 1m
    input_series:
      - series: 'raftify_timers_dead_letters{job="shop",instance="a",task="send",kind="effect"}'
        values: 0x29 1x30
      - series: 'raftify_timers_dead_letters{job="shop",instance="b",task="send",kind="effect"}'
        values: 0x29 1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyDeadLetters",job="shop"}'
            value: 1

  - name: RaftifyJournalStopped
    interval: 1m
    input_series:
      - series: 'raftify_journal_mismatch{job="shop",instance="a",journal="audit"}'
        values: 0x29 1x30
      - series: 'raftify_journal_oldest_age_seconds{job="shop",instance="a",journal="postings"}'
        values: 2x29 60+60x30
      - series: 'raftify_journal_oldest_age_seconds{job="shop",instance="b",journal="postings"}'
        values: 900x60
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyJournalStopped",job="shop"}'
            value: 2

  - name: RaftifyEffectsStuck
    interval: 1m
    input_series:
      - series: 'raftify_timers_stuck{job="shop",instance="a",task="send",kind="effect"}'
        values: 0x9 1x2 0x16 2x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyEffectsStuck",job="shop"}'
            value: 1

  - name: RaftifyLocksLost
    interval: 1m
    input_series:
      - series: 'raftify_locks_lost_total{job="shop",instance="a",cause="expired"}'
        values: 0x29 1+1x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyLocksLost",job="shop"}'
            value: 1

  - name: RaftifyCertificateExpiring
    interval: 1m
    input_series:
      - series: 'raftify_certificate_expiry_seconds{job="shop",instance="a",use="peer"}'
        values: 1211400-60x60
      - series: 'raftify_certificate_expiry_seconds{job="shop-clients",instance="b",use="client"}'
        values: 9000000x29 -5x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyCertificateExpiring",job="shop"}'
            value: 1
          - labels: '{alertname="RaftifyCertificateExpiring",job="shop-clients"}'
            value: 1

  - name: RaftifyLockTableNearlyFull
    interval: 1m
    input_series:
      - series: 'raftify_locks_entries{job="shop",instance="a"}'
        values: 8000x29 8001x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyLockTableNearlyFull",job="shop"}'
            value: 1

  - name: RaftifyBackupMissing
    interval: 1m
    input_series:
      - series: 'raftify_term{job="old",instance="a"}'
        values: 1x60
      - series: 'raftify_backup_interval_seconds{job="old",instance="a"}'
        values: 3600x60
      - series: 'raftify_backup_age_seconds{job="old",instance="a"}'
        values: 7199x29 7200x30
      - series: 'raftify_term{job="absent",instance="a"}'
        values: 1x60
      - series: 'raftify_backup_interval_seconds{job="absent",instance="a"}'
        values: 3600x29 stale
      - series: 'raftify_backup_age_seconds{job="absent",instance="a"}'
        values: 60x29 stale
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="RaftifyBackupMissing",job="old"}'
            value: 1
          - labels: '{alertname="RaftifyBackupMissing",job="absent"}'
            value: 1
