{{- $name := include "kiwi.name" . }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) }}
  {{- fail "The release name must begin with a letter, and have no dot and at most 52 characters." }}
{{- end }}
{{- $main := join "," (.Values.standbyOf | default list) }}
{{- if and $main (.Values.restore).from }}
  {{- fail "Set only one of standbyOf and restore.from." }}
{{- end }}
{{- $former := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and (ne $name .Release.Name) (eq (dig "spec" "serviceName" "" $former) (print .Release.Name "-members")) }}
  {{- fail (printf "Set fullnameOverride to %s, or this would start a second, empty cluster." .Release.Name) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "kiwi.name" $ }}
  labels:
    {{ include "kiwi.selector" $ }}
spec:
  serviceName: {{ include "kiwi.name" $ }}-members
  replicas: {{ .Values.nodes }}
  # A single node is not ready without a majority, so the nodes start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{ include "kiwi.selector" $ }}
  template:
    metadata:
      labels:
        {{ include "kiwi.selector" $ }}
      {{- $annotations := deepCopy .Values.podAnnotations }}
      {{- /* These annotations can name only one port, and no certificate authority. */}}
      {{- if not (or .Values.serviceMonitor.enabled (gt (int .Values.shards) 1) (include "kiwi.requiresTls" .)) }}
        {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "7379") }}
      {{- end }}
      annotations:
        {{- toYaml $annotations | nindent 8 }}
    spec:
      {{- include "kiwi.pod" . | nindent 6 }}
        {{- with .Values.backup.existingClaim }}
        - name: backup
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
      {{- with .Values.antiAffinityTopologyKey }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ . }}
              labelSelector:
                matchLabels:
                  {{ include "kiwi.selector" $ }}
      {{- end }}
      containers:
        - name: kiwi
          {{- include "kiwi.container" . | nindent 10 }}
            - { name: data, mountPath: /data }
            {{- if .Values.backup.existingClaim }}
            - { name: backup, mountPath: /backup }
            {{- end }}
          command: [/bin/sh, -ec]
          args:
            - |
              founders={{ include "kiwi.founders" . }}
              host=$HOSTNAME.{{ $name }}-members
              # A pod keeps the id of its data. Without data, it asks the cluster.
              plan=$(kiwi pod plan "${HOSTNAME##*-}" /data --founders "$founders"{{ if (.Values.restore).from }} --restores{{ end }}{{ with $main }} --standby-of {{ . }}{{ end }})
              id=${plan% *}
              {{- with .Values.zoneLabel }}
              # A member that has data keeps running, so that an upgrade stops no cluster.
              if [ -z "$KIWI_CLUSTER_ZONE" ]; then
                echo 'This pod lacks the label {{ . }}. Kubernetes copies it from the node since 1.35.' >&2
                [ -d "/data/node-$id" ]
              fi
              {{- end }}
              case $plan in
                {{- if (.Values.restore).from }}
                *restore)
                  rm -rf /data/restored
                  kiwi restore "$@" --data-dir /data/restored --members "1:${founders%%,*}"
                  mv /data/restored{{ if gt (int .Values.shards) 1 }}/node-1{{ end }} /data/node-1
                  sync /data ;;
                {{- end }}
                *join) kiwi pod settle "${HOSTNAME##*-}" --founders "$founders" & ;;
              esac
              set -- "--cluster-join=$founders{{ with $main }},{{ . }}" "--cluster-standby=true{{ end }}" "--cluster-announce-host=$host"
              {{- if not (or $main (.Values.restore).from) }}
              if [ "$id" -le 3 ]; then
                set -- --cluster-members=
                {{- range $i, $address := include "kiwi.founders" . | splitList "," }}{{ if $i }},{{ end }}{{ add1 $i }}:{{ $address }}{{ end }}
              fi
              {{- end }}
              exec kiwi serve --cluster-enabled=true "--cluster-node-id=$id" "$@"
            {{- if (.Values.restore).from }}
            {{- $words := list "sh" (.Values.restore).from (print "--shards=" .Values.shards) }}
            {{- range $flag, $value := pick .Values.backup.s3 "endpoint" "region" }}
              {{- if $value }}{{ $words = append $words (printf "--%s=%s" $flag $value) }}{{ end }}
            {{- end }}
            {{- range concat $words ((.Values.restore).options | default list) }}
            - {{ replace "$" "$$" . | quote }}
            {{- end }}
            {{- end }}
          ports:
            {{- range until (int .Values.shards) }}
            - { name: kiwi{{ include "kiwi.portSuffix" . }}, containerPort: {{ add 7379 . }} }
            {{- end }}
          # Kiwi closes its port at SIGTERM, so the Service must stop sending clients first.
          lifecycle:
            preStop:
              exec: { command: [sleep, '5'] }
          # The main port answers all probes in plain HTTP, also with TLS or an admin_port.
          # /healthz also answers while the node loads or repairs its data.
          # A slow command fails no probe until cluster.busy_timeout_ms has passed.
          # The node checks its files before it opens the port, and has an hour for that.
          {{- if (.Values.restore).from }}
          # A restore comes before that. It would start over if it were stopped, so it has a month.
          {{- end }}
          startupProbe:
            httpGet: { path: /healthz, port: kiwi }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: {{ if (.Values.restore).from }}518400{{ else }}720{{ end }}
          livenessProbe:
            httpGet: { path: /healthz, port: kiwi }
            timeoutSeconds: 10
            failureThreshold: 6
          # With shards, /readyz of this port answers for all processes of the pod.
          readinessProbe:
            httpGet: { path: /readyz, port: kiwi }
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: {{ .Values.storage.size }} }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
