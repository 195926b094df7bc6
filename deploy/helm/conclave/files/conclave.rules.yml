# Alerting rules for Conclave. See docs/reference/metrics.md for the metrics
# and docs/operations/runbooks for how to respond.
# To test: promtool test rules conclave.rules.test.yml
#
# A cluster is a set of targets that differ only in instance, pod, node and zone. Rules about a whole cluster aggregate
# without these labels, so that they fire once and keep the labels that tell your clusters apart.
groups:
  - name: conclave
    rules:
      - alert: ConclaveNoLeader
        expr: max without (instance, pod, node, zone) (conclave_has_leader) == 0
        for: 30s
        labels: { severity: critical, kind: noLeader }
        annotations:
          summary: The cluster has no leader and cannot accept writes
          runbook: docs/operations/runbooks/no-leader.md

      - alert: ConclaveMemberDown
        expr: >-
          up{job=~".*conclave.*"} == 0
          and ignoring (instance, pod, node, zone) up{job=~".*conclave.*"} == 1
        for: 5m
        labels: { severity: warning, kind: memberDown }
        annotations:
          summary: Member {{ $labels.instance }} is unreachable
          runbook: docs/operations/runbooks/member-down.md

      - alert: ConclaveClusterDown
        # Looking back an hour notices a cluster whose targets have disappeared.
        expr: >-
          max without (instance, pod, node, zone) (max_over_time(up{job=~".*conclave.*"}[1h]))
          unless ignoring (instance, pod, node, zone) up{job=~".*conclave.*"} == 1
          or absent_over_time(up{job=~".*conclave.*"}[1h])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No member can be scraped
          runbook: docs/operations/runbooks/member-down.md

      - alert: ConclaveQuorumAtRisk
        # A member that is cut off misses all the others, so the highest value counts.
        expr: >-
          max without (instance, pod, node, zone) (conclave_tolerated_failures) <= 0
          and max without (instance, pod, node, zone, membership) (conclave_members{membership="voter"}) > 2
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: The cluster cannot tolerate another member failure
          runbook: docs/operations/runbooks/member-down.md

      - alert: ConclaveClustersMixed
        expr: >-
          count without (cluster_id)
          (max without (instance, pod, node, zone, version, member) (conclave_info{cluster_id!=""})) > 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} clusters have the same labels, so one can hide the problems of another'
          runbook: docs/operations/runbooks/README.md

      - alert: ConclaveLeaderChanges
        expr: max without (instance, pod, node, zone) (increase(conclave_leader_changes_total[15m])) >= 4
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Leadership changed {{ $value | humanize }} times within 15 minutes
          runbook: docs/operations/runbooks/leader-changes.md

      - alert: ConclaveDiskLow
        expr: conclave_alarm{kind="diskLow"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Disk on {{ $labels.instance }} is nearly full
          runbook: docs/operations/runbooks/disk-low.md

      - alert: ConclaveDiskFullSoon
        expr: predict_linear(conclave_disk_free_bytes[1h], 4 * 3600) < 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Disk on {{ $labels.instance }} is predicted to fill within four hours
          runbook: docs/operations/runbooks/disk-low.md

      - alert: ConclaveWritesRefused
        expr: max without (instance, pod, node, zone, about) (conclave_alarm{kind="writesRefused"})
        labels: { severity: critical }
        annotations:
          summary: The cluster is rejecting writes because disk space or memory is low
          runbook: docs/operations/runbooks/writes-refused.md

      - alert: ConclaveDiskSlow
        expr: histogram_quantile(0.99, rate(conclave_log_sync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: p99 log sync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}
          runbook: docs/operations/runbooks/disk-slow.md

      - alert: ConclaveDiskStalled
        expr: conclave_alarm{kind="diskStalled"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of member {{ $labels.about }} does not finish its writes
          runbook: docs/operations/runbooks/disk-slow.md

      - alert: ConclaveWritesSlow
        expr: >-
          max without (instance, pod, node, zone)
          (histogram_quantile(0.99, rate(conclave_write_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: p99 write latency is {{ $value | humanizeDuration }}
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveRequestsRefused
        expr: >-
          max without (instance, pod, node, zone) (
          sum without (code) (rate(conclave_requests_refused_total[5m]))
          / (sum without (code) (rate(conclave_requests_refused_total[5m]))
          + rate(conclave_write_duration_seconds_count[5m])
          + rate(conclave_read_duration_seconds_count[5m]))) > 0.01
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A member is rejecting {{ $value | humanizePercentage }} of requests
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveEventLoopLag
        # The metric includes its sampling interval of 50 ms.
        expr: nodejs_eventloop_lag_p99_seconds{job=~".*conclave.*"} - 0.05 > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: p99 event loop lag on {{ $labels.instance }} is {{ $value | humanizeDuration }}
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveTokenExpiry
        expr: max without (instance, pod, node, zone, about) (conclave_alarm{kind="tokenExpiry"})
        labels: { severity: warning }
        annotations:
          summary: An access token expires soon
          runbook: docs/operations/runbooks/token-expiry.md

      - alert: ConclaveUpgradePending
        expr: max without (instance, pod, node, zone, about) (conclave_alarm{kind="upgradePending"})
        labels: { severity: warning }
        annotations:
          summary: An upgrade has not been finalized for seven days
          runbook: docs/operations/runbooks/upgrade-pending.md

      - alert: ConclaveMassExpiry
        expr: max without (instance, pod, node, zone, about) (conclave_alarm{kind="massExpiry"})
        labels: { severity: warning }
        annotations:
          summary: Many sessions or leases expired at once
          runbook: docs/operations/runbooks/mass-expiry.md

      - alert: ConclaveCertificate
        expr: max without (instance, pod, node, zone, about) (conclave_alarm{kind="certificate"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A TLS certificate is unusable or expires soon
          runbook: docs/operations/runbooks/certificate.md

      - alert: ConclaveClockSkew
        expr: max without (instance, pod, node, zone) (conclave_alarm{kind="clockSkew"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Clock on member {{ $labels.about }} is out of sync
          runbook: docs/operations/runbooks/clock-skew.md

      - alert: ConclaveAuditLog
        expr: conclave_alarm{kind="auditLog"} == 1
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.about }} is losing audit log lines
          runbook: docs/operations/runbooks/audit-log.md

      - alert: ConclaveWebhook
        expr: max without (instance, pod, node, zone, about) (conclave_alarm{kind="webhookFailing"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The leader cannot deliver to a webhook
          runbook: docs/operations/runbooks/webhook.md

      - alert: ConclaveDataLost
        expr: max without (instance, pod, node, zone) (conclave_alarm{kind="dataLost"})
        labels: { severity: critical }
        annotations:
          summary: Member {{ $labels.about }} has damaged or lost data
          runbook: docs/operations/runbooks/data-lost.md

      - alert: ConclaveRepaired
        expr: max without (instance, pod, node, zone) (conclave_alarm{kind="memberRepaired"})
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.about }} has replaced a damaged member
          runbook: docs/operations/runbooks/data-lost.md

      - alert: ConclaveDiskDamaged
        expr: conclave_alarm{kind="diskDamaged"} == 1
        labels: { severity: critical }
        annotations:
          summary: Member {{ $labels.about }} has a damaged file and could not start again
          runbook: docs/operations/runbooks/data-lost.md

      - alert: ConclaveMemoryHigh
        expr: conclave_alarm{kind="memoryHigh"} == 1
        labels: { severity: critical }
        annotations:
          summary: The memory of member {{ $labels.about }} is nearly full
          runbook: docs/operations/runbooks/memory-high.md

      - alert: ConclaveDiverged
        expr: max without (instance, pod, node, zone) (conclave_alarm{kind="diverged"})
        labels: { severity: critical }
        annotations:
          summary: The state of member {{ $labels.about }} differed from that of the majority
          runbook: docs/operations/runbooks/diverged.md

      - alert: ConclaveStateDisputed
        expr: conclave_alarm{kind="stateDisputed"} == 1
        labels: { severity: critical }
        annotations:
          summary: Member {{ $labels.about }} disagrees with another voter and serves only admin requests
          runbook: docs/operations/runbooks/diverged.md

      # Any alarm whose kind no alert above has, such as memberDown for a member that is cut off from its peers.
      # ConclaveDiskSlow, ConclaveLeaderChanges and ConclaveRequestsRefused cover the three exceptions.
      - alert: ConclaveAlarm
        expr: >-
          max without (instance, pod, node, zone) (conclave_alarm{kind!~"diskSlow|leaderChanges|clientsRejected"})
          unless ignoring (instance, pod, node, zone, about, alertname, alertstate, severity)
          ALERTS{alertname!="ConclaveAlarm"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.about }} has the alarm {{ $labels.kind }}
          runbook: docs/operations/runbooks/README.md

      - alert: ConclaveQuotaNearLimit
        expr: max without (instance, pod, node, zone) (conclave_quota_used / conclave_quota_limit) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.name }} uses {{ $value | humanizePercentage }} of its {{ $labels.resource }} quota'
          runbook: docs/operations/runbooks/quota.md

      - alert: ConclaveQuotaExceeded
        expr: sum without (instance, pod, node, zone) (rate(conclave_quota_rejections_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A {{ $labels.resource }} quota is rejecting requests
          runbook: docs/operations/runbooks/quota.md

      # Every member reports the whole cluster's locks and jobs, so these rules take the maximum and never the sum.
      - alert: ConclaveLockStuck
        expr: max without (instance, pod, node, zone) (conclave_lock_oldest_wait_seconds) > 300
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            A request in {{ or $labels.exported_namespace $labels.namespace "the root" }}
            has been waiting for a lock for {{ $value | humanizeDuration }}
          runbook: docs/operations/runbooks/locks.md

      - alert: ConclaveLockWaitsLong
        expr: >-
          max without (instance, pod, node, zone)
          (histogram_quantile(0.99, rate(conclave_lock_wait_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            p99 wait for locks in {{ or $labels.exported_namespace $labels.namespace "the root" }} is over a second
          runbook: docs/operations/runbooks/locks.md

      - alert: ConclaveLockTimeouts
        expr: max without (instance, pod, node, zone) (rate(conclave_lock_timeouts_total[5m])) * 60 > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $value | humanize }} lock timeouts per minute
            in {{ or $labels.exported_namespace $labels.namespace "the root" }}
          runbook: docs/operations/runbooks/locks.md

      - alert: ConclaveLocksLost
        expr: max without (instance, pod, node, zone) (increase(conclave_lock_losses_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A holder in {{ or $labels.exported_namespace $labels.namespace "the root" }} has lost its lock'
          runbook: docs/operations/runbooks/locks.md

      - alert: ConclaveElectionFailing
        expr: max without (instance, pod, node, zone) (conclave_elections_failing) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A leader in {{ or $labels.exported_namespace $labels.namespace "the root" }} keeps failing'
          runbook: docs/operations/runbooks/locks.md

      - alert: ConclaveJobFailed
        expr: max without (instance, pod, node, zone) (conclave_jobs_failed) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A job in {{ or $labels.exported_namespace $labels.namespace "the root" }} has failed'
          runbook: docs/operations/runbooks/jobs.md

      - alert: ConclaveJobOverdue
        expr: max without (instance, pod, node, zone) (conclave_jobs_overdue) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A job in {{ or $labels.exported_namespace $labels.namespace "the root" }} is late or hangs'
          runbook: docs/operations/runbooks/jobs.md

      - alert: ConclaveJobsUnchecked
        expr: max without (instance, pod, node, zone) (conclave_jobs_unchecked) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Some jobs in {{ or $labels.exported_namespace $labels.namespace "the root" }} are not monitored'
          runbook: docs/operations/runbooks/jobs.md

  # From the textfile that `conclave snapshot schedule` writes.
  - name: conclave-backups
    rules:
      - alert: ConclaveBackupFailed
        expr: conclave_backup_failed == 1
        labels: { severity: warning }
        annotations:
          summary: The last backup on {{ $labels.instance }} failed
          runbook: docs/operations/runbooks/backup-old.md

      - alert: ConclaveBackupOld
        expr: time() - conclave_backup_verified_timestamp_seconds > 86400
        labels: { severity: critical }
        annotations:
          summary: The last verified backup is {{ $value | humanizeDuration }} old
          runbook: docs/operations/runbooks/backup-old.md

      # The textfile has the labels of a node exporter and not those of its cluster, so this rule can only count.
      - alert: ConclaveBackupMissing
        expr: >-
          count(max without (instance, pod, node, zone, version, member) (conclave_info))
          > (count(conclave_backup_verified_timestamp_seconds) or vector(0))
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A cluster has no backup schedule that reports to Prometheus
          runbook: docs/operations/runbooks/backup-old.md
