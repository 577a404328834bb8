# A cluster of three nodes on one machine, for development:
#   export KIWI_REQUIREPASS=… KIWI_CLUSTER_SECRET=$(openssl rand -base64 32)
#   docker compose -f deploy/container/compose.yaml up
# KIWI_SHARDS=4 before the first start gives it shards. The profile "grown" adds three nodes, and
# "monitoring" a Prometheus for a cluster with shards.
# In production, each node needs a machine of its own.
name: kiwi

x-node: &node
  image: kiwi
  # The image comes from the build of kiwi-1, never from a registry.
  pull_policy: never
  restart: unless-stopped
  # A node writes a checkpoint when it stops.
  stop_grace_period: 30s
  # Without a limit, each node would plan with the memory of the whole machine.
  mem_limit: ${NODE_MEMORY:-2g}

x-environment: &environment
  KIWI_REQUIREPASS: ${KIWI_REQUIREPASS:?set a password}
  KIWI_CLUSTER_SECRET: ${KIWI_CLUSTER_SECRET:?set a secret of at least 16 characters}
  # An image of the previous release needs this, after a rollback.
  KIWI_CLUSTER_ENABLED: 'true'
  KIWI_SHARDS: ${KIWI_SHARDS:-1}

x-founder: &founder
  <<: *environment
  KIWI_CLUSTER_MEMBERS: 1:kiwi-1:7379,2:kiwi-2:7379,3:kiwi-3:7379

x-joiner: &joiner
  <<: *environment
  KIWI_CLUSTER_JOIN: kiwi-1:7379,kiwi-2:7379,kiwi-3:7379

services:
  kiwi-1:
    <<: *node
    # Only one service builds, because parallel builds of one tag collide.
    build:
      context: ../..
      dockerfile: deploy/container/Containerfile
    environment: { <<: *founder, KIWI_CLUSTER_NODE_ID: 1 }
    ports: ['127.0.0.1:7379:7379']
    volumes: ['data-1:/data']
  kiwi-2:
    <<: *node
    depends_on: [kiwi-1]
    environment: { <<: *founder, KIWI_CLUSTER_NODE_ID: 2 }
    ports: ['127.0.0.1:7380:7379']
    volumes: ['data-2:/data']
  kiwi-3:
    <<: *node
    depends_on: [kiwi-1]
    environment: { <<: *founder, KIWI_CLUSTER_NODE_ID: 3 }
    ports: ['127.0.0.1:7381:7379']
    volumes: ['data-3:/data']
  kiwi-4:
    <<: *node
    profiles: [grown]
    depends_on: [kiwi-1]
    environment: { <<: *joiner, KIWI_CLUSTER_NODE_ID: 4, KIWI_CLUSTER_ANNOUNCE_HOST: kiwi-4 }
    volumes: ['data-4:/data']
  kiwi-5:
    <<: *node
    profiles: [grown]
    depends_on: [kiwi-1]
    environment: { <<: *joiner, KIWI_CLUSTER_NODE_ID: 5, KIWI_CLUSTER_ANNOUNCE_HOST: kiwi-5 }
    volumes: ['data-5:/data']
  kiwi-6:
    <<: *node
    profiles: [grown]
    depends_on: [kiwi-1]
    environment: { <<: *joiner, KIWI_CLUSTER_NODE_ID: 6, KIWI_CLUSTER_ANNOUNCE_HOST: kiwi-6 }
    volumes: ['data-6:/data']
  prometheus:
    image: prom/prometheus
    profiles: [monitoring]
    command: [--config.file=/etc/kiwi/prometheus-shards.yml, --storage.tsdb.path=/prometheus]
    ports: ['127.0.0.1:9090:9090']
    volumes: ['../prometheus:/etc/kiwi:ro']

volumes:
  data-1:
  data-2:
  data-3:
  data-4:
  data-5:
  data-6:
