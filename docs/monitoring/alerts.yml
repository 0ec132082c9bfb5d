# Prometheus alert rules for raftify. The labels namespace (optional) and job identify a cluster.
# With OTLP, set management.otlp.metrics.export.base-time-unit=seconds, or the rules on _seconds series never fire.
# Prefix each runbook_url with the address of your copy of the manual.
groups:
  - name: raftify
    rules:
      - alert: RaftifyQuorumLost
        expr: max by (namespace, job) (raftify_failures_tolerated) < 0
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "No member of {{ $labels.job }} reaches a quorum. Commands fail."
          runbook_url: docs/troubleshooting.md#calls-fail-with-noleaderexception

      - alert: RaftifyNoLeader
        expr: max by (namespace, job) (raftify_has_leader) == 0 unless max by (namespace, job) (raftify_failures_tolerated) < 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no leader. Commands fail."
          runbook_url: docs/troubleshooting.md#no-leader-is-elected

      - alert: RaftifyClusterDown
        expr: count by (namespace, job) (last_over_time(raftify_ready[6h])) unless count by (namespace, job) (raftify_ready)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No member of {{ $labels.job }} can be scraped."
          runbook_url: docs/troubleshooting.md#a-member-is-unreachable

      - alert: RaftifyReplicasDiverged
        expr: sum by (namespace, job) (raftify_divergences_total) > 0
        labels:
          severity: critical
        annotations:
          summary: "Members of {{ $labels.job }} have had different state."
          description: "The state was changed outside a command, or a command is not deterministic. A member that differs normally copies the state that counts, so fix the cause. 'raftify status' names the fields, and any further action."
          runbook_url: docs/troubleshooting.md#replicas-diverge

      - alert: RaftifyApplyStalled
        expr: raftify_index_applied < raftify_index_commit offset 1m and changes(raftify_index_applied[1m]) == 0 unless raftify_parked == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has stopped applying committed commands."
          runbook_url: docs/troubleshooting.md#a-command-hangs-or-stops-members

      - alert: RaftifyDiskFull
        expr: raftify_disk_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is low on disk space and accepts no commands."
          runbook_url: docs/troubleshooting.md#a-disk-is-full-or-failing

      - alert: RaftifyQuorumAtRisk
        expr: max by (namespace, job) (raftify_failures_tolerated) == 0 and max by (namespace, job) (raftify_voters) > 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} will lose its quorum if one more voter fails."
          runbook_url: docs/troubleshooting.md#a-member-is-unreachable

      - alert: RaftifyPeerUnreachable
        expr: raftify_peer_connected == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }}."
          runbook_url: docs/troubleshooting.md#a-member-is-unreachable

      - alert: RaftifyMemberNotReady
        expr: raftify_ready == 0 and on (namespace, job) raftify_has_leader == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready, although the cluster has a leader."
          runbook_url: docs/troubleshooting.md#a-member-is-not-ready

      - alert: RaftifyMemberStalled
        expr: max by (namespace, job, peer) (raftify_peer_stalled) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} runs, but makes no progress. The warning peerStalled of the other members says what it waits for."
          runbook_url: docs/troubleshooting.md#a-member-is-stalled

      - alert: RaftifyMemberParked
        expr: raftify_parked == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot apply the log with its application version."
          runbook_url: docs/troubleshooting.md#a-member-is-parked

      - alert: RaftifyPeerLagging
        expr: raftify_peer_lag > ignoring (peer) group_left () (100 + 10 * deriv(raftify_index_commit[5m])) and raftify_peer_connected == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} is more than ten seconds of commands behind {{ $labels.instance }}."
          runbook_url: docs/troubleshooting.md#a-member-lags

      - alert: RaftifyFrequentLeaderChanges
        expr: max by (namespace, job) (increase(raftify_leader_changes_total[15m])) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} keeps changing its leader."
          runbook_url: docs/troubleshooting.md#the-leader-changes-often

      - alert: RaftifyCommandsFailing
        expr: sum by (namespace, job) (rate(raftify_proposals_seconds_count{outcome=~"rejected|unknown"}[5m])) / sum by (namespace, job) (rate(raftify_proposals_seconds_count[5m])) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Over 1 % of the commands of {{ $labels.job }} are rejected or time out."
          runbook_url: docs/troubleshooting.md#calls-fail

      - alert: RaftifyQueriesFailing
        expr: sum by (namespace, job) (rate(raftify_queries_seconds_count{outcome=~"rejected|unknown"}[5m])) / sum by (namespace, job) (rate(raftify_queries_seconds_count[5m])) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Over 1 % of the queries of {{ $labels.job }} are rejected or time out."
          runbook_url: docs/troubleshooting.md#calls-fail

      - alert: RaftifySlowCalls
        expr: histogram_quantile(0.99, rate(raftify_latency_seconds_bucket[5m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 {{ $labels.kind }} latency on {{ $labels.instance }} is above 1 s."
          runbook_url: docs/troubleshooting.md#calls-are-slow

      - alert: RaftifyNearCapacity
        expr: avg_over_time(raftify_apply_utilization[5m]) + avg_over_time(raftify_apply_blocked[5m]) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs commands, or lets them wait for queries, for over 80 % of the time."
          runbook_url: docs/troubleshooting.md#the-cluster-is-overloaded

      - alert: RaftifySlowDisk
        expr: histogram_quantile(0.99, rate(raftify_log_fsync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 fsync time on {{ $labels.instance }} is above 250 ms."
          runbook_url: docs/troubleshooting.md#calls-are-slow

      - alert: RaftifySnapshotsFailing
        expr: increase(raftify_snapshot_failures_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} could not write a snapshot."
          runbook_url: docs/troubleshooting.md#snapshots-fail

      - alert: RaftifyRepairNeeded
        expr: sum without (stage) (raftify_repairs_total) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has needed a repair since it started."
          runbook_url: docs/troubleshooting.md#self-repair

      - alert: RaftifyOperatorNeeded
        expr: raftify_warnings > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} needs an operator. Its console and health details say why."
          runbook_url: docs/troubleshooting.md#a-member-shows-a-warning

      - alert: RaftifyDeploymentUnfinished
        expr: raftify_deployment_unfinished > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen different builds for 30 minutes. Finish the deployment, or roll it back."
          runbook_url: docs/troubleshooting.md#a-deployment-does-not-finish

      - alert: RaftifyCertificateExpiring
        expr: raftify_certificate_expiry_seconds < 14 * 24 * 3600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A {{ $labels.use }} certificate or authority of {{ $labels.instance }} expires within two weeks, or has expired."
          runbook_url: docs/troubleshooting.md#a-certificate-expires

      - alert: RaftifyClockWrong
        expr: abs(raftify_clock_skew_seconds) > 1 or raftify_clock_lead_seconds > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clock or the cluster time of {{ $labels.instance }} is off by more than 1 s."
          runbook_url: docs/troubleshooting.md#a-clock-is-wrong

      - alert: RaftifyIdempotencyKeysEvicted
        expr: min by (namespace, job) (increase(raftify_idempotency_evictions_total[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} evicts idempotency keys early. Late retries are applied again."
          runbook_url: docs/troubleshooting.md#idempotency-keys-are-evicted

      - alert: RaftifyIdempotencyBudgetFull
        expr: min by (namespace, job) (increase(raftify_idempotency_rejections_total[10m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} rejects calls because it has no space for their idempotency keys."
          runbook_url: docs/troubleshooting.md#idempotency-keys-are-evicted

      - alert: RaftifyTimersOverdue
        expr: min by (namespace, job, task) (raftify_timers_overdue_seconds unless raftify_timers_recurring == 1) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The task {{ $labels.task }} of {{ $labels.job }} is over a minute late."
          runbook_url: docs/troubleshooting.md#timers-are-overdue

      - alert: RaftifyRecurringTaskOverdue
        expr: min by (namespace, job, task) (raftify_timers_overdue_seconds and raftify_timers_recurring == 1) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A run of the recurring task {{ $labels.task }} of {{ $labels.job }} is over a minute late."
          runbook_url: docs/troubleshooting.md#a-recurring-task-is-overdue

      - alert: RaftifyRecurringEffectFailing
        expr: sum by (namespace, job, task) (increase(raftify_timers_failures_total{kind="effect"}[15m])) > 0 and sum by (namespace, job, task) (increase(raftify_timers_completed_total[15m])) == 0 and max by (namespace, job, task) (raftify_timers_recurring) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The recurring effect {{ $labels.task }} of {{ $labels.job }} fails, and has not succeeded for 15 minutes."
          runbook_url: docs/troubleshooting.md#a-recurring-effect-keeps-failing

      - alert: RaftifyTimersThrowing
        expr: sum by (namespace, job, task) (increase(raftify_timers_failures_total{kind="timer"}[15m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The timer {{ $labels.task }} of {{ $labels.job }} has thrown an exception."
          runbook_url: docs/troubleshooting.md#timers-throw-exceptions

      - alert: RaftifyDeadLetters
        expr: max by (namespace, job, task) (raftify_timers_dead_letters) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The task {{ $labels.task }} of {{ $labels.job }} has dead letters, which wait for an operator."
          runbook_url: docs/troubleshooting.md#a-task-has-dead-letters

      - alert: RaftifyJournalStopped
        expr: max by (namespace, job, journal) (raftify_journal_mismatch) > 0 or min by (namespace, job, journal) (raftify_journal_oldest_age_seconds) > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The journal {{ $labels.journal }} of {{ $labels.job }} does not match its receiver, or is more than five minutes behind."
          runbook_url: docs/troubleshooting.md#a-journal-has-stopped

      - alert: RaftifyEffectsStuck
        expr: raftify_timers_stuck > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The effect {{ $labels.task }} blocks threads of {{ $labels.instance }} beyond its timeout."
          runbook_url: docs/troubleshooting.md#effects-are-stuck

      - alert: RaftifyLocksLost
        expr: sum by (namespace, job, cause) (increase(raftify_locks_lost_total{cause!="shutdown"}[15m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Holders in {{ $labels.job }} lost their locks ({{ $labels.cause }}). Their work may have overlapped."
          runbook_url: docs/troubleshooting.md#locks-are-lost

      - alert: RaftifyLockTableNearlyFull
        expr: max by (namespace, job) (raftify_locks_entries) > 8000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} uses over 80 % of its limit of lock holders and waiters."
          runbook_url: docs/troubleshooting.md#the-lock-table-is-nearly-full

  # Omit this group if you take backups in another way: it also fires when no member has the meter.
  - name: raftify-backups
    rules:
      - alert: RaftifyBackupMissing
        expr: count by (namespace, job) (raftify_term) unless count by (namespace, job) (raftify_backup_age_seconds < 2 * raftify_backup_interval_seconds)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has no verified backup from the last two intervals."
          runbook_url: docs/troubleshooting.md#backups-are-missing
