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
      volumes:
        - { name: tmp, emptyDir: {} }
        # Kiwi reloads this file, so the secret can be rotated without a restart.
        - name: secret
          secret:
            secretName: "kiwi"
            items: [{ key: "secret", path: secret }]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: "kiwi"
      containers:
        - name: kiwi
          image: registry.example/kiwi:1.4.0
          env:
            - name: KIWI_BINDING
              value: "0.0.0.0"
            - name: KIWI_CLUSTER_SECRET_FILE
              value: "/secret/secret"
            - name: KIWI_DATA_DIR
              value: "/data"
            - name: KIWI_SERVER_EXTRA_BINDINGS
              value: "-::"
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # The names by which browsers and tools reach the nodes.
            - name: KIWI_SERVER_HOST_NAMES
              value: "kiwi,kiwi.$(NAMESPACE),kiwi.$(NAMESPACE).svc,kiwi.$(NAMESPACE).svc.cluster.local"
            - name: KIWI_REQUIREPASS
              valueFrom: { secretKeyRef: { name: "kiwi", key: "password" } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: data, mountPath: /data }
          command: [/bin/sh, -ec]
          args:
            - |
              founders=kiwi-0.kiwi-members:7379,kiwi-1.kiwi-members:7379,kiwi-2.kiwi-members:7379
              host=$HOSTNAME.kiwi-members
              # A pod keeps the id of its data. Without data, it asks the cluster.
              plan=$(kiwi pod plan "${HOSTNAME##*-}" /data --founders "$founders")
              id=${plan% *}
              case $plan in
                *join) kiwi pod settle "${HOSTNAME##*-}" --founders "$founders" & ;;
              esac
              set -- "--cluster-join=$founders" "--cluster-announce-host=$host"
              if [ "$id" -le 3 ]; then
                set -- --cluster-members=1:kiwi-0.kiwi-members:7379,2:kiwi-1.kiwi-members:7379,3:kiwi-2.kiwi-members:7379
              fi
              exec kiwi serve --cluster-enabled=true "--cluster-node-id=$id" "$@"
          ports:
            - { name: kiwi, containerPort: 7379 }
          # Kiwi closes its port at SIGTERM, so the Service must stop sending clients first.
          lifecycle:
            preStop:
              exec: { command: [sleep, '5'] }
          # The main port answers all probes in plain HTTP, also with TLS or an admin_port.
          # /healthz also answers while the node loads or repairs its data.
          # A slow command fails no probe until cluster.busy_timeout_ms has passed.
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
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
