{{- if .Values.backup.verifySchedule }}
{{- if not (or .Values.backup.existingClaim .Values.backup.s3.url) }}
  {{- fail "backup.verifySchedule needs backup.existingClaim or backup.s3.url." }}
{{- end }}
# Restores the backup into a temporary volume, and fails if it has any problem.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- /* Kubernetes appends 11 characters for each job, whose name may have 63. */}}
  name: {{ include "kiwi.name" . | trunc 45 | trimSuffix "-" }}-verify
spec:
  schedule: {{ quote .Values.backup.verifySchedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        spec:
          restartPolicy: Never
          {{- include "kiwi.pod" . | nindent 10 }}
            - name: data
              ephemeral:
                volumeClaimTemplate:
                  spec:
                    accessModes: [ReadWriteOnce]
                    resources:
                      requests: { storage: {{ .Values.storage.size }} }
                    {{- with .Values.storage.className }}
                    storageClassName: {{ quote . }}
                    {{- end }}
            {{- with .Values.backup.existingClaim }}
            - name: backup
              persistentVolumeClaim: { claimName: {{ quote . }}, readOnly: true }
            {{- end }}
          containers:
            - name: verify
              {{- include "kiwi.container" . | nindent 14 }}
                - { name: data, mountPath: /data }
                {{- if .Values.backup.existingClaim }}
                - { name: backup, mountPath: /backup, readOnly: true }
                {{- end }}
              command: [kiwi, verify, --data-dir=/data]
              resources:
                {{- toYaml .Values.resources | nindent 16 }}
{{- end }}
