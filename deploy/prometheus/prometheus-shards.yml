# An example for a cluster with shards, here that of deploy/container/compose.yaml. Each machine
# names all processes of the cluster, so growth needs no change here.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: kiwi
    # Prometheus keeps the last answer of a machine that is down, so leave out one that you remove.
    # On Kubernetes, one entry is enough: http://kiwi:7379/metrics/targets
    http_sd_configs:
      - { url: 'http://kiwi-1:7379/metrics/targets', refresh_interval: 30s }
      - { url: 'http://kiwi-2:7379/metrics/targets', refresh_interval: 30s }
      - { url: 'http://kiwi-3:7379/metrics/targets', refresh_interval: 30s }
    # The settings for passwords and TLS in prometheus.yml belong here, and in each entry above.
    # Needed only on Kubernetes, if Kiwi is in another namespace, here "data".
    # relabel_configs:
    #   - { source_labels: [__address__], regex: '(.+):(\d+)', replacement: '$1.data:$2', target_label: __address__ }
