{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" .Release.Name) }}
  {{- fail "The release name must begin with a letter, and have no dot and at most 52 characters." }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "kiwi.selector" $ }}
spec:
  serviceName: {{ .Release.Name }}-members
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
      {{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
      {{- with $value }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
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
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          # Each volume has its own member id.
          command: [/bin/sh, -ec]
          args:
            - |
              member() { echo "{{ .Release.Name }}-$1.{{ .Release.Name }}-members:7379"; }
              ordinal=${HOSTNAME##*-}
              if [ ! -s /data/node-id ]; then
                # Data without this file keep the id that their folder has.
                set -- /data/node-[0-9]*
                if [ -d "$1" ]; then
                  id=${1##*-}
                elif [ "$FOUNDING" = true ] && [ "$ordinal" -lt 3 ]; then
                  id=$((ordinal + 1))
                else
                  # Shards need ids up to 999, and the cluster may get some later.
                  id=$((4 + $(od -An -N2 -tu2 /dev/urandom) % 996))
                fi
                echo "$id" > /data/node-id.new
                sync /data/node-id.new
                mv /data/node-id.new /data/node-id
                sync /data/
              fi
              id=$(cat /data/node-id)
              if [ "$id" -le 3 ]; then
                set -- "--cluster-members=1:$(member 0),2:$(member 1),3:$(member 2)" \
                  --cluster-bootstrap=all
              else
                set -- "--cluster-join=$(member 0),$(member 1),$(member 2)" \
                  "--cluster-announce-host=$HOSTNAME.{{ .Release.Name }}-members"
              fi
              exec kiwi serve --cluster-enabled=true "--cluster-node-id=$id" "$@"
          env:
            # The first three nodes bootstrap the cluster. With false, a node that has lost its
            # volume joins as a new member, instead of being rebuilt under its old id.
            - name: FOUNDING
              value: {{ include "kiwi.bootstrap" . | squote }}
            {{- include "kiwi.settings" . | trim | nindent 12 }}
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # The names by which browsers and tools reach the nodes.
            {{- $service := print .Release.Name ".$(NAMESPACE)" }}
            {{- $names := list .Release.Name $service (print $service ".svc") (print $service ".svc.cluster.local") }}
            - name: KIWI_SERVER_HOST_NAMES
              value: {{ concat $names .Values.hostNames | join "," | quote }}
            {{- $secret := .Values.auth.existingSecret | default .Release.Name | quote }}
            - name: KIWI_REQUIREPASS
              valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote .Values.auth.passwordKey }} } }
            - name: KIWI_CLUSTER_SECRET
              valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote .Values.auth.clusterSecretKey }} } }
            {{- with $secret := .Values.backup.s3.existingSecret }}
            {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
            - name: {{ . }}
              valueFrom: { secretKeyRef: { name: {{ quote $secret }}, key: {{ . }} } }
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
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
          # /healthz also answers while the node loads or repairs its data. A slow command delays it.
          # The node checks its files before it opens the port, and has an hour for that.
          startupProbe:
            httpGet: { path: /healthz, port: kiwi }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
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
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if .Values.tls.existingSecret }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
            {{- if .Values.backup.existingClaim }}
            - { name: backup, mountPath: /backup }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- if or .Values.tls.existingSecret .Values.backup.existingClaim .Values.extraVolumes }}
      volumes:
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret: { secretName: {{ quote . }} }
        {{- end }}
        {{- with .Values.backup.existingClaim }}
        - name: backup
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: {{ .Values.storage.size }} }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
