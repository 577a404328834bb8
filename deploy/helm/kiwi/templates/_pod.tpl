{{/* What the members and the job that removes some of them have in common. */}}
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
{{- range $field, $value := pick .Values "serviceAccountName" "imagePullSecrets" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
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
  {{- range $name, $secret := dict "tls" .Values.tls.existingSecret "keys" .Values.backup.keySecret }}
  {{- if $secret }}
  - name: {{ $name }}
    secret: { secretName: {{ quote $secret }} }
  {{- end }}
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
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
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote .Values.auth.passwordKey }} } }
  {{- with .Values.zoneLabel }}
  - name: KIWI_CLUSTER_ZONE
    valueFrom: { fieldRef: { fieldPath: "metadata.labels['{{ . }}']" } }
  {{- end }}
  {{- with $secret := .Values.backup.s3.existingSecret }}
  {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
  - name: {{ . }}
    valueFrom: { secretKeyRef: { name: {{ quote $secret }}, key: {{ . }} } }
  {{- end }}
  {{- end }}
  {{- with .Values.extraEnv }}
  {{- toYaml . | nindent 2 }}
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
