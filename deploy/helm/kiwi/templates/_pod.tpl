{{/*
What the members and the jobs have in common. With "isHook", the pod needs no object that the same
upgrade may create, because Helm and Argo CD run hooks before they create anything.
*/}}
{{- define "kiwi.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
# Kiwi must not be process 1, which cannot end itself while a mount for the backup hangs.
shareProcessNamespace: true
terminationGracePeriodSeconds: 60
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- $account := .Values.serviceAccountName }}
{{- if .isHook }}
  {{- /* An account exists if it has pods, and it may hold the secret for pulling the image. */}}
  {{- $former := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "kiwi.name" .) }}
  {{- $account = and (dig "status" "replicas" 0 $former) (dig "spec" "template" "spec" "serviceAccountName" "" $former) }}
{{- end }}
{{- with $account }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
{{- with $value }}
{{ $field }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
volumes:
  - { name: tmp, emptyDir: {} }
  # Kiwi reloads this file, so the secret can be rotated without a restart.
  - name: secret
    secret:
      secretName: {{ .Values.auth.existingSecret | default (include "kiwi.name" $) | quote }}
      items: [{ key: {{ quote .Values.auth.clusterSecretKey }}, path: secret }]
      {{- if .isHook }}
      optional: true
      {{- end }}
  {{- range $name, $secret := dict "tls" .Values.tls.existingSecret "keys" .Values.backup.keySecret }}
  {{- if $secret }}
  - name: {{ $name }}
    secret: { secretName: {{ quote $secret }}{{ if $.isHook }}, optional: true{{ end }} }
  {{- end }}
  {{- end }}
  {{- range deepCopy .Values.extraVolumes }}
  {{- $volume := . }}
  {{- if and $.isHook (or .secret .configMap) }}
    {{- $_ := set (or .secret .configMap) "optional" true }}
  {{- else if and $.isHook .projected }}
    {{- range .projected.sources }}{{ with or .secret .configMap }}{{ $_ := set . "optional" true }}{{ end }}{{ end }}
  {{- else if and $.isHook .persistentVolumeClaim }}
    {{- $volume = dict "name" .name "emptyDir" dict }}
  {{- end }}
  {{- list $volume | toYaml | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "kiwi.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
env:
  {{- include "kiwi.settings" . | trim | nindent 2 }}
  - name: NAMESPACE
    valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
  # The names by which browsers and tools reach the nodes.
  {{- $service := print (include "kiwi.name" $) ".$(NAMESPACE)" }}
  {{- $names := list (include "kiwi.name" $) $service (print $service ".svc") (print $service ".svc.cluster.local") }}
  - name: KIWI_SERVER_HOST_NAMES
    value: {{ concat $names .Values.hostNames | join "," | quote }}
  {{- $secret := .Values.auth.existingSecret | default (include "kiwi.name" $) | quote }}
  - name: KIWI_REQUIREPASS
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote .Values.auth.passwordKey }}{{ if .isHook }}, optional: true{{ end }} } }
  {{- with .Values.zoneLabel }}
  - name: KIWI_CLUSTER_ZONE
    valueFrom: { fieldRef: { fieldPath: "metadata.labels['{{ . }}']" } }
  {{- end }}
  {{- with $secret := and (not .isHook) .Values.backup.s3.existingSecret }}
  {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
  - name: {{ . }}
    valueFrom: { secretKeyRef: { name: {{ quote $secret }}, key: {{ . }} } }
  {{- end }}
  {{- end }}
  {{- range deepCopy .Values.extraEnv }}
  {{- with and $.isHook (or (.valueFrom).secretKeyRef (.valueFrom).configMapKeyRef) }}{{ $_ := set . "optional" true }}{{ end }}
  {{- list . | toYaml | nindent 2 }}
  {{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
volumeMounts:
  - { name: tmp, mountPath: /tmp }
  - { name: secret, mountPath: /secret, readOnly: true }
  {{- range $name, $secret := dict "tls" .Values.tls.existingSecret "keys" .Values.backup.keySecret }}
  {{- if $secret }}
  - { name: {{ $name }}, mountPath: /{{ $name }}, readOnly: true }
  {{- end }}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
