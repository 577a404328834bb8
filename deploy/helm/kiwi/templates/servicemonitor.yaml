{{- if .Values.serviceMonitor.enabled }}
{{- $endpoint := dict "path" "/metrics" }}
{{- if include "kiwi.requiresTls" . }}
  {{- $ca := dict "secret" (dict "name" .Values.tls.existingSecret "key" "ca.crt") }}
  {{- $_ := set $endpoint "scheme" "https" }}
  {{- $_ := set $endpoint "tlsConfig" (dict "ca" $ca "serverName" (include "kiwi.name" $)) }}
{{- end }}
{{- $endpoint = mergeOverwrite $endpoint .Values.serviceMonitor.endpoint }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "kiwi.name" $ }}
  labels:
    {{- merge (include "kiwi.selector" . | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "kiwi.selector" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    {{- range until (int .Values.shards) }}
    - port: kiwi{{ include "kiwi.portSuffix" . }}
      {{- toYaml $endpoint | nindent 6 }}
    {{- end }}
{{- end }}
