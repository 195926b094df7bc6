{{- if .Values.monitoring.enabled -}}
{{- $name := include "conclave.name" . -}}
{{- $metadata := include "conclave.metadata" (list . "" "monitoring") | fromYaml -}}
{{- $metadata = merge (dict "labels" (deepCopy .Values.monitoring.labels)) $metadata -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  # Only the headless Service has these labels, so each member is scraped once, even if it is not ready.
  selector:
    matchLabels: {{- include "conclave.members" . | nindent 6 }}
  endpoints:
    - port: clients
      scheme: https
      interval: 15s
      tlsConfig:
        serverName: {{ include "conclave.host" . }}
        ca:
          secret: { name: {{ include "conclave.tlsSecret" . }}, key: ca.crt }
      authorization:
        credentials: { name: {{ $name }}-metrics, key: token }
      # The alert rules select this job name, and need an instance that survives a restart.
      relabelings:
        - { action: replace, targetLabel: job, replacement: conclave }
        - { action: replace, targetLabel: instance, sourceLabels: [namespace, pod], separator: / }
{{- if .Values.monitoring.alerts }}
{{- $namespace := .Release.Namespace }}
{{- $text := .Files.Get "files/conclave.rules.yml" }}
{{- $backups := last (fromYaml $text).groups }}
{{- /* Each release has its own copy of the rules, so every selector must match only its members. */}}
{{- $release := printf "job=\"conclave\", namespace=%q, service=\"%s-headless\"" $namespace $name }}
{{- $text = regexReplaceAll `\b(conclave_\w+)\{` $text (printf "${1}{%s, " $release) }}
{{- $text = regexReplaceAll `\b(conclave_\w+)\b([^{])` $text (printf "${1}{%s}${2}" $release) }}
{{- $text = $text | replace `job=~".*conclave.*"` $release }}
{{- /* The label `namespace` is that of Kubernetes here. */}}
{{- $text = $text | replace " $labels.namespace" "" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  groups:
    {{- toYaml (initial (fromYaml $text).groups) | nindent 4 }}
    {{- if not .Values.backup.enabled }}
    {{- toYaml (list $backups) | nindent 4 }}
    {{- end }}
    - name: conclave-kubernetes
      rules:
        # A pod that cannot be scheduled is not a target, so ConclaveMemberDown misses it.
        - alert: ConclaveMemberMissing
          expr: >-
            count by (service) (up{ {{- $release -}} }) < {{ .Values.replicas }}
          for: 5m
          labels: { severity: warning, namespace: {{ quote $namespace }} }
          annotations:
            summary: A pod of {{ $name }} has no address or does not exist
            runbook: docs/operations/runbooks/member-down.md
        {{- if .Values.backup.enabled }}
        {{- $cronJob := printf "{namespace=%q, cronjob=\"%s-backup\"}" $namespace $name }}
        # These metrics come from kube-state-metrics. Without it, the alert fires too.
        - alert: ConclaveBackupOld
          expr: >-
            time() - (kube_cronjob_status_last_successful_time{{ $cronJob }} or kube_cronjob_created{{ $cronJob }})
            > 86400 or absent(kube_cronjob_created{{ $cronJob }})
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: No backup of {{ $name }} is known to have succeeded within a day
            runbook: docs/operations/runbooks/backup-old.md
        {{- end }}
{{- end }}
{{- end }}
