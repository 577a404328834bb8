# The cluster of kiwi.yaml with four shards. Prepare it as docs/operating/deployment.md says, then:
#   kubectl apply -k deploy/kubernetes
# For more shards, raise KIWI_SHARDS, add resources and ports, apply, and run "kiwi reshard".
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [kiwi.yaml]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: kiwi }
      spec:
        template:
          metadata:
            # These would name only shard 0. prometheus/prometheus-shards.yml finds all processes.
            annotations: { prometheus.io/scrape: null, prometheus.io/port: null }
          spec:
            containers:
              - name: kiwi
                env:
                  - { name: KIWI_SHARDS, value: '4' }
                # A core for each shard. The shards of a pod share its memory.
                resources:
                  requests: { cpu: '4', memory: 8Gi }
                  limits: { memory: 8Gi }
  # Each port serves all keys, but with one core of a pod. So spread plain clients over them.
  - patch: |
      apiVersion: v1
      kind: Service
      metadata: { name: kiwi }
      spec:
        ports:
          - { name: redis-1, port: 7380 }
          - { name: redis-2, port: 7381 }
          - { name: redis-3, port: 7382 }
