# An example: scrapes the nodes of deploy/container/compose.yaml.
# With shards, use prometheus-shards.yml.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: kiwi
    static_configs:
      - targets: ['127.0.0.1:7379', '127.0.0.1:7380', '127.0.0.1:7381']
    # Needed only for the names of feeds and indexes, or with server.public_metrics = false.
    # basic_auth: { username: monitor, password_file: /etc/prometheus/kiwi-password }
    # Needed if the nodes have certificates. With server.admin_port, the targets are that port.
    # scheme: https
    # tls_config: { ca_file: /etc/prometheus/kiwi-ca.crt }
