{{- $name := include "kiwi.name" . }}
{{- $hook := dict "isHook" true "Values" .Values "Release" .Release "Chart" .Chart -}}
# Before "nodes" falls, this removes the members of the pods that will stop. Otherwise it does nothing.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: Never
      {{- include "kiwi.pod" $hook | nindent 6 }}
      containers:
        - name: shrink
          {{- include "kiwi.container" $hook | nindent 10 }}
          command: [kiwi, pod, shrink]
          args:
            - {{ $name }}-{{ .Values.nodes }}.{{ $name }}-members
            - --founders={{ include "kiwi.founders" . }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 256Mi }
