{{/* The selector of a StatefulSet is immutable, so a further label would break upgrades. */}}
{{- define "kiwi.selector" -}}
app.kubernetes.io/name: {{ .Release.Name | quote }}
{{- end }}

{{/* What follows "kiwi" or "redis" in the name of a shard's port. */}}
{{- define "kiwi.portSuffix" -}}
{{ if . }}-{{ . }}{{ end }}
{{- end }}

{{/* It is empty if clients, and so Prometheus, may connect without TLS. */}}
{{- define "kiwi.requiresTls" -}}
{{ if and .Values.tls.existingSecret (eq .Values.tls.clients "required") }}true{{ end }}
{{- end }}

{{/* An upgrade cannot guess this value, because it may repair an installation that never ran. */}}
{{- define "kiwi.bootstrap" -}}
{{- if kindIs "bool" .Values.bootstrap }}
{{- .Values.bootstrap }}
{{- else if .Release.IsUpgrade }}
{{- fail "Set bootstrap to false if the first three pods have been ready, and otherwise to true." }}
{{- else }}true{{ end }}
{{- end }}

{{/* The variables for the settings that follow from the values. */}}
{{- define "kiwi.settings" -}}
{{- $settings := dict "binding" "0.0.0.0" "data-dir" "/data" }}
{{- if gt (int .Values.shards) 1 }}
  {{- $_ := set $settings "shards" .Values.shards }}
{{- end }}
{{- with .Values.tls }}
  {{- if .existingSecret }}
    {{- $_ := set $settings "tls-certificate" "/tls/tls.crt" }}
    {{- $_ := set $settings "tls-key" "/tls/tls.key" }}
    {{- $_ := set $settings "tls-ca" "/tls/ca.crt" }}
    {{- $_ := set $settings "tls-clients" .clients }}
    {{- $_ := set $settings "tls-members" .members }}
  {{- end }}
{{- end }}
{{- with .Values.backup }}
  {{- if and .existingClaim .s3.url }}
    {{- fail "Set only one of backup.existingClaim and backup.s3.url." }}
  {{- else if and (not .s3.url) (or .s3.existingSecret .s3.endpoint .s3.region) }}
    {{- fail "The other values of backup.s3 need backup.s3.url." }}
  {{- else if or .existingClaim .s3.url }}
    {{- $_ := set $settings "backup-target" (.s3.url | default "/backup") }}
    {{- $_ := set $settings "backup-keep-days" .keepDays }}
    {{- with .s3.endpoint }}{{ $_ := set $settings "backup-endpoint" . }}{{ end }}
    {{- with .s3.region }}{{ $_ := set $settings "backup-region" . }}{{ end }}
  {{- end }}
{{- end }}
{{- /* The Services, the probes and the start script rely on these settings. */}}
{{- $reserved := "^(server-|cluster-)?(port|raft-port|admin-port|bind|binding|dir|data-dir|shards|enabled|node-id|members|join|announce-(host|ip|port)|host-names|requirepass|secret)$" }}
{{- range $flag, $value := .Values.settings }}
  {{- if or (hasKey $settings $flag) (regexMatch $reserved $flag) }}
    {{- fail (printf "Remove settings.%s, because the chart manages this setting." $flag) }}
  {{- end }}
  {{- $_ := set $settings $flag $value }}
{{- end }}
{{- /* Helm would print a large number with an exponent, and Kubernetes expands "$". */}}
{{- range $flag, $value := $settings }}
- name: KIWI_{{ $flag | upper | replace "-" "_" }}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | replace "$" "$$" | quote }}
{{- end }}
{{- end }}
