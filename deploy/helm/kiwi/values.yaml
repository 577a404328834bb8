# docs/operating/deployment.md says how to install, scale, reshard and upgrade.

# Build the image from deploy/container/Containerfile, and push it to your registry.
image:
  repository: registry.example/kiwi
  # The default is the chart's appVersion.
  tag: ''
imagePullSecrets: []

# The number of pods, at least 3. An upgrade that lowers it removes their members first.
nodes: 3
# The number of processes in each pod. Run "kiwi reshard" after you raise it, or before you lower it.
shards: 1

# The name of all objects. The default is that of the release, followed by "-kiwi" in a dependency.
fullnameOverride: ''

# With a backup, such as s3://bucket/prefix, a new cluster begins with its data. A cluster that has
# data ignores it. It uses the credentials and keys under "backup", which needs another target.
restore:
  from: ''
  # Further options of "kiwi restore", such as --at=2026-12-18T14:03:20Z.
  options: []

# The addresses of pods at the main site, such as kiwi-0.kiwi-members:7379, make this release its
# standby site. It needs another name and the same Secret, and each site must resolve the other's pods.
standbyOf: []

# The resources of a pod. Request a core for each shard. The shards share the memory.
resources:
  requests: { cpu: '1', memory: 2Gi }
  limits: { memory: 2Gi }

# The volume of a pod. Kubernetes refuses a change of these values after the installation.
storage:
  size: 20Gi
  # An empty name means the default class.
  className: ''

auth:
  # The Secret with the password and the cluster secret. The default is the chart's name, as above.
  existingSecret: ''
  passwordKey: password
  clusterSecretKey: secret

tls:
  # A Secret with tls.crt, tls.key and ca.crt turns TLS on. For the release "kiwi", the certificate
  # must name kiwi, each pod as kiwi-0.kiwi-members and so on, and the address 127.0.0.1.
  existingSecret: ''
  # Whether clients use TLS: "required", "allowed" or "off".
  clients: required
  # Whether members use TLS among themselves, and refuse gRPC without it.
  members: true

# Either existingClaim or s3.url turns the continuous backup on.
backup:
  # A ReadWriteMany claim, to which the user 1000 can write.
  existingClaim: ''
  s3:
    # For example, s3://bucket/prefix.
    url: ''
    # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. A role needs serviceAccountName.
    existingSecret: ''
    # The URL of a store other than Amazon S3.
    endpoint: ''
    region: ''
  keepDays: 7
  # A Secret whose entry "keys" is a key file turns encryption on.
  keySecret: ''
  # A CronJob runs "kiwi verify" on this schedule, such as "0 3 * * *". It gets the resources of a pod,
  # and a temporary volume like that of a pod. Alert on its failures.
  verifySchedule: ''

# Lets the Prometheus Operator scrape every process. The job has the name of the release.
serviceMonitor:
  enabled: false
  labels: {}
  # Further fields of each endpoint, such as basicAuth.
  endpoint: { interval: 10s }

# Further settings of docs/reference/configuration.md by the names of their flags, such as "maxmemory: 1gb".
settings: {}
# The names by which browsers reach the console, besides those of the Service.
hostNames: []
serviceAccountName: ''
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# No two pods share a value of this node label. An empty key lets them share a machine, for trials.
antiAffinityTopologyKey: kubernetes.io/hostname
# With shards and at least three zones: the pod label with the zone, such as topology.kubernetes.io/zone,
# which pods get from Kubernetes 1.35 on. A new pod without the label refuses to start.
zoneLabel: ''
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
podAnnotations: {}
