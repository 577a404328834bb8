# The alerts in clusters with shards. Each test has only the series that its rules read.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a process that only forwards knows no leader and no voters
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_voters{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '3x60',
        }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m2:0",machine="2",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_voters{job="kiwi",instance="m2:0",machine="2",shard="0"}',
          values: '3x60',
        }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m2:0",machine="2",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m3:0",machine="3",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_voters{job="kiwi",instance="m3:0",machine="3",shard="0"}',
          values: '3x60',
        }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m3:0",machine="3",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m4:0",machine="4",shard="0"}',
          values: '0x60',
        }
      - {
          series: 'kiwi_raft_voters{job="kiwi",instance="m4:0",machine="4",shard="0"}',
          values: '0x60',
        }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m4:0",machine="4",shard="0"}',
          values: '0x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: of shard 1, only a process that forwards is left
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '0x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KiwiNoLeader",shard="1"}', value: 1 }
    alert_rule_test:
      - alertname: KiwiNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: kiwi, shard: '1', severity: critical }
            exp_annotations:
              summary: Shard 1 has no leader, so reads and writes wait.
              description: An election takes about a second. Start members that are down until a majority runs. "kiwi doctor" says whom the cluster waits for.

  - name: a fault of a machine fires once
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_disk_used_bytes{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '90x60',
        }
      - {
          series: 'kiwi_disk_bytes{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '100x60',
        }
      - {
          series: 'kiwi_clock_offset_seconds{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '-5x60',
        }
      - {
          series: 'kiwi_open_to_clients{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_certificate_expiry_timestamp_seconds{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '9000x60',
        }
      - {
          series: 'kiwi_disk_used_bytes{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '90x60',
        }
      - {
          series: 'kiwi_disk_bytes{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '100x60',
        }
      - {
          series: 'kiwi_clock_offset_seconds{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '-5x60',
        }
      - {
          series: 'kiwi_open_to_clients{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_certificate_expiry_timestamp_seconds{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '9000x60',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="m1:0",machine="1",shard="0",le="0.5"}',
          values: '0x60',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="m1:0",machine="1",shard="0",le="+Inf"}',
          values: '0x60',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="m1:1",machine="1",shard="1",le="0.5"}',
          values: '0+9x60',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="m1:1",machine="1",shard="1",le="+Inf"}',
          values: '0+9x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {
              labels: '{alertname="KiwiDiskNearlyFull",instance="machine 1",machine="1"}',
              value: 1,
            }
          - { labels: '{alertname="KiwiClockWrong",instance="machine 1",machine="1"}', value: 1 }
          - { labels: '{alertname="KiwiOpenToNetwork",instance="machine 1",machine="1"}', value: 1 }
          - {
              labels: '{alertname="KiwiCertificateExpires",instance="machine 1",machine="1"}',
              value: 1,
            }
          - { labels: '{alertname="KiwiSlowDisk",instance="machine 1",machine="1"}', value: 1 }

  - name: one process keeps ending, and another restarts once
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_build_info{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'process_start_time_seconds{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '0x25 1500x35',
        }
      - {
          series: 'kiwi_build_info{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '1x60',
        }
      - {
          series: 'process_start_time_seconds{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '0+60x60',
        }
      - { series: 'process_start_time_seconds{job="other",instance="x"}', values: '0+60x60' }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {
              labels: '{alertname="KiwiProcessRestarts",instance="m1:1",machine="1",shard="1"}',
              value: 1,
            }

  - name: Prometheus scrapes the second shard only after a while
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - { series: 'kiwi_shards{job="kiwi",instance="m1:0",machine="1",shard="0"}', values: '2x60' }
      - {
          series: 'kiwi_raft_term{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_term{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '_x20 1x40',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="KiwiShardNotScraped"}', value: 1 }
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: one shard is hot, with its members together
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:0",machine="1",shard="0",kind="read"}',
          values: '0+30000x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:1",machine="1",shard="1",kind="read"}',
          values: '0+54000x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m2:1",machine="2",shard="1",kind="read"}',
          values: '0+54000x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:2",machine="1",shard="2",kind="read"}',
          values: '0+36000x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="KiwiShardHot",shard="1"}', value: 1 }

  - name: all shards are busy
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:0",machine="1",shard="0",kind="read"}',
          values: '0+300000x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:1",machine="1",shard="1",kind="read"}',
          values: '0+840000x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: one shard has all of a small load
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:0",machine="1",shard="0",kind="read"}',
          values: '0+0x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:1",machine="1",shard="1",kind="read"}',
          values: '0+54000x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: machine 1 leads all three shards, and then hands one over
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - { series: 'kiwi_shards{job="kiwi",instance="m1:0",machine="1",shard="0"}', values: '3x60' }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m2:0",machine="2",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_is_voter{job="kiwi",instance="m3:0",machine="3",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_role{job="kiwi",instance="m1:0",machine="1",shard="0",role="leader"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_role{job="kiwi",instance="m1:1",machine="1",shard="1",role="leader"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_role{job="kiwi",instance="m1:2",machine="1",shard="2",role="leader"}',
          values: '1x30 0x30',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KiwiLeadersUneven",machine="1"}', value: 1 }
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []

  - name: a rebalancing is slow, and then stops
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x90',
        }
      - {
          series: 'kiwi_rebalance_pending_moves{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '3x20 2x20 1x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples: []
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="KiwiRebalanceStuck"}', value: 1 }

  - name: a shard is retired
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:2",machine="1",shard="2"}',
          values: '1x10 stale',
        }
      - {
          series: 'kiwi_shards{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '3x10 2x50',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: a shard in use is gone
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '1x10 stale',
        }
      - { series: 'kiwi_shards{job="kiwi",instance="m1:0",machine="1",shard="0"}', values: '2x60' }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KiwiClusterDown",shard="1"}', value: 1 }

  - name: one shard has all slots and all load
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:0",machine="1",shard="0",kind="write"}',
          values: '0+600000x60',
        }
      - {
          series: 'kiwi_command_seconds_count{job="kiwi",instance="m1:1",machine="1",shard="1",kind="write"}',
          values: '0x60',
        }
      - {
          series: 'kiwi_shard_slots{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '16384x60',
        }
      - {
          series: 'kiwi_shard_slots{job="kiwi",instance="m1:1",machine="1",shard="1"}',
          values: '0x60',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []

  - name: a change of shards advances, and then waits
    interval: 1m
    input_series:
      - {
          series: 'kiwi_raft_has_leader{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '1x60',
        }
      - {
          series: 'kiwi_resharding_waiting{job="kiwi",instance="m1:0",machine="1",shard="0"}',
          values: '0x20 1x40',
        }
    promql_expr_test:
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
      - expr: count by (alertname, instance, machine, shard) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="KiwiReshardStuck"}', value: 1 }
