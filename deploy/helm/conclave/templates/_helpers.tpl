{{/* The name of the cluster and the prefix of every object. A cluster's name has at most 40 characters. */}}
{{- define "conclave.name" -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) (contains .Chart.Name .Release.Name) -}}
{{- if gt (len $name) 40 -}}
{{- $name = printf "%s-%s" (trunc 31 $name | trimSuffix "-") (sha256sum $name | trunc 8) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The host name that clients use. Names end at .svc, so the member table does not depend on the cluster domain. */}}
{{- define "conclave.host" -}}
{{ include "conclave.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The domain in which each pod has its name. */}}
{{- define "conclave.podDomain" -}}
{{ include "conclave.name" . }}-headless.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Takes the root context and a pod's name. Returns CLIENT_URL,PEER_URL. */}}
{{- define "conclave.urls" -}}
{{- $host := printf "%s.%s" (last .) (include "conclave.podDomain" (first .)) -}}
wss://{{ $host }}:7400,wss://{{ $host }}:7500
{{- end }}

{{/* All names of the Service, separated by spaces. */}}
{{- define "conclave.serviceHosts" -}}
{{- $name := include "conclave.name" . -}}
{{- $host := include "conclave.host" . -}}
{{- $short := printf "%s.%s" $name .Release.Namespace -}}
{{ concat (list $host (printf "%s.%s" $host .Values.clusterDomain) $short $name) .Values.extraHosts | join " " }}
{{- end }}

{{- define "conclave.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "conclave.name" .)) | quote }}
{{- end }}

{{/* Takes the root context and a component. Selectors are immutable, so these labels must never include a version. */}}
{{- define "conclave.selector" -}}
app.kubernetes.io/name: {{ (first .).Chart.Name }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "conclave.members" -}}
{{ include "conclave.selector" (list . "member") }}
{{- end }}

{{/* Takes the root context, a suffix for the name, and a component. Ends inside the labels. */}}
{{- define "conclave.metadata" -}}
{{- $root := first . -}}
name: {{ include "conclave.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "conclave.selector" (list $root (last .)) | nindent 2 }}
{{- end }}

{{/* The settings that members and backups share. They satisfy the restricted Pod Security Standard. */}}
{{- define "conclave.pod" -}}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "conclave.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Keeps a container running for `kubectl exec`. Without the trap, process 1 would ignore SIGTERM. */}}
{{- define "conclave.idle" -}}
command: [sh, -c, 'trap exit TERM; sleep infinity & wait']
{{- end }}

{{/* Takes the quoted name of a Secret. That may also hold a private key, which must stay out of the pod. */}}
{{- define "conclave.caVolume" -}}
secret: { secretName: {{ . }}, items: [{ key: ca.crt, path: ca.crt }] }
{{- end }}

{{/* Takes a `storage` value. */}}
{{- define "conclave.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: { storage: {{ .size }} }
{{- end }}

{{/* One item of $CONCLAVE_WEBHOOKS. Spaces separate the items, and Kubernetes would expand $(NAME). */}}
{{- define "conclave.webhook" -}}
{{- $directory := printf "/secrets/webhooks/%s" .name }}
{{- $webhook := set (pick . "name" "events" "prefix") "urlFile" (printf "%s/url" $directory) }}
{{- if .signed }}{{ $_ := set $webhook "secretFile" (printf "%s/secret" $directory) }}{{ end }}
{{- toJson $webhook | replace " " "\\u0020" | replace "$" "\\u0024" }}
{{- end }}
