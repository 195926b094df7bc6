# Alerting rules for Conclave. See docs/reference/metrics.md for the metrics
# and docs/operations/runbooks for how to respond.
# To test: promtool test rules conclave.rules.test.yml
groups:
  - name: conclave
    rules:
      - alert: ConclaveNoLeader
        expr: max by (cluster) (conclave_has_leader * on (instance) group_left (cluster) conclave_info) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Cluster {{ $labels.cluster }} has no leader and cannot accept writes
          runbook: docs/operations/runbooks/no-leader.md

      - alert: ConclaveMemberDown
        expr: up{job="conclave"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.instance }} is unreachable
          runbook: docs/operations/runbooks/member-down.md

      - alert: ConclaveClusterDown
        expr: max by (job) (up{job="conclave"}) == 0 or absent(up{job="conclave"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No member can be scraped
          runbook: docs/operations/runbooks/member-down.md

      - alert: ConclaveQuorumAtRisk
        # A member that is cut off misses all the others, so the highest value counts.
        expr: >-
          max by (job, cluster) (conclave_tolerated_failures * on (instance) group_left (cluster) conclave_info) <= 0
          and max by (job, cluster)
          (conclave_members{membership="voter"} * on (instance) group_left (cluster) conclave_info) > 2
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: Cluster {{ $labels.cluster }} cannot tolerate another member failure
          runbook: docs/operations/runbooks/member-down.md

      - alert: ConclaveLeaderChanges
        expr: max by (job) (increase(conclave_leader_changes_total[15m])) >= 4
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
        expr: conclave_alarm{kind="writesRefused"} == 1
        labels: { severity: critical }
        annotations:
          summary: The cluster is rejecting writes because disk space or memory is low
          runbook: docs/operations/runbooks/writes-refused.md

      - alert: ConclaveDiskSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(conclave_log_sync_duration_seconds_bucket[5m]))) > 0.1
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
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(conclave_write_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: p99 write latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveRequestsRefused
        expr: >-
          sum by (instance) (rate(conclave_requests_refused_total[5m]))
          / (sum by (instance) (rate(conclave_requests_refused_total[5m]))
          + sum by (instance) (rate(conclave_write_duration_seconds_count[5m]))
          + sum by (instance) (rate(conclave_read_duration_seconds_count[5m]))) > 0.01
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is rejecting {{ $value | humanizePercentage }} of requests"
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveEventLoopLag
        # The metric includes its sampling interval of 50 ms.
        expr: nodejs_eventloop_lag_p99_seconds{job="conclave"} - 0.05 > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: p99 event loop lag on {{ $labels.instance }} is {{ $value | humanizeDuration }}
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveTokenExpiry
        expr: conclave_alarm{kind="tokenExpiry"} == 1
        labels: { severity: warning }
        annotations:
          summary: An access token expires soon
          runbook: docs/operations/runbooks/token-expiry.md

      - alert: ConclaveUpgradePending
        expr: conclave_alarm{kind="upgradePending"} == 1
        labels: { severity: warning }
        annotations:
          summary: An upgrade has not been finalized for seven days
          runbook: docs/operations/runbooks/upgrade-pending.md

      - alert: ConclaveMassExpiry
        expr: conclave_alarm{kind="massExpiry"} == 1
        labels: { severity: warning }
        annotations:
          summary: Many sessions or leases expired at once
          runbook: docs/operations/runbooks/mass-expiry.md

      - alert: ConclaveCertificate
        expr: conclave_alarm{kind="certificate"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: TLS certificate of member {{ $labels.about }} is unusable or expires soon
          runbook: docs/operations/runbooks/certificate.md

      - alert: ConclaveClockSkew
        expr: conclave_alarm{kind="clockSkew"} == 1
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
        expr: conclave_alarm{kind="webhookFailing"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.about }} cannot deliver to a webhook
          runbook: docs/operations/runbooks/webhook.md

      - alert: ConclaveDataLost
        expr: conclave_alarm{kind="dataLost"} == 1
        labels: { severity: critical }
        annotations:
          summary: Member {{ $labels.about }} has damaged or lost data
          runbook: docs/operations/runbooks/data-lost.md

      - alert: ConclaveRepaired
        expr: conclave_alarm{kind="memberRepaired"} == 1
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
        expr: conclave_alarm{kind="diverged"} == 1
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

      # Any alarm that no rule above has picked up, such as memberDown for a member that is cut off from its peers.
      # ConclaveDiskSlow, ConclaveLeaderChanges and ConclaveRequestsRefused cover the three exceptions.
      - alert: ConclaveAlarm
        expr: >-
          max by (job, kind, about) (conclave_alarm{kind!~"diskSlow|leaderChanges|clientsRejected"}
          unless on (instance, kind) ALERTS{alertname!="ConclaveAlarm"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.about }} has the alarm {{ $labels.kind }}
          runbook: docs/operations/runbooks/README.md

      - alert: ConclaveQuotaNearLimit
        expr: max without (instance) (conclave_quota_used / conclave_quota_limit) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.name }} uses {{ $value | humanizePercentage }} of its {{ $labels.resource }} quota'
          runbook: docs/operations/runbooks/quota.md

      - alert: ConclaveQuotaExceeded
        expr: sum without (instance) (rate(conclave_quota_rejections_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A {{ $labels.resource }} quota is rejecting requests
          runbook: docs/operations/runbooks/quota.md

      # Every member reports the whole cluster's locks and jobs, so these rules take the maximum and never the sum.
      - alert: ConclaveLockWaitsLong
        expr: >-
          max by (job, namespace)
          (histogram_quantile(0.99, rate(conclave_lock_wait_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'p99 wait for locks in {{ or $labels.namespace "the root" }} is over a second'
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveLockTimeouts
        expr: max by (job, namespace) (rate(conclave_lock_timeouts_total[5m])) * 60 > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanize }} lock timeouts per minute in {{ or $labels.namespace "the root" }}'
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveLocksLost
        expr: max by (job, namespace) (increase(conclave_lock_losses_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A holder in {{ or $labels.namespace "the root" }} has lost its lock'
          runbook: docs/operations/runbooks/slow-requests.md

      - alert: ConclaveJobFailed
        expr: max by (job, namespace) (conclave_jobs_failed) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A job in {{ or $labels.namespace "the root" }} has failed'
          runbook: docs/operations/runbooks/jobs.md

      - alert: ConclaveJobOverdue
        expr: max by (job, namespace) (conclave_jobs_overdue) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A job in {{ or $labels.namespace "the root" }} is late or hangs'
          runbook: docs/operations/runbooks/jobs.md

      - alert: ConclaveJobsUnchecked
        expr: max by (job, namespace) (conclave_jobs_unchecked) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Some jobs in {{ or $labels.namespace "the root" }} are not monitored'
          runbook: docs/operations/runbooks/jobs.md

      # From the textfile that `conclave snapshot schedule` writes.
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
