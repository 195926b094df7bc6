{{- if .Values.backup.enabled -}}
{{- $name := include "conclave.name" . -}}
{{- $claim := .Values.backup.existingClaim | default (printf "%s-backup" $name) | quote -}}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "conclave.metadata" (list . "-backup" "backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  suspend: {{ .Values.maintenance }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that is stuck, for example on its volume, would otherwise block all later ones.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels: {{- include "conclave.selector" (list . "backup") | nindent 12 }}
        spec:
          {{- include "conclave.pod" . | nindent 10 }}
          automountServiceAccountToken: false
          {{- with .Values.backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "conclave.container" . | nindent 14 }}
              command:
                - conclave
                - snapshot
                - schedule
                - {{ .Values.backup.url | default (printf "/backups/%s" $name) | quote }}
                - --once
                - {{ ternary (printf "--keep=%v" .Values.backup.keep) "--no-prune" .Values.backup.prune }}
                {{- range .Values.backup.recipients }}
                - --recipient={{ . }}
                {{- end }}
              env:
                - { name: CONCLAVE_ENDPOINTS, value: 'wss://{{ include "conclave.host" . }}:7400' }
                - { name: CONCLAVE_CA, value: /secrets/tls/ca.crt }
                - { name: CONCLAVE_TOKEN_FILE, value: /secrets/backup/token }
                {{- if .Values.extraCaSecret }}
                - { name: NODE_EXTRA_CA_CERTS, value: /secrets/extra-ca/ca.crt }
                {{- end }}
                {{- with .Values.backup.extraEnv }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
              {{- with .Values.backup.envSecret }}
              envFrom: [{ secretRef: { name: {{ quote . }} } }]
              {{- end }}
              resources: {{- toYaml .Values.backup.resources | nindent 16 }}
              volumeMounts:
                {{- if not .Values.backup.url }}
                - { name: backups, mountPath: /backups }
                {{- end }}
                - { name: test-restore, mountPath: /tmp }
                - { name: ca, mountPath: /secrets/tls, readOnly: true }
                - { name: token, mountPath: /secrets/backup, readOnly: true }
                {{- if .Values.extraCaSecret }}
                - { name: extra-ca, mountPath: /secrets/extra-ca, readOnly: true }
                {{- end }}
          volumes:
            {{- if not .Values.backup.url }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ $claim }}
            {{- end }}
            - name: test-restore
              emptyDir: {}
            - name: ca
              {{- include "conclave.caVolume" (include "conclave.tlsSecret" .) | nindent 14 }}
            - name: token
              secret: { secretName: {{ $name }}-backup, defaultMode: 288 }
            {{- with .Values.extraCaSecret }}
            - name: extra-ca
              {{- include "conclave.caVolume" (quote .) | nindent 14 }}
            {{- end }}
{{- if and .Values.maintenance (not .Values.backup.url) }}
---
# Gives access to the backups for a restore. The members' pods cannot, because only one node can mount the volume.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "conclave.metadata" (list . "-backup" "backup-volume") | nindent 2 }}
spec:
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- include "conclave.selector" (list . "backup-volume") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "conclave.selector" (list . "backup-volume") | nindent 8 }}
    spec:
      {{- include "conclave.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: backup
          {{- include "conclave.container" . | nindent 10 }}
          {{- include "conclave.idle" . | nindent 10 }}
          resources: {{- toYaml .Values.backup.resources | nindent 12 }}
          volumeMounts: [{ name: backups, mountPath: /backups, readOnly: true }]
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: {{ $claim }} }
{{- end }}
{{- if not (or .Values.backup.url .Values.backup.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "conclave.metadata" (list . "-backup" "backup") | nindent 2 }}
  # The backups outlive the release.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec: {{- include "conclave.claim" .Values.backup.storage | nindent 2 }}
{{- end }}
{{- end }}
