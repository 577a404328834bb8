# Generated from deploy/helm/kiwi by "npm run manifest".
# A cluster of three nodes. docs/operating/deployment.md says how to install, scale and upgrade it.
---
# Source: kiwi/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kiwi
  labels:
    app.kubernetes.io/name: "kiwi"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "kiwi"

---
# Source: kiwi/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: kiwi
  labels:
    app.kubernetes.io/name: "kiwi"
spec:
  # For clients: any node serves reads and writes.
  selector:
    app.kubernetes.io/name: "kiwi"
  ports:
    - { name: redis, port: 7379, targetPort: kiwi }
---
# Source: kiwi/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: kiwi-members
  labels:
    app.kubernetes.io/name: "kiwi"
    app.kubernetes.io/component: members
spec:
  # Gives each node a name. They must find each other before any of them is ready. All ports of a
  # pod answer at its name, also those of further shards, cluster clients and Sentinel clients.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "kiwi"
  ports:
    - { name: kiwi, port: 7379, targetPort: kiwi }

---
# Source: kiwi/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kiwi
  labels:
    app.kubernetes.io/name: "kiwi"
spec:
  serviceName: kiwi-members
  replicas: 3
  # A single node is not ready without a majority, so the nodes start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: "kiwi"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: "kiwi"
      annotations:
        prometheus.io/port: "7379"
        prometheus.io/scrape: "true"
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
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: "kiwi"
      containers:
        - name: kiwi
          image: registry.example/kiwi:1.2.0
          # Each volume has its own member id.
          command: [/bin/sh, -ec]
          args:
            - |
              member() { echo "kiwi-$1.kiwi-members:7379"; }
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
                  "--cluster-announce-host=$HOSTNAME.kiwi-members"
              fi
              exec kiwi serve --cluster-enabled=true "--cluster-node-id=$id" "$@"
          env:
            # The first three nodes bootstrap the cluster. With false, a node that has lost its
            # volume joins as a new member, instead of being rebuilt under its old id.
            - name: FOUNDING
              value: 'true'
            - name: KIWI_BINDING
              value: "0.0.0.0"
            - name: KIWI_DATA_DIR
              value: "/data"
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # The names by which browsers and tools reach the nodes.
            - name: KIWI_SERVER_HOST_NAMES
              value: "kiwi,kiwi.$(NAMESPACE),kiwi.$(NAMESPACE).svc,kiwi.$(NAMESPACE).svc.cluster.local"
            - name: KIWI_REQUIREPASS
              valueFrom: { secretKeyRef: { name: "kiwi", key: "password" } }
            - name: KIWI_CLUSTER_SECRET
              valueFrom: { secretKeyRef: { name: "kiwi", key: "secret" } }
          ports:
            - { name: kiwi, containerPort: 7379 }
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
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
