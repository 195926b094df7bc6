{{- $name := include "conclave.name" . -}}
{{- /* During maintenance, the pods have the backup job's access to the bucket, so that they can restore from it. */ -}}
{{- $bucket := ternary .Values.backup dict (and .Values.maintenance (not (empty .Values.backup.url))) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "conclave.metadata" (list . "" "member") | nindent 2 }}
  {{- if .Values.allowShrink }}
  annotations: { conclave-allow-shrink: 'true' }
  {{- end }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ .Values.replicas }}
  # Start all pods together, because a lone member has no quorum and never becomes ready. Updates still roll one by one.
  podManagementPolicy: Parallel
  # With the partition spelled out, a deleted pod always comes back with the current template.
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  # Let a restarted member catch up before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "conclave.members" . | nindent 6 }}
  # The template does not depend on the number of replicas, so growing the cluster restarts no member.
  template:
    metadata:
      labels: {{- merge (include "conclave.members" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "conclave.pod" . | nindent 6 }}
      automountServiceAccountToken: {{ .Values.automountServiceAccountToken }}
      {{- with $bucket.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # SIGTERM waits for a majority without this member, transfers leadership and drains clients: 7 seconds at most.
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "conclave.members" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "conclave.members" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "conclave.members" . | nindent 14 }}
      containers:
        - name: conclave
          {{- include "conclave.container" . | nindent 10 }}
          {{- if .Values.maintenance }}
          {{- include "conclave.idle" . | nindent 10 }}
          {{- else }}
          command: [conclave, server]
          # Allow five minutes to load a large state.
          startupProbe:
            httpGet: { path: /livez, port: clients, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 150
          # Liveness ignores quorum, because a restart does not restore it.
          livenessProbe:
            httpGet: { path: /livez, port: clients, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: clients, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: CONCLAVE_ADVERTISE
              value: {{ include "conclave.urls" (list . "$(POD_NAME)") }}
            # The first three pods found the cluster. Any other member joins with a token.
            - name: CONCLAVE_MEMBERS
              value: >-
                {{- range until 3 }}
                {{ add1 . }}={{ include "conclave.urls" (list $ (printf "%s-%d" $name .)) }}
                {{- end }}
            - name: CONCLAVE_JOIN
              valueFrom:
                secretKeyRef: { name: {{ $name }}-join, key: token, optional: true }
            - name: CONCLAVE_ALLOW_HOSTS
              value: {{ include "conclave.serviceHosts" . }}
            - { name: CONCLAVE_CLUSTER, value: {{ $name }} }
            - { name: CONCLAVE_DATA, value: /data/member }
            - { name: CONCLAVE_LISTEN, value: '[::]:7400' }
            - { name: CONCLAVE_LISTEN_PEER, value: '[::]:7500' }
            - { name: CONCLAVE_FOUNDING_SECRET, value: /secrets/founding/secret }
            - { name: CONCLAVE_TLS_CERT, value: /secrets/tls/tls.crt }
            - { name: CONCLAVE_TLS_KEY, value: /secrets/tls/tls.key }
            {{- if .Values.rejoinSecret }}
            - { name: CONCLAVE_REJOIN_SECRET, value: /secrets/rejoin/secret }
            {{- end }}
            {{- if .Values.etcd.enabled }}
            - { name: CONCLAVE_ETCD, value: 'true' }
            {{- end }}
            {{- if .Values.etcd.clientCaSecret }}
            - { name: CONCLAVE_ETCD_CLIENT_CA, value: /secrets/etcd-client-ca/ca.crt }
            {{- end }}
            {{- with .Values.webhooks }}
            - name: CONCLAVE_WEBHOOKS
              value: >-
                {{- range . }}
                {{ include "conclave.webhook" . }}
                {{- end }}
            {{- end }}
            {{- with .Values.dashboardUrl }}
            - { name: CONCLAVE_DASHBOARD_URL, value: {{ quote . }} }
            {{- end }}
            {{- if .Values.extraCaSecret }}
            - { name: NODE_EXTRA_CA_CERTS, value: /secrets/extra-ca/ca.crt }
            {{- end }}
            {{- /* Server-side apply refuses a name that appears twice. */}}
            {{- $variables := dict }}
            {{- range concat (.Values.extraEnv | default list) ($bucket.extraEnv | default list) }}
            {{- if not (hasKey $variables .name) }}
            {{- $_ := set $variables .name true }}
            {{- list . | toYaml | nindent 12 }}
            {{- end }}
            {{- end }}
          {{- with $bucket.envSecret }}
          envFrom: [{ secretRef: { name: {{ quote . }} } }]
          {{- end }}
          ports:
            - { name: clients, containerPort: 7400 }
            - { name: peers, containerPort: 7500 }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            # No subPath: such a mount does not receive a renewed certificate.
            - { name: tls, mountPath: /secrets/tls, readOnly: true }
            - { name: founding, mountPath: /secrets/founding, readOnly: true }
            {{- if .Values.rejoinSecret }}
            - { name: rejoin, mountPath: /secrets/rejoin, readOnly: true }
            {{- end }}
            {{- if .Values.extraCaSecret }}
            - { name: extra-ca, mountPath: /secrets/extra-ca, readOnly: true }
            {{- end }}
            {{- if .Values.maintenance }}
            - { name: scratch, mountPath: /tmp }
            {{- end }}
            {{- if .Values.etcd.clientCaSecret }}
            - { name: etcd-client-ca, mountPath: /secrets/etcd-client-ca, readOnly: true }
            {{- end }}
            {{- range .Values.webhooks }}
            - { name: webhook-{{ .name }}, mountPath: /secrets/webhooks/{{ .name }}, readOnly: true }
            {{- end }}
      volumes:
        # Mode 288 is 0440.
        - name: tls
          secret: { secretName: {{ include "conclave.tlsSecret" . }}, defaultMode: 288 }
        # The operator creates and deletes this Secret. If it stayed, pods with empty volumes could found a new cluster.
        - name: founding
          secret: { secretName: {{ $name }}-founding, defaultMode: 288, optional: true }
        {{- with .Values.rejoinSecret }}
        - name: rejoin
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
        {{- with .Values.extraCaSecret }}
        - name: extra-ca
          {{- include "conclave.caVolume" (quote .) | nindent 10 }}
        {{- end }}
        {{- if .Values.maintenance }}
        # For exports and restores. A running member has none, because `kubectl drain` refuses pods with an emptyDir.
        - name: scratch
          emptyDir: {}
        {{- end }}
        {{- with .Values.etcd.clientCaSecret }}
        - name: etcd-client-ca
          {{- include "conclave.caVolume" (quote .) | nindent 10 }}
        {{- end }}
        {{- range .Values.webhooks }}
        # A missing Secret raises an alarm, but must not keep a member from starting.
        - name: webhook-{{ .name }}
          secret: { secretName: {{ quote .existingSecret }}, defaultMode: 288, optional: true }
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec: {{- include "conclave.claim" .Values.storage | nindent 8 }}
