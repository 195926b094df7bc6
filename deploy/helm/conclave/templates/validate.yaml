{{- /* Refuses values for which the schema could not give a helpful message. Renders nothing. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]*$" (include "conclave.name" .)) }}
{{- fail (printf "the release name must start with a letter and have no dots, got %q" .Release.Name) }}
{{- end }}

{{- /* The three founders are a majority of up to five members, so no allowed value can take the quorum away. */}}
{{- if not (has (int .Values.replicas) (list 3 4 5)) }}
{{- fail (printf "replicas must be 3, 4 or 5, got %v. To stop all members, set maintenance=true" .Values.replicas) }}
{{- end }}

{{- if eq (empty .Values.tls.existingSecret) (empty .Values.tls.issuerRef) }}
{{- fail "set exactly one of tls.existingSecret and tls.issuerRef.name, which names an issuer of cert-manager" }}
{{- end }}

{{- if and .Values.etcd.clientCaSecret (not .Values.etcd.enabled) }}
{{- fail "etcd.clientCaSecret requires etcd.enabled" }}
{{- end }}

{{- if and .Values.backup.url (not .Values.backup.recipients) }}
{{- fail "backup.url requires backup.recipients, because backups in a bucket are always encrypted" }}
{{- end }}

{{- if and .Values.backup.url .Values.backup.existingClaim }}
{{- fail "set only one of backup.url and backup.existingClaim" }}
{{- end }}

{{- /* The message leaves out the value, which may be a private key. */}}
{{- range .Values.backup.recipients }}
{{- if not (regexMatch "^age1[a-z0-9]{58,}$" .) }}
{{- fail "backup.recipients must be public keys from `age-keygen -y FILE`, which start with age1" }}
{{- end }}
{{- end }}

{{- $webhooks := dict }}
{{- range .Values.webhooks }}
{{- if hasKey $webhooks .name }}{{ fail (printf "webhooks must have different names, got %q twice" .name) }}{{ end }}
{{- $_ := set $webhooks .name true }}
{{- end }}

{{- $reserved := "DATA|ID|ADVERTISE|CLUSTER|MEMBERS|FOUNDING_SECRET|JOIN|LISTEN(_PEER)?|TLS_(CERT|KEY)|ALLOW_HOSTS" }}
{{- range .Values.extraEnv }}
{{- if regexMatch (printf "^CONCLAVE_(%s)$" $reserved) .name }}
{{- fail (printf "extraEnv must not set %s, because the chart manages each member's identity and addresses" .name) }}
{{- end }}
{{- end }}

{{- range $label, $_ := include "conclave.members" . | fromYaml }}
{{- if hasKey $.Values.podLabels $label }}
{{- fail (printf "podLabels must not set %s, because the chart selects its pods by that label" $label) }}
{{- end }}
{{- end }}
