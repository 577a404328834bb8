{{/*
As a dependency, the chart shares its release with the application, and needs a name of its own.
*/}}
{{- define "kiwi.name" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}
{{- else if .Chart.IsRoot }}{{ .Release.Name }}
{{- else }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}
{{- end }}

{{/* The first three pods, which always exist. */}}
{{- define "kiwi.founders" -}}
{{- $name := include "kiwi.name" . }}
{{- range until 3 }}{{ if . }},{{ end }}{{ $name }}-{{ . }}.{{ $name }}-members:7379{{ end }}
{{- end }}

{{/* The selector of a StatefulSet is immutable, so a further label would break upgrades. */}}
{{- define "kiwi.selector" -}}
app.kubernetes.io/name: {{ include "kiwi.name" $ | quote }}
{{- end }}

{{/* What follows "kiwi" or "redis" in the name of a shard's port. */}}
{{- define "kiwi.portSuffix" -}}
{{ if . }}-{{ . }}{{ end }}
{{- end }}

{{/* It is empty if clients, and so Prometheus, may connect without TLS. */}}
{{- define "kiwi.requiresTls" -}}
{{ if and .Values.tls.existingSecret (eq (toString .Values.tls.clients) "required") }}true{{ end }}
{{- end }}

{{/* The variables for the settings that follow from the values. */}}
{{- define "kiwi.settings" -}}
{{- $settings := dict "data-dir" "/data" "cluster-secret-file" "/secret/secret" }}
{{- if gt (int .Values.shards) 1 }}
  {{- $_ := set $settings "shards" .Values.shards }}
{{- end }}
{{- with .Values.tls }}
  {{- if .existingSecret }}
    {{- $_ := set $settings "tls-certificate" "/tls/tls.crt" }}
    {{- $_ := set $settings "tls-key" "/tls/tls.key" }}
    {{- $_ := set $settings "tls-ca" "/tls/ca.crt" }}
    {{- $_ := set $settings "tls-clients" (.clients | default "off") }}
    {{- $_ := set $settings "tls-members" .members }}
  {{- end }}
{{- end }}
{{- with .Values.backup }}
  {{- if .keySecret }}{{ $_ := set $settings "backup-key-file" "/keys/keys" }}{{ end }}
  {{- if and .existingClaim .s3.url }}
    {{- fail "Set only one of backup.existingClaim and backup.s3.url." }}
  {{- else if and (not .s3.url) (not ($.Values.restore).from) (or .s3.existingSecret .s3.endpoint .s3.region) }}
    {{- fail "The other values of backup.s3 need backup.s3.url." }}
  {{- else if or .existingClaim .s3.url }}
    {{- $_ := set $settings "backup-target" (.s3.url | default "/backup") }}
    {{- $_ := set $settings "backup-keep-days" .keepDays }}
    {{- with .s3.endpoint }}{{ $_ := set $settings "backup-endpoint" . }}{{ end }}
    {{- with .s3.region }}{{ $_ := set $settings "backup-region" . }}{{ end }}
  {{- end }}
{{- end }}
{{- /* The Services, the probes and the start script rely on these settings. */}}
{{- $reserved := "^(server-|cluster-)?(port|raft-port|admin-port|dir|data-dir|shards|enabled|node-id|members|join|standby|announce-(host|ip|port)|host-names|requirepass|secret|secret-file)$" }}
{{- range $given, $value := .Values.settings }}
  {{- /* CONFIG SET calls some settings kiwi-*, and their variables have no second prefix. */}}
  {{- $flag := trimPrefix "kiwi-" $given }}
  {{- if or (hasKey $settings $flag) (regexMatch $reserved $flag) }}
    {{- fail (printf "Remove settings.%s, because the chart manages this setting." $given) }}
  {{- end }}
  {{- $_ := set $settings $flag (kindIs "slice" $value | ternary (join "," $value) $value) }}
{{- end }}
{{- $variables := list }}
{{- range .Values.extraEnv }}{{ $variables = append $variables .name }}{{ end }}
{{- /* IPv6 is skipped where the pod lacks it. */}}
{{- $hasVariable := or (has "KIWI_BIND" $variables) (has "KIWI_BINDING" $variables) (has "KIWI_SERVER_BINDING" $variables) }}
{{- if not (or (pick $settings "bind" "binding" "server-binding") $hasVariable) }}
  {{- $settings = merge $settings (dict "binding" "0.0.0.0" "server-extra-bindings" "-::") }}
{{- end }}
{{- /* Helm would print a large number with an exponent, and Kubernetes expands "$". */}}
{{- range $flag, $value := $settings }}
- name: KIWI_{{ $flag | upper | replace "-" "_" }}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | replace "$" "$$" | quote }}
{{- end }}
{{- end }}
