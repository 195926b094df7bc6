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
      # The alert rules expect this job name, and an instance that survives a restart.
      relabelings:
        - { action: replace, targetLabel: job, replacement: conclave }
        - { action: replace, targetLabel: instance, sourceLabels: [namespace, pod], separator: / }
{{- if .Values.monitoring.alerts }}
{{- $namespace := .Release.Namespace }}
{{- /* Prometheus renames Conclave's label `namespace`, because each target has that of Kubernetes. */}}
{{- $text := .Files.Get "files/conclave.rules.yml" | replace "(job, namespace)" "(job, exported_namespace)" }}
{{- $text = $text | replace "$labels.namespace" "$labels.exported_namespace" }}
{{- /* All releases share the job name, so the rules must count members by Service. */}}
{{- $up := printf "up{job=\"conclave\", namespace=%q, service=\"%s-headless\"}" $namespace $name }}
{{- $text = $text | replace "by (job" "by (namespace, service" }}
{{- $rules := $text | replace "absent(up{job=\"conclave\"})" (printf "absent(%s)" $up) | fromYaml }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  groups:
    {{- toYaml $rules.groups | nindent 4 }}
    - name: conclave-kubernetes
      rules:
        # A pod that cannot be scheduled is not a target, so ConclaveMemberDown misses it.
        - alert: ConclaveMemberMissing
          expr: >-
            (count({{ $up }}) or vector(0)) < {{ .Values.replicas }}
          for: 5m
          labels: { severity: warning, namespace: {{ quote $namespace }} }
          annotations:
            summary: A pod of {{ $name }} has no address or does not exist
            runbook: docs/operations/runbooks/member-down.md
        {{- if .Values.backup.enabled }}
        {{- $cronJob := printf "{namespace=%q, cronjob=\"%s-backup\"}" $namespace $name }}
        # These metrics come from kube-state-metrics.
        - alert: ConclaveBackupOld
          expr: >-
            time() - (kube_cronjob_status_last_successful_time{{ $cronJob }} or kube_cronjob_created{{ $cronJob }})
            > 86400
          labels: { severity: warning }
          annotations:
            summary: No backup of {{ $name }} has succeeded for a day
            runbook: docs/operations/runbooks/backup-old.md
        {{- end }}
{{- end }}
{{- end }}
