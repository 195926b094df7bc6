# promtool test rules conclave.rules.test.yml
rule_files: [conclave.rules.yml]
evaluation_interval: 15s

tests:
  - name: NoLeader fires after 30 seconds
    interval: 15s
    input_series:
      - { series: 'conclave_has_leader{job="conclave",instance="a"}', values: '1x4 0x20' }
      - { series: 'conclave_has_leader{job="conclave",instance="b"}', values: '1x4 0x20' }
    alert_rule_test:
      - { eval_time: 1m30s, alertname: ConclaveNoLeader, exp_alerts: [] }
      - eval_time: 2m
        alertname: ConclaveNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, kind: noLeader }
            exp_annotations:
              summary: The cluster has no leader and cannot accept writes
              runbook: docs/operations/runbooks/no-leader.md

  - name: NoLeader does not fire while any member has a leader
    interval: 15s
    input_series:
      - { series: 'conclave_has_leader{job="conclave",instance="a"}', values: '0x30' }
      - { series: 'conclave_has_leader{job="conclave",instance="b"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 5m, alertname: ConclaveNoLeader, exp_alerts: [] }

  - name: MemberDown fires for one target, and ClusterDown for all
    interval: 1m
    input_series:
      - { series: 'up{job="conclave",instance="a"}', values: '1x10 0x10' }
      - { series: 'up{job="conclave",instance="c"}', values: '0x20' }
    alert_rule_test:
      - { eval_time: 4m, alertname: ConclaveMemberDown, exp_alerts: [] }
      - eval_time: 10m
        alertname: ConclaveMemberDown
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, instance: c, kind: memberDown }
            exp_annotations: { summary: Member c is unreachable, runbook: docs/operations/runbooks/member-down.md }
      - { eval_time: 13m, alertname: ConclaveMemberDown, exp_alerts: [] }
      - { eval_time: 12m, alertname: ConclaveClusterDown, exp_alerts: [] }
      - eval_time: 13m
        alertname: ConclaveClusterDown
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave }
            exp_annotations: { summary: No member can be scraped, runbook: docs/operations/runbooks/member-down.md }

  - name: ClusterDown fires if there are no targets
    interval: 1m
    input_series:
      - { series: 'up{job="shop",instance="a"}', values: '1x20' }
    alert_rule_test:
      - eval_time: 2m
        alertname: ConclaveClusterDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: No member can be scraped, runbook: docs/operations/runbooks/member-down.md }

  - name: ClusterDown fires if the targets of one cluster disappear, whatever its job is called
    interval: 1m
    input_series:
      - { series: 'up{job="conclave-staging",instance="a"}', values: '1x20' }
      - { series: 'up{job="shop/conclave",instance="b"}', values: '1x5 stale' }
    alert_rule_test:
      - eval_time: 10m
        alertname: ConclaveClusterDown
        exp_alerts:
          - exp_labels: { severity: critical, job: shop/conclave }
            exp_annotations: { summary: No member can be scraped, runbook: docs/operations/runbooks/member-down.md }

  - name: clusters that share their labels, and one that has never had a backup, fire alerts
    interval: 1m
    input_series:
      - { series: 'conclave_info{job="conclave",instance="a",member="1",cluster_id="orders"}', values: '1x90' }
      - { series: 'conclave_info{job="conclave",instance="b",member="2",cluster_id="orders"}', values: '1x90' }
      - { series: 'conclave_info{job="conclave",instance="c",member="1",cluster_id="stock"}', values: '_x70 1x20' }
      - { series: 'conclave_backup_verified_timestamp_seconds{instance="a"}', values: '_x65 0x25' }
    alert_rule_test:
      - { eval_time: 69m, alertname: ConclaveClustersMixed, exp_alerts: [] }
      - eval_time: 90m
        alertname: ConclaveClustersMixed
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave }
            exp_annotations:
              summary: 2 clusters have the same labels, so one can hide the problems of another
              runbook: docs/operations/runbooks/README.md
      - eval_time: 60m
        alertname: ConclaveBackupMissing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A cluster has no backup schedule that reports to Prometheus
              runbook: docs/operations/runbooks/backup-old.md
      - { eval_time: 69m, alertname: ConclaveBackupMissing, exp_alerts: [] }

  - name: QuorumAtRisk goes by the best view of each cluster, and ignores one with a single voter
    interval: 1m
    input_series:
      - { series: 'conclave_members{cluster="orders",instance="a",membership="voter"}', values: '5x20' }
      - { series: 'conclave_tolerated_failures{cluster="orders",instance="a"}', values: '0x20' }
      - { series: 'conclave_members{cluster="stock",instance="b",membership="voter"}', values: '5x20' }
      - { series: 'conclave_tolerated_failures{cluster="stock",instance="b"}', values: '1x20' }
      - { series: 'conclave_members{cluster="stock",instance="c",membership="voter"}', values: '5x20' }
      - { series: 'conclave_tolerated_failures{cluster="stock",instance="c"}', values: '-3x20' }
      - { series: 'conclave_members{cluster="dev",instance="d",membership="voter"}', values: '1x20' }
      - { series: 'conclave_tolerated_failures{cluster="dev",instance="d"}', values: '0x20' }
    alert_rule_test:
      - { eval_time: 2m, alertname: ConclaveQuorumAtRisk, exp_alerts: [] }
      - eval_time: 10m
        alertname: ConclaveQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: critical, cluster: orders }
            exp_annotations:
              summary: The cluster cannot tolerate another member failure
              runbook: docs/operations/runbooks/member-down.md

  - name: Alarm fires for a member that is cut off from its peers, even if the leader changes
    interval: 1m
    input_series:
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="memberDown",about="3"}', values: '1x2 stale' }
      - { series: 'conclave_alarm{job="conclave",instance="b",kind="memberDown",about="3"}', values: '_x3 1x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: ConclaveAlarm, exp_alerts: [] }
      - eval_time: 5m
        alertname: ConclaveAlarm
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, kind: memberDown, about: '3' }
            exp_annotations:
              summary: Member 3 has the alarm memberDown
              runbook: docs/operations/runbooks/README.md

  - name: DiskStalled fires after a minute
    interval: 1m
    input_series:
      - { series: 'conclave_alarm{kind="diskStalled",about="2"}', values: '1x5' }
    alert_rule_test:
      - { eval_time: 0m, alertname: ConclaveDiskStalled, exp_alerts: [] }
      - eval_time: 1m
        alertname: ConclaveDiskStalled
        exp_alerts:
          - exp_labels: { severity: critical, kind: diskStalled, about: '2' }
            exp_annotations:
              summary: The disk of member 2 does not finish its writes
              runbook: docs/operations/runbooks/disk-slow.md

  - name: frequent leader changes fire an alert
    interval: 1m
    input_series:
      - { series: 'conclave_leader_changes_total{job="conclave",instance="a"}', values: '0x5 1 2 3 4 5 6x20' }
      - { series: 'conclave_leader_changes_total{job="conclave",instance="b"}', values: '0x30' }
    alert_rule_test:
      - { eval_time: 9m, alertname: ConclaveLeaderChanges, exp_alerts: [] }
      - eval_time: 12m
        alertname: ConclaveLeaderChanges
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave }
            exp_annotations:
              summary: Leadership changed 6 times within 15 minutes
              runbook: docs/operations/runbooks/leader-changes.md

  - name: AuditLog fires at the first lost line
    interval: 1m
    input_series:
      - { series: 'conclave_alarm{kind="auditLog",about="2"}', values: '1x5' }
    alert_rule_test:
      - eval_time: 0m
        alertname: ConclaveAuditLog
        exp_alerts:
          - exp_labels: { severity: warning, kind: auditLog, about: '2' }
            exp_annotations:
              summary: Member 2 is losing audit log lines
              runbook: docs/operations/runbooks/audit-log.md

  - name: Webhook ignores a short outage of the receiver
    interval: 1m
    input_series:
      - { series: 'conclave_alarm{kind="webhookFailing",about="2"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: ConclaveWebhook, exp_alerts: [] }
      - eval_time: 5m
        alertname: ConclaveWebhook
        exp_alerts:
          - exp_labels: { severity: warning, kind: webhookFailing }
            exp_annotations:
              summary: The leader cannot deliver to a webhook
              runbook: docs/operations/runbooks/webhook.md

  - name: Certificate ignores the minute in which only one of the two files is new
    interval: 1m
    input_series:
      - { series: 'conclave_alarm{kind="certificate",about="2"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 2m, alertname: ConclaveCertificate, exp_alerts: [] }
      - eval_time: 6m
        alertname: ConclaveCertificate
        exp_alerts:
          - exp_labels: { severity: warning, kind: certificate }
            exp_annotations:
              summary: A TLS certificate is unusable or expires soon
              runbook: docs/operations/runbooks/certificate.md

  - name: member alarms fire alerts
    interval: 1m
    input_series:
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="diskLow",about="1"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="writesRefused",about="1"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="dataLost",about="3"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="memberRepaired",about="4"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="diskDamaged",about="3"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="memoryHigh",about="2"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="diverged",about="3"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="stateDisputed",about="3"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="massExpiry",about=""}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="tokenExpiry"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="upgradePending"}', values: '1x10' }
      - { series: 'conclave_alarm{job="conclave",instance="a",kind="clockSkew",about="2"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 0m, alertname: ConclaveDiskLow, exp_alerts: [] }
      - eval_time: 5m
        alertname: ConclaveDiskLow
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, instance: a, kind: diskLow, about: '1' }
            exp_annotations: { summary: Disk on a is nearly full, runbook: docs/operations/runbooks/disk-low.md }
      - eval_time: 0m
        alertname: ConclaveWritesRefused
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, kind: writesRefused }
            exp_annotations:
              summary: The cluster is rejecting writes because disk space or memory is low
              runbook: docs/operations/runbooks/writes-refused.md
      - eval_time: 0m
        alertname: ConclaveDataLost
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, kind: dataLost, about: '3' }
            exp_annotations:
              summary: Member 3 has damaged or lost data
              runbook: docs/operations/runbooks/data-lost.md
      - eval_time: 0m
        alertname: ConclaveRepaired
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, kind: memberRepaired, about: '4' }
            exp_annotations:
              summary: Member 4 has replaced a damaged member
              runbook: docs/operations/runbooks/data-lost.md
      - eval_time: 0m
        alertname: ConclaveDiskDamaged
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, instance: a, kind: diskDamaged, about: '3' }
            exp_annotations:
              summary: Member 3 has a damaged file and could not start again
              runbook: docs/operations/runbooks/data-lost.md
      - eval_time: 1m
        alertname: ConclaveMemoryHigh
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, instance: a, kind: memoryHigh, about: '2' }
            exp_annotations:
              summary: The memory of member 2 is nearly full
              runbook: docs/operations/runbooks/memory-high.md
      - eval_time: 0m
        alertname: ConclaveDiverged
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, kind: diverged, about: '3' }
            exp_annotations:
              summary: The state of member 3 differed from that of the majority
              runbook: docs/operations/runbooks/diverged.md
      - eval_time: 0m
        alertname: ConclaveStateDisputed
        exp_alerts:
          - exp_labels: { severity: critical, job: conclave, instance: a, kind: stateDisputed, about: '3' }
            exp_annotations:
              summary: Member 3 disagrees with another voter and serves only admin requests
              runbook: docs/operations/runbooks/diverged.md
      - eval_time: 0m
        alertname: ConclaveMassExpiry
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, kind: massExpiry }
            exp_annotations:
              summary: Many sessions or leases expired at once
              runbook: docs/operations/runbooks/mass-expiry.md
      - eval_time: 0m
        alertname: ConclaveTokenExpiry
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, kind: tokenExpiry }
            exp_annotations:
              summary: An access token expires soon
              runbook: docs/operations/runbooks/token-expiry.md
      - eval_time: 0m
        alertname: ConclaveUpgradePending
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, kind: upgradePending }
            exp_annotations:
              summary: An upgrade has not been finalized for seven days
              runbook: docs/operations/runbooks/upgrade-pending.md
      - { eval_time: 4m, alertname: ConclaveClockSkew, exp_alerts: [] }
      - eval_time: 6m
        alertname: ConclaveClockSkew
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, kind: clockSkew, about: '2' }
            exp_annotations:
              summary: Clock on member 2 is out of sync
              runbook: docs/operations/runbooks/clock-skew.md

  - name: DiskFullSoon fires only for a disk that fills within four hours
    interval: 1m
    input_series:
      - { series: 'conclave_disk_free_bytes{instance="a"}', values: '10000000000-50000000x120' }
      - { series: 'conclave_disk_free_bytes{instance="b"}', values: '10000000000-5000000x120' }
    alert_rule_test:
      - { eval_time: 10m, alertname: ConclaveDiskFullSoon, exp_alerts: [] }
      - eval_time: 90m
        alertname: ConclaveDiskFullSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: Disk on a is predicted to fill within four hours
              runbook: docs/operations/runbooks/disk-low.md

  - name: DiskSlow fires on p99 sync latency
    interval: 1m
    input_series:
      - { series: 'conclave_log_sync_duration_seconds_bucket{instance="a",le="0.1"}', values: '0+95x30' }
      - { series: 'conclave_log_sync_duration_seconds_bucket{instance="a",le="0.25"}', values: '0+100x30' }
      - { series: 'conclave_log_sync_duration_seconds_bucket{instance="a",le="+Inf"}', values: '0+100x30' }
      - { series: 'conclave_log_sync_duration_seconds_bucket{instance="b",le="0.1"}', values: '0+100x30' }
      - { series: 'conclave_log_sync_duration_seconds_bucket{instance="b",le="0.25"}', values: '0+100x30' }
      - { series: 'conclave_log_sync_duration_seconds_bucket{instance="b",le="+Inf"}', values: '0+100x30' }
    alert_rule_test:
      - { eval_time: 10m, alertname: ConclaveDiskSlow, exp_alerts: [] }
      - eval_time: 20m
        alertname: ConclaveDiskSlow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: p99 log sync latency on a is 220ms
              runbook: docs/operations/runbooks/disk-slow.md

  - name: WritesSlow fires on p99 write latency
    interval: 1m
    input_series:
      - { series: 'conclave_write_duration_seconds_bucket{instance="a",le="0.25"}', values: '0+95x30' }
      - { series: 'conclave_write_duration_seconds_bucket{instance="a",le="0.5"}', values: '0+100x30' }
      - { series: 'conclave_write_duration_seconds_bucket{instance="a",le="+Inf"}', values: '0+100x30' }
      - { series: 'conclave_write_duration_seconds_bucket{instance="b",le="0.25"}', values: '0+100x30' }
      - { series: 'conclave_write_duration_seconds_bucket{instance="b",le="0.5"}', values: '0+100x30' }
      - { series: 'conclave_write_duration_seconds_bucket{instance="b",le="+Inf"}', values: '0+100x30' }
    alert_rule_test:
      - { eval_time: 10m, alertname: ConclaveWritesSlow, exp_alerts: [] }
      - eval_time: 20m
        alertname: ConclaveWritesSlow
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: p99 write latency is 450ms
              runbook: docs/operations/runbooks/slow-requests.md

  - name: EventLoopLag ignores the sampling interval and other jobs
    interval: 1m
    input_series:
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="conclave",instance="a"}', values: '0.2x20' }
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="conclave",instance="b"}', values: '0.14x20' }
      - { series: 'nodejs_eventloop_lag_p99_seconds{job="shop",instance="c"}', values: '0.2x20' }
    alert_rule_test:
      - { eval_time: 4m, alertname: ConclaveEventLoopLag, exp_alerts: [] }
      - eval_time: 10m
        alertname: ConclaveEventLoopLag
        exp_alerts:
          - exp_labels: { severity: warning, job: conclave, instance: a }
            exp_annotations:
              summary: p99 event loop lag on a is 150ms
              runbook: docs/operations/runbooks/slow-requests.md

  - name: RequestsRefused fires above 1% of requests
    interval: 1m
    input_series:
      - { series: 'conclave_requests_refused_total{instance="a",code="OVERLOADED"}', values: '0+5x30' }
      - { series: 'conclave_write_duration_seconds_count{instance="a"}', values: '0+45x30' }
      - { series: 'conclave_read_duration_seconds_count{instance="a"}', values: '0+50x30' }
      - { series: 'conclave_requests_refused_total{instance="b",code="OVERLOADED"}', values: '0x30' }
      - { series: 'conclave_write_duration_seconds_count{instance="b"}', values: '0+45x30' }
      - { series: 'conclave_read_duration_seconds_count{instance="b"}', values: '0+50x30' }
    alert_rule_test:
      - { eval_time: 10m, alertname: ConclaveRequestsRefused, exp_alerts: [] }
      - eval_time: 20m
        alertname: ConclaveRequestsRefused
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A member is rejecting 5% of requests
              runbook: docs/operations/runbooks/slow-requests.md

  - name: failed and day-old backups fire alerts
    interval: 1m
    input_series:
      # The backup turns one day old 400 seconds into the test.
      - { series: 'conclave_backup_verified_timestamp_seconds{instance="a"}', values: '-86000x30' }
      - { series: 'conclave_backup_failed{instance="a"}', values: '0x15 1x15' }
    alert_rule_test:
      - { eval_time: 5m, alertname: ConclaveBackupOld, exp_alerts: [] }
      - { eval_time: 10m, alertname: ConclaveBackupFailed, exp_alerts: [] }
      - eval_time: 10m
        alertname: ConclaveBackupOld
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: The last verified backup is 1d 0h 3m 20s old
              runbook: docs/operations/runbooks/backup-old.md
      - eval_time: 20m
        alertname: ConclaveBackupFailed
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: The last backup on a failed
              runbook: docs/operations/runbooks/backup-old.md

  - name: nearly full and exceeded quotas fire alerts
    interval: 1m
    input_series:
      - { series: 'conclave_quota_used{instance="a",resource="keys",name="app/"}', values: '80x10 95x20' }
      - { series: 'conclave_quota_limit{instance="a",resource="keys",name="app/"}', values: '100x30' }
      - { series: 'conclave_quota_rejections_total{instance="a",resource="keys"}', values: '0x15 1+1x15' }
    alert_rule_test:
      - { eval_time: 10m, alertname: ConclaveQuotaNearLimit, exp_alerts: [] }
      - { eval_time: 10m, alertname: ConclaveQuotaExceeded, exp_alerts: [] }
      - eval_time: 20m
        alertname: ConclaveQuotaNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, resource: keys, name: app/ }
            exp_annotations: { summary: app/ uses 95% of its keys quota, runbook: docs/operations/runbooks/quota.md }
      - eval_time: 20m
        alertname: ConclaveQuotaExceeded
        exp_alerts:
          - exp_labels: { severity: warning, resource: keys }
            exp_annotations: { summary: A keys quota is rejecting requests, runbook: docs/operations/runbooks/quota.md }

  - name: LockStuck fires for a wait of over five minutes, and names Conclave's namespace on Kubernetes
    interval: 1m
    input_series:
      - { series: 'conclave_lock_oldest_wait_seconds{namespace="prod",exported_namespace="shop/"}', values: '0+60x10' }
      - { series: 'conclave_lock_oldest_wait_seconds{namespace="prod",exported_namespace="bank/"}', values: '20x10' }
    alert_rule_test:
      - { eval_time: 6m, alertname: ConclaveLockStuck, exp_alerts: [] }
      - eval_time: 7m
        alertname: ConclaveLockStuck
        exp_alerts:
          - exp_labels: { severity: critical, namespace: prod, exported_namespace: shop/ }
            exp_annotations:
              summary: A request in shop/ has been waiting for a lock for 7m 0s
              runbook: docs/operations/runbooks/locks.md

  - name: locks and jobs fire one alert per namespace, however many members report them
    interval: 1m
    input_series:
      - { series: 'conclave_lock_wait_seconds_bucket{instance="a",namespace="shop/",le="1"}', values: '0+6x10 60x20' }
      - { series: 'conclave_lock_wait_seconds_bucket{instance="b",namespace="shop/",le="1"}', values: '0+6x10 60x20' }
      - { series: 'conclave_lock_wait_seconds_bucket{instance="a",namespace="shop/",le="2.5"}', values: '0+6x10 60x20' }
      - { series: 'conclave_lock_wait_seconds_bucket{instance="b",namespace="shop/",le="2.5"}', values: '0+6x10 60x20' }
      - { series: 'conclave_lock_wait_seconds_bucket{instance="a",namespace="shop/",le="+Inf"}', values: '0+6x31' }
      - { series: 'conclave_lock_wait_seconds_bucket{instance="b",namespace="shop/",le="+Inf"}', values: '0+6x31' }
      - { series: 'conclave_lock_timeouts_total{instance="a",namespace="shop/"}', values: '0x10 6+6x20' }
      - { series: 'conclave_lock_timeouts_total{instance="b",namespace="shop/"}', values: '0x10 6+6x20' }
      - { series: 'conclave_lock_losses_total{instance="a",namespace="shop/"}', values: '0x25 1x5' }
      - { series: 'conclave_lock_losses_total{instance="b",namespace="shop/"}', values: '0x25 1x5' }
      - { series: 'conclave_elections_failing{instance="a",namespace="shop/"}', values: '0x10 12x20' }
      - { series: 'conclave_jobs_failed{instance="a",namespace="shop/"}', values: '0x10 1x20' }
      - { series: 'conclave_jobs_failed{instance="b",namespace="shop/"}', values: '0x10 1x20' }
      - { series: 'conclave_jobs_overdue{instance="a",namespace="shop/"}', values: '0x7 1x23' }
      - { series: 'conclave_jobs_overdue{instance="b",namespace="shop/"}', values: '0x7 1x23' }
      - { series: 'conclave_jobs_failed{instance="a",namespace="bank/"}', values: '0x30' }
      - { series: 'conclave_jobs_unchecked{instance="a"}', values: '3x30' }
    alert_rule_test:
      - { eval_time: 10m, alertname: ConclaveLockWaitsLong, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveLockWaitsLong
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop/ }
            exp_annotations:
              summary: p99 wait for locks in shop/ is over a second
              runbook: docs/operations/runbooks/locks.md
      - { eval_time: 10m, alertname: ConclaveLockTimeouts, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveLockTimeouts
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop/ }
            exp_annotations:
              summary: 6 lock timeouts per minute in shop/
              runbook: docs/operations/runbooks/locks.md
      - { eval_time: 10m, alertname: ConclaveLocksLost, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveLocksLost
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop/ }
            exp_annotations:
              summary: A holder in shop/ has lost its lock
              runbook: docs/operations/runbooks/locks.md
      - { eval_time: 10m, alertname: ConclaveElectionFailing, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveElectionFailing
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop/ }
            exp_annotations:
              summary: A leader in shop/ keeps failing
              runbook: docs/operations/runbooks/locks.md
      - { eval_time: 10m, alertname: ConclaveJobFailed, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveJobFailed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop/ }
            exp_annotations:
              summary: A job in shop/ has failed
              runbook: docs/operations/runbooks/jobs.md
      - { eval_time: 10m, alertname: ConclaveJobOverdue, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveJobOverdue
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop/ }
            exp_annotations:
              summary: A job in shop/ is late or hangs
              runbook: docs/operations/runbooks/jobs.md
      - { eval_time: 10m, alertname: ConclaveJobsUnchecked, exp_alerts: [] }
      - eval_time: 30m
        alertname: ConclaveJobsUnchecked
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Some jobs in the root are not monitored
              runbook: docs/operations/runbooks/jobs.md
