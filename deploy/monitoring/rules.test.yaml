# promtool test rules rules.test.yaml
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-broker",instance="n1"}', values: 1x16 0x3}
    alert_rule_test:
      - alertname: PenstockNodeDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 does not answer.", runbook: "docs/operations/runbooks.md#node-down"}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-broker",instance="n1"}', values: 1x18 0 0}
    alert_rule_test:
      - {alertname: PenstockNodeDown, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    external_labels: {penstock_console: "https://console.example.com"}
    input_series:
      - {series: 'penstock_account_received_bytes_total{job="penstock-broker",instance="n1",account="ABYTES"}', values: 0+360000000x20}
      - {series: 'penstock_account_sent_bytes_total{job="penstock-broker",instance="n1",account="ABYTES"}', values: 0+360000000x20}
      - {series: 'penstock_account_received_messages_total{job="penstock-broker",instance="n1",account="AMESSAGES"}', values: 0+660000x20}
      - {series: 'penstock_account_sent_messages_total{job="penstock-broker",instance="n1",account="AMESSAGES"}', values: 0x20}
    alert_rule_test:
      - alertname: PenstockAccountNoisy
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, account: ABYTES}
            exp_annotations:
              summary: "Account ABYTES moves more than 10 MB or 10,000 messages a second."
              tenant: "https://console.example.com/staff/tenants?q=ABYTES"
              runbook: "docs/operations/runbooks.md#noisy-tenant"
          - exp_labels: {severity: warning, account: AMESSAGES}
            exp_annotations:
              summary: "Account AMESSAGES moves more than 10 MB or 10,000 messages a second."
              tenant: "https://console.example.com/staff/tenants?q=AMESSAGES"
              runbook: "docs/operations/runbooks.md#noisy-tenant"
  - interval: 1m
    input_series:
      - {series: 'penstock_account_received_bytes_total{job="penstock-broker",instance="n1",account="ACALM"}', values: 0+240000000x20}
      - {series: 'penstock_account_sent_bytes_total{job="penstock-broker",instance="n1",account="ACALM"}', values: 0+240000000x20}
    alert_rule_test:
      - {alertname: PenstockAccountNoisy, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_cluster_nodes{job="penstock-broker",instance="n1"}', values: 3x10 2x9}
    alert_rule_test:
      - alertname: PenstockNodeMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 has lost its routes to another node.", runbook: "docs/operations/runbooks.md#node-down"}
  - interval: 1m
    input_series:
      - {series: 'penstock_cluster_nodes{job="penstock-broker",instance="n1"}', values: 3x10 2x2 3x6}
    alert_rule_test:
      - {alertname: PenstockNodeMissing, eval_time: 20m, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'penstock_cluster_nodes{job="penstock-broker",instance="n1"}', values: 3x10 2x190}
      - {series: 'penstock_cluster_members{job="penstock-broker",instance="n1"}', values: 3x190 2x10}
    alert_rule_test:
      - alertname: PenstockNodeMissing
        eval_time: 180m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 has lost its routes to another node.", runbook: "docs/operations/runbooks.md#node-down"}
      - {alertname: PenstockNodeMissing, eval_time: 195m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_server_healthy{job="penstock-broker",instance="n1"}', values: 1x10 0x9}
    alert_rule_test:
      - alertname: PenstockNodeUnhealthy
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "/healthz of node n1 fails.", runbook: "docs/operations/runbooks.md#node-unhealthy"}
  - interval: 1m
    input_series:
      - {series: 'penstock_server_healthy{job="penstock-broker",instance="n1"}', values: 1x17 0x2}
    alert_rule_test:
      - {alertname: PenstockNodeUnhealthy, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_replica_unhealthy{job="penstock-broker",instance="n1",group="G",cause="no_leader"}', values: _x17 1x1 stale}
      - {series: 'penstock_replica_unhealthy{job="penstock-broker",instance="n1",group="G",cause="no_progress"}', values: _x19 1x1}
    alert_rule_test:
      - {alertname: PenstockReplicaStuck, eval_time: 18m, exp_alerts: []}
      - alertname: PenstockReplicaStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1, group: G}
            exp_annotations: {summary: "The replica of group G on node n1 is stuck.", runbook: "docs/operations/runbooks.md#replica-stuck"}
  - interval: 1m
    input_series:
      - {series: 'penstock_server_healthy{job="penstock-broker",instance="n1"}', values: 0x130}
      - {series: 'penstock_server_catching_up{job="penstock-broker",instance="n1"}', values: 1x130}
      - {series: 'penstock_replica_unhealthy{job="penstock-broker",instance="n1",group="G",cause="catching_up"}', values: 1x130}
    alert_rule_test:
      - {alertname: PenstockNodeUnhealthy, eval_time: 110m, exp_alerts: []}
      - {alertname: PenstockReplicaStuck, eval_time: 110m, exp_alerts: []}
      - {alertname: PenstockReplicaCatchUpSlow, eval_time: 110m, exp_alerts: []}
      - alertname: PenstockReplicaCatchUpSlow
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1, group: G}
            exp_annotations: {summary: "The replica of group G on node n1 has not caught up in 2 hours.", runbook: "docs/operations/runbooks.md#replica-stuck"}

  - interval: 1m
    input_series:
      - {series: 'penstock_node_sick{job="penstock-broker",instance="n1",cause="writes_hang"}', values: 0x17 1x2}
    alert_rule_test:
      - alertname: PenstockNodeSick
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1, cause: writes_hang}
            exp_annotations: {summary: "Node n1 is sick: writes_hang.", runbook: "docs/operations/runbooks.md#node-sick"}
  - interval: 1m
    input_series:
      - {series: 'penstock_node_sick{job="penstock-broker",instance="n1",cause="writes_hang"}', values: 0x19 1}
    alert_rule_test:
      - {alertname: PenstockNodeSick, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_node_avoided{job="penstock-broker",instance="n1"}', values: 0x5 1 0 1 0 1 0x9}
    alert_rule_test:
      - alertname: PenstockNodeOftenSick
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 keeps giving up its groups.", runbook: "docs/operations/runbooks.md#node-sick"}
  - interval: 1m
    input_series:
      - {series: 'penstock_node_avoided{job="penstock-broker",instance="n1"}', values: 0x5 1 0x13}
    alert_rule_test:
      - {alertname: PenstockNodeOftenSick, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_disk_free_bytes{job="penstock-broker",instance="n1"}', values: 40000-100x90}
      - {series: 'penstock_disk_reserve_bytes{job="penstock-broker",instance="n1"}', values: 1000x90}
    alert_rule_test:
      - alertname: PenstockDiskFilling
        eval_time: 90m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "The disk of node n1 reaches its reserve within 6 hours.", runbook: "docs/operations/runbooks.md#disk-filling"}
  - interval: 1m
    input_series:
      - {series: 'penstock_disk_free_bytes{job="penstock-broker",instance="n1"}', values: 40000-50x90}
      - {series: 'penstock_disk_reserve_bytes{job="penstock-broker",instance="n1"}', values: 1000x90}
    alert_rule_test:
      - {alertname: PenstockDiskFilling, eval_time: 90m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_jetstream_capacity_bytes{job="penstock-broker",instance="n1",storage="file"}', values: 1000x20}
      - {series: 'penstock_jetstream_available_bytes{job="penstock-broker",instance="n1",storage="file"}', values: 200x9 199x10}
      - {series: 'penstock_jetstream_capacity_bytes{job="penstock-broker",instance="n1",storage="memory"}', values: 0x20}
      - {series: 'penstock_jetstream_available_bytes{job="penstock-broker",instance="n1",storage="memory"}', values: 0x20}
    alert_rule_test:
      - {alertname: PenstockStorageRunningOut, eval_time: 9m, exp_alerts: []}
      - alertname: PenstockStorageRunningOut
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1, storage: file}
            exp_annotations: {summary: "Over 80% of the file storage of node n1 is used or reserved.", runbook: "docs/operations/runbooks.md#storage-running-out"}

  - interval: 1m
    input_series:
      - {series: 'penstock_jetstream_free_plan_limit_bytes{job="penstock-broker",instance="n1",storage="file"}', values: 500x20}
      - {series: 'penstock_jetstream_plan_used_bytes{job="penstock-broker",instance="n1",storage="file",plan="free"}', values: 400x9 401x10}
      - {series: 'penstock_jetstream_plan_used_bytes{job="penstock-broker",instance="n1",storage="file",plan="paying"}', values: 450x20}
    alert_rule_test:
      - {alertname: PenstockFreePlanStorageRunningOut, eval_time: 9m, exp_alerts: []}
      - alertname: PenstockFreePlanStorageRunningOut
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1, storage: file}
            exp_annotations: {summary: "Free accounts use over 80% of their file storage on node n1.", runbook: "docs/operations/runbooks.md#storage-running-out"}

  - interval: 1m
    input_series:
      - {series: 'penstock_storage_write_failures_total{job="penstock-broker",instance="n1"}', values: 0+1x20}
    alert_rule_test:
      - alertname: PenstockWritesFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "The disk of node n1 refuses writes.", runbook: "docs/operations/runbooks.md#disk-filling"}
  - interval: 1m
    input_series:
      - {series: 'penstock_storage_write_failures_total{job="penstock-broker",instance="n1"}', values: 7x20}
    alert_rule_test:
      - {alertname: PenstockWritesFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_journal_publishers_wait{job="penstock-broker",instance="n1"}', values: 0x17 1x2}
    alert_rule_test:
      - alertname: PenstockPublishersWait
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Publishers on node n1 wait for checkpoints.", runbook: "docs/operations/runbooks.md#slow-publishes"}
  - interval: 1m
    input_series:
      - {series: 'penstock_journal_publishers_wait{job="penstock-broker",instance="n1"}', values: 0x19 1}
    alert_rule_test:
      - {alertname: PenstockPublishersWait, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_jetstream_publish_seconds_bucket{job="penstock-broker",instance="n1",le="0.1"}', values: 0+980x20}
      - {series: 'penstock_jetstream_publish_seconds_bucket{job="penstock-broker",instance="n1",le="1.0"}', values: 0+1000x20}
      - {series: 'penstock_jetstream_publish_seconds_bucket{job="penstock-broker",instance="n1",le="+Inf"}', values: 0+1000x20}
    alert_rule_test:
      - alertname: PenstockSlowPublishes
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "More than 1% of publishes on node n1 take over 100 ms.", runbook: "docs/operations/runbooks.md#slow-publishes"}
  - interval: 1m
    input_series:
      - {series: 'penstock_jetstream_publish_seconds_bucket{job="penstock-broker",instance="n1",le="0.1"}', values: 0+995x20}
      - {series: 'penstock_jetstream_publish_seconds_bucket{job="penstock-broker",instance="n1",le="1.0"}', values: 0+1000x20}
      - {series: 'penstock_jetstream_publish_seconds_bucket{job="penstock-broker",instance="n1",le="+Inf"}', values: 0+1000x20}
    alert_rule_test:
      - {alertname: PenstockSlowPublishes, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      # Held to 3,000 operations a second, reads and writes together, at 1.5 ms each.
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n1",direction="write"}', values: 0+120000x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n1",direction="write"}', values: 0+180x20}
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n1",direction="read"}', values: 0+60000x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n1",direction="read"}', values: 0+90x20}
      # Held to 125 MiB/s: 500 large writes a second, at 40 ms each.
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n2",direction="write"}', values: 0+30000x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n2",direction="write"}', values: 0+1200x20}
    alert_rule_test:
      - alertname: PenstockDiskSaturated
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "The disk of node n1 is at its limit of operations or throughput.", runbook: "docs/operations/runbooks.md#disk-saturated"}
          - exp_labels: {severity: warning, job: penstock-broker, instance: n2}
            exp_annotations: {summary: "The disk of node n2 is at its limit of operations or throughput.", runbook: "docs/operations/runbooks.md#disk-saturated"}
  - interval: 1m
    input_series:
      # A busy NVMe: 50,000 a second at 0.2 ms.
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n1",direction="write"}', values: 0+3000000x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n1",direction="write"}', values: 0+600x20}
      # A network volume below its limit: 400 a second at 3 ms.
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n2",direction="write"}', values: 0+24000x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n2",direction="write"}', values: 0+72x20}
      # An idle disk.
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n3",direction="write"}', values: 7x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n3",direction="write"}', values: 1x20}
      # A burst of two minutes.
      - {series: 'penstock_disk_operations_total{job="penstock-broker",instance="n4",direction="write"}', values: 0+30000x20}
      - {series: 'penstock_disk_operation_seconds_total{job="penstock-broker",instance="n4",direction="write"}', values: 0x15 1200 2400x4}
    alert_rule_test:
      - {alertname: PenstockDiskSaturated, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_repair_lost_messages_total{job="penstock-broker",instance="n1"}', values: 0+1x20}
    alert_rule_test:
      - alertname: PenstockMessagesLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 found messages that no replica can read.", runbook: "docs/operations/runbooks.md#damage"}
  - interval: 1m
    input_series:
      - {series: 'penstock_repair_lost_messages_total{job="penstock-broker",instance="n1"}', values: 7x20}
    alert_rule_test:
      - {alertname: PenstockMessagesLost, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_repair_unmendable_total{job="penstock-broker",instance="n1"}', values: 0x20}
      - {series: 'penstock_repair_undecided_total{job="penstock-broker",instance="n1"}', values: 0x9 1x10}
    alert_rule_test:
      - alertname: PenstockRepairStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 cannot repair a stream.", runbook: "docs/operations/runbooks.md#damage"}
  - interval: 1m
    input_series:
      - {series: 'penstock_repair_unmendable_total{job="penstock-broker",instance="n1"}', values: 2x20}
      - {series: 'penstock_repair_undecided_total{job="penstock-broker",instance="n1"}', values: 1x20}
    alert_rule_test:
      - {alertname: PenstockRepairStuck, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_storage_damaged_total{job="penstock-broker",instance="n1"}', values: 0x9 1x10}
    alert_rule_test:
      - alertname: PenstockDamageFound
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 found damaged data.", runbook: "docs/operations/runbooks.md#damage"}
  - interval: 1m
    input_series:
      - {series: 'penstock_storage_damaged_total{job="penstock-broker",instance="n1"}', values: 1x20}
    alert_rule_test:
      - {alertname: PenstockDamageFound, eval_time: 20m, exp_alerts: []}

  # n1 has only an urgent item, and n2 only another one.
  - interval: 1m
    input_series:
      - {series: 'penstock_store_kept_items{job="penstock-broker",instance="n1"}', values: 1x20}
      - {series: 'penstock_store_kept_items_urgent{job="penstock-broker",instance="n1"}', values: 1x20}
      - {series: 'penstock_store_kept_items{job="penstock-broker",instance="n2"}', values: 1x20}
      - {series: 'penstock_store_kept_items_urgent{job="penstock-broker",instance="n2"}', values: 0x20}
    alert_rule_test:
      - alertname: PenstockKeptItemsUrgent
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 lacks or has kept aside messages that no stream serves.", runbook: "docs/operations/runbooks.md#kept-items"}
      - alertname: PenstockKeptItems
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n2}
            exp_annotations: {summary: "Node n2 keeps files that wait for a decision.", runbook: "docs/operations/runbooks.md#kept-items"}
  - interval: 1m
    input_series:
      - {series: 'penstock_store_kept_items{job="penstock-broker",instance="n1"}', values: 2x17 0x2}
      - {series: 'penstock_store_kept_items_urgent{job="penstock-broker",instance="n1"}', values: 1x17 0x2}
    alert_rule_test:
      - {alertname: PenstockKeptItemsUrgent, eval_time: 20m, exp_alerts: []}
      - {alertname: PenstockKeptItems, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_clock_offset_seconds{job="penstock-broker",instance="n1"}', values: 0x4 -3600x4 0x10}
      - {series: 'penstock_clock_expiry_paused{job="penstock-broker",instance="n1"}', values: 0x14 1x5}
    alert_rule_test:
      - alertname: PenstockClockWrong
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 does not trust its clock.", runbook: "docs/operations/runbooks.md#clock"}
      - {alertname: PenstockClockWrong, eval_time: 13m, exp_alerts: []}
      - alertname: PenstockClockWrong
        eval_time: 19m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 does not trust its clock.", runbook: "docs/operations/runbooks.md#clock"}

  - interval: 1m
    input_series:
      - {series: 'penstock_memory_refusals_total{job="penstock-broker",instance="n1",budget="jetstream"}', values: 0+1x20}
    alert_rule_test:
      - alertname: PenstockMemoryRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1, budget: jetstream}
            exp_annotations: {summary: "Node n1 refuses memory of the budget jetstream.", runbook: "docs/operations/runbooks.md#memory"}
  - interval: 1m
    input_series:
      - {series: 'penstock_memory_refusals_total{job="penstock-broker",instance="n1",budget="jetstream"}', values: 7x20}
    alert_rule_test:
      - {alertname: PenstockMemoryRefused, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_direct_allocation_failures_total{job="penstock-broker",instance="n1"}', values: 0+1x20}
    alert_rule_test:
      - alertname: PenstockDirectMemoryUsedUp
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 ran out of direct memory.", runbook: "docs/operations/runbooks.md#memory"}
  - interval: 1m
    input_series:
      - {series: 'penstock_direct_allocation_failures_total{job="penstock-broker",instance="n1"}', values: 7x20}
    alert_rule_test:
      - {alertname: PenstockDirectMemoryUsedUp, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_slow_routes_total{job="penstock-broker",instance="n1"}', values: 0+1x20}
    alert_rule_test:
      - alertname: PenstockSlowRoutes
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 lost messages on a route that was not read in time.", runbook: "docs/operations/runbooks.md#slow-routes"}
  - interval: 1m
    input_series:
      - {series: 'penstock_slow_routes_total{job="penstock-broker",instance="n1"}', values: 7x20}
    alert_rule_test:
      - {alertname: PenstockSlowRoutes, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_gateway_connected{job="penstock-broker",instance="n1",region="west"}', values: 1x10 0x9}
    alert_rule_test:
      - alertname: PenstockRegionUnreachable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1, region: west}
            exp_annotations: {summary: "Node n1 cannot reach region west.", runbook: "docs/operations/runbooks.md#region-unreachable"}
  - interval: 1m
    input_series:
      - {series: 'penstock_gateway_connected{job="penstock-broker",instance="n1",region="west"}', values: 1x17 0x2}
    alert_rule_test:
      - {alertname: PenstockRegionUnreachable, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_metering_report_age_seconds{job="penstock-broker",instance="n1"}', values: 0+60x20}
    alert_rule_test:
      - alertname: PenstockUsageNotReported
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 does not report its usage.", runbook: "docs/operations/runbooks.md#usage"}
  - interval: 1m
    input_series:
      - {series: 'penstock_metering_report_age_seconds{job="penstock-broker",instance="n1"}', values: 5x20}
    alert_rule_test:
      - {alertname: PenstockUsageNotReported, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 0x20}
      - {series: 'up{job="penstock-control-plane",instance="b"}', values: 1x15 0x4}
    alert_rule_test:
      - alertname: PenstockServiceDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-control-plane}
            exp_annotations: {summary: "No process of penstock-control-plane answers.", runbook: "docs/operations/runbooks.md#service-down"}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 0x20}
      - {series: 'up{job="penstock-control-plane",instance="b"}', values: 1x20}
    alert_rule_test:
      - {alertname: PenstockServiceDown, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 1x5 0x14}
    alert_rule_test:
      - alertname: PenstockReplicaDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-control-plane, instance: a}
            exp_annotations: {summary: "penstock-control-plane at a does not answer.", runbook: "docs/operations/runbooks.md#service-down"}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 1x15 0x4}
    alert_rule_test:
      - {alertname: PenstockReplicaDown, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-broker",instance="n1"}', values: 1x20}
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 1x20}
    alert_rule_test:
      - alertname: PenstockNotScraped
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-account-service}
            exp_annotations: {summary: "Prometheus has no target for penstock-account-service.", runbook: "docs/operations/runbooks.md#not-scraped"}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-broker",instance="n1"}', values: 1x20}
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 1x20}
      - {series: 'up{job="penstock-account-service",instance="a"}', values: 1x20}
    alert_rule_test:
      - {alertname: PenstockNotScraped, eval_time: 20m, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-broker",instance="n1"}', values: 1x180}
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 1x180}
      - {series: 'up{job="penstock-account-service",instance="a"}', values: 1x180}
      - {series: 'up{job="penstock-billing",instance="a"}', values: 1x20 stale}
      - {series: 'penstock_queue_items{job="penstock-control-plane",instance="a",queue="billing_directory"}', values: 0x180}
    alert_rule_test:
      - {alertname: PenstockNotScraped, eval_time: 20m, exp_alerts: []}
      - alertname: PenstockNotScraped
        eval_time: 180m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-billing}
            exp_annotations: {summary: "Prometheus has no target for penstock-billing.", runbook: "docs/operations/runbooks.md#not-scraped"}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-broker",instance="n1"}', values: 1x60}
      - {series: 'up{job="penstock-control-plane",instance="a"}', values: 1x60}
      - {series: 'up{job="penstock-account-service",instance="a"}', values: 1x60}
      - {series: 'up{job="penstock-connectors",instance="w1"}', values: _x40 1x20}
      - {series: 'penstock_connectors_enabled{job="penstock-control-plane",instance="a"}', values: 0x20 1x40}
    alert_rule_test:
      - {alertname: PenstockNotScraped, eval_time: 20m, exp_alerts: []}
      - alertname: PenstockNotScraped
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-connectors}
            exp_annotations: {summary: "Prometheus has no target for penstock-connectors.", runbook: "docs/operations/runbooks.md#not-scraped"}
      - {alertname: PenstockNotScraped, eval_time: 45m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_job_running_seconds{job="penstock-billing",instance="a"}', values: 0+60x20}
    alert_rule_test:
      - {alertname: PenstockJobStuck, eval_time: 15m, exp_alerts: []}
      - alertname: PenstockJobStuck
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing, instance: a}
            exp_annotations: {summary: "A background job of penstock-billing at a has run for over 15 minutes.", runbook: "docs/operations/runbooks.md#job-stuck"}

  - interval: 1m
    input_series:
      - {series: 'penstock_service_ready{job="penstock-control-plane",instance="a"}', values: 1x10 0x9}
    alert_rule_test:
      - alertname: PenstockServiceNotReady
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-control-plane, instance: a}
            exp_annotations: {summary: "penstock-control-plane at a is not ready.", runbook: "docs/operations/runbooks.md#service-not-ready"}
  - interval: 1m
    input_series:
      - {series: 'penstock_service_ready{job="penstock-control-plane",instance="a"}', values: 0x3 1x16}
    alert_rule_test:
      - {alertname: PenstockServiceNotReady, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_metrics_source_up{job="penstock-control-plane",instance="a",source="database"}', values: 1x10 0x9}
    alert_rule_test:
      - alertname: PenstockMetricsUnreadable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-control-plane, instance: a, source: database}
            exp_annotations: {summary: "penstock-control-plane at a cannot read its database gauges.", runbook: "docs/operations/runbooks.md#service-not-ready"}
  - interval: 1m
    input_series:
      - {series: 'penstock_metrics_source_up{job="penstock-control-plane",instance="a",source="database"}', values: 1x18 0 0}
    alert_rule_test:
      - {alertname: PenstockMetricsUnreadable, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'http_server_requests_seconds_count{job="penstock-control-plane",instance="a",status="200"}', values: 0+90x20}
      - {series: 'http_server_requests_seconds_count{job="penstock-control-plane",instance="a",status="503"}', values: 0+10x20}
    alert_rule_test:
      - alertname: PenstockRequestsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-control-plane}
            exp_annotations: {summary: "More than 5% of the requests to penstock-control-plane fail.", runbook: "docs/operations/runbooks.md#requests-failing"}
  - interval: 1m
    input_series:
      - {series: 'http_server_requests_seconds_count{job="penstock-control-plane",instance="a",status="200"}', values: 0+98x20}
      - {series: 'http_server_requests_seconds_count{job="penstock-control-plane",instance="a",status="503"}', values: 0+2x20}
    alert_rule_test:
      - {alertname: PenstockRequestsFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'agroal_awaiting_count{job="penstock-control-plane",instance="a"}', values: 0x10 4x9}
    alert_rule_test:
      - alertname: PenstockDatabasePoolExhausted
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-control-plane, instance: a}
            exp_annotations: {summary: "Requests of penstock-control-plane at a wait for database connections.", runbook: "docs/operations/runbooks.md#database-pool"}
  - interval: 1m
    input_series:
      - {series: 'agroal_awaiting_count{job="penstock-control-plane",instance="a"}', values: 0x18 4 4}
    alert_rule_test:
      - {alertname: PenstockDatabasePoolExhausted, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_queue_delay_seconds{job="penstock-control-plane",instance="a",queue="account_sync"}', values: 0+60x20}
    alert_rule_test:
      - alertname: PenstockAccountsNotSynced
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, queue: account_sync}
            exp_annotations: {summary: "A change of an account has not reached the nodes for 5 minutes.", runbook: "docs/operations/runbooks.md#claims-not-pushed"}
  - interval: 1m
    input_series:
      - {series: 'penstock_queue_delay_seconds{job="penstock-control-plane",instance="a",queue="account_sync"}', values: 20x20}
      - {series: 'penstock_queue_delay_seconds{job="penstock-control-plane",instance="a",queue="samples"}', values: 900x20}
    alert_rule_test:
      - {alertname: PenstockAccountsNotSynced, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_accounts{job="penstock-account-service",instance="a",sync="failed"}', values: 0x10 2x9}
    alert_rule_test:
      - alertname: PenstockClaimsNotPushed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, sync: failed}
            exp_annotations: {summary: "account-service cannot push the claims of some accounts.", runbook: "docs/operations/runbooks.md#claims-not-pushed"}
  - interval: 1m
    input_series:
      - {series: 'penstock_accounts{job="penstock-account-service",instance="a",sync="failed"}', values: 0x20}
      - {series: 'penstock_accounts{job="penstock-account-service",instance="a",sync="synced"}', values: 9x20}
    alert_rule_test:
      - {alertname: PenstockClaimsNotPushed, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_broker_connected{job="penstock-account-service",instance="a",region="default"}', values: 1x15 0x4}
    alert_rule_test:
      - alertname: PenstockBrokerUnreachable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-account-service, instance: a, region: default}
            exp_annotations: {summary: "account-service at a reaches no node of region default.", runbook: "docs/operations/runbooks.md#claims-not-pushed"}
  - interval: 1m
    input_series:
      - {series: 'penstock_broker_connected{job="penstock-account-service",instance="a",region="default"}', values: 1x19 0}
    alert_rule_test:
      - {alertname: PenstockBrokerUnreachable, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_queue_delay_seconds{job="penstock-control-plane",instance="a",queue="due_tasks"}', values: 0+60x20}
    alert_rule_test:
      - alertname: PenstockQueueLate
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, queue: due_tasks}
            exp_annotations: {summary: "The queue due_tasks is more than 10 minutes behind.", runbook: "docs/operations/runbooks.md#queues"}
  - interval: 1m
    input_series:
      - {series: 'penstock_queue_delay_seconds{job="penstock-control-plane",instance="a",queue="due_tasks"}', values: 30x20}
    alert_rule_test:
      - {alertname: PenstockQueueLate, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_queue_failing_items{job="penstock-control-plane",instance="a",queue="sign_up"}', values: 1x20}
    alert_rule_test:
      - alertname: PenstockQueueFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, queue: sign_up}
            exp_annotations: {summary: "Work in the queue sign_up keeps failing.", runbook: "docs/operations/runbooks.md#queues"}
  - interval: 1m
    input_series:
      - {series: 'penstock_queue_failing_items{job="penstock-control-plane",instance="a",queue="sign_up"}', values: 0x20}
      - {series: 'penstock_queue_failing_items{job="penstock-control-plane",instance="a",queue="alert_deliveries"}', values: 5x20}
    alert_rule_test:
      - {alertname: PenstockQueueFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_mail_attempts_total{job="penstock-control-plane",instance="a",outcome="failed"}', values: 0+1x20}
      - {series: 'penstock_mail_attempts_total{job="penstock-control-plane",instance="a",outcome="sent"}', values: 5x20}
    alert_rule_test:
      - alertname: PenstockMailFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-control-plane}
            exp_annotations: {summary: "The control plane cannot send mail, so nobody can sign up.", runbook: "docs/operations/runbooks.md#mail"}
  - interval: 1m
    input_series:
      - {series: 'penstock_mail_attempts_total{job="penstock-control-plane",instance="a",outcome="failed"}', values: 0+1x20}
      - {series: 'penstock_mail_attempts_total{job="penstock-control-plane",instance="a",outcome="sent"}', values: 5+1x20}
    alert_rule_test:
      - {alertname: PenstockMailFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_card_charges_stalled{job="penstock-billing",instance="a"}', values: 1x40}
    alert_rule_test:
      - alertname: PenstockCardChargesStalled
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing}
            exp_annotations: {summary: "Stripe neither takes nor declines some charges.", runbook: "docs/operations/runbooks.md#card-charges"}
  - interval: 1m
    input_series:
      - {series: 'penstock_card_charges_stalled{job="penstock-billing",instance="a"}', values: 0x40}
    alert_rule_test:
      - {alertname: PenstockCardChargesStalled, eval_time: 40m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_mail_attempts_total{job="penstock-billing",instance="a",outcome="refused"}', values: 0+1x40}
    alert_rule_test:
      - alertname: PenstockBillingMailRefused
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing}
            exp_annotations: {summary: "The mail server refused the address of a billing mail.", runbook: "docs/operations/runbooks.md#mail"}
  - interval: 1m
    input_series:
      - {series: 'penstock_mail_attempts_total{job="penstock-billing",instance="a",outcome="refused"}', values: 0x40}
    alert_rule_test:
      - {alertname: PenstockBillingMailRefused, eval_time: 40m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_usage_lag_seconds{job="penstock-billing",instance="a"}', values: 0+60x20}
      - {series: 'penstock_usage_reading{job="penstock-billing",instance="a"}', values: 1x20}
    alert_rule_test:
      - alertname: PenstockUsageNotRead
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing}
            exp_annotations: {summary: "Billing does not keep up with the usage reports.", runbook: "docs/operations/runbooks.md#usage"}
  - interval: 1m
    input_series:
      - {series: 'penstock_usage_lag_seconds{job="penstock-billing",instance="a"}', values: 5x20}
      - {series: 'penstock_usage_reading{job="penstock-billing",instance="a"}', values: 1x20}
      - {series: 'penstock_usage_reading{job="penstock-billing",instance="b"}', values: 0x20}
    alert_rule_test:
      - {alertname: PenstockUsageNotRead, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_invoice_run_waiting_organizations{job="penstock-billing",instance="a"}', values: 3x130}
    alert_rule_test:
      - alertname: PenstockInvoicesLate
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing}
            exp_annotations: {summary: "A month that is due has not been closed for 2 hours.", runbook: "docs/operations/runbooks.md#invoices"}
  - interval: 1m
    input_series:
      - {series: 'penstock_invoice_run_waiting_organizations{job="penstock-billing",instance="a"}', values: 900x30 0x99}
    alert_rule_test:
      - {alertname: PenstockInvoicesLate, eval_time: 130m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_reconciliation_failed_checks{job="penstock-billing",instance="a"}', values: 0x10 1x9}
    alert_rule_test:
      - alertname: PenstockReconciliationFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing}
            exp_annotations: {summary: "Usage, invoices, payments and the ledger do not agree.", runbook: "docs/operations/runbooks.md#invoices"}
  - interval: 1m
    input_series:
      - {series: 'penstock_reconciliation_failed_checks{job="penstock-billing",instance="a"}', values: 0x20}
    alert_rule_test:
      - {alertname: PenstockReconciliationFailed, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_billing_held{job="penstock-billing",instance="a"}', values: 0x10 1x9}
    alert_rule_test:
      - {alertname: PenstockBillingHeld, eval_time: 5m, exp_alerts: []}
      - alertname: PenstockBillingHeld
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing}
            exp_annotations: {summary: "Billing was restored and waits for staff to release it.", runbook: "docs/operations/runbooks.md#invoices"}

  - interval: 1m
    input_series:
      - {series: 'penstock_catalog_edit_refused{job="penstock-billing",instance="a"}', values: 0x10 1x9}
    alert_rule_test:
      - alertname: PenstockCatalogRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-billing, instance: a}
            exp_annotations: {summary: "Billing at a refused an edit of the plan catalogue.", runbook: "docs/operations/runbooks.md#catalogue-refused"}
  - interval: 1m
    input_series:
      - {series: 'penstock_catalog_edit_refused{job="penstock-billing",instance="a"}', values: 0x10 1 1 0x7}
    alert_rule_test:
      - {alertname: PenstockCatalogRefused, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_certificate_expiry_timestamp_seconds{job="penstock-broker",instance="n1",listener="client"}', values: 1123200x20}
    alert_rule_test:
      - alertname: PenstockCertificateExpiresSoon
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1, listener: client}
            exp_annotations: {summary: "The client certificate of n1 ends within 14 days.", runbook: "docs/operations/runbooks.md#certificates"}
  - interval: 1m
    input_series:
      - {series: 'penstock_certificate_expiry_timestamp_seconds{job="penstock-broker",instance="n1",listener="client"}', values: 1296000x20}
    alert_rule_test:
      - {alertname: PenstockCertificateExpiresSoon, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_certificate_expiry_timestamp_seconds{job="penstock-broker",instance="n1",listener="client"}', values: 86400x20}
    alert_rule_test:
      - alertname: PenstockCertificateExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1, listener: client}
            exp_annotations: {summary: "The client certificate of n1 ends within 2 days.", runbook: "docs/operations/runbooks.md#certificates"}
  - interval: 1m
    input_series:
      - {series: 'penstock_certificate_expiry_timestamp_seconds{job="penstock-broker",instance="n1",listener="client"}', values: 259200x20}
    alert_rule_test:
      - {alertname: PenstockCertificateExpires, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_authority_expiry_timestamp_seconds{job="penstock-broker",instance="n1",listener="cluster"}', values: 15465600x20}
      - {series: 'penstock_authority_expiry_timestamp_seconds{job="penstock-broker",instance="n2",listener="cluster"}', values: 15465600x20}
    alert_rule_test:
      - alertname: PenstockAuthorityExpiresSoon
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker}
            exp_annotations: {summary: "An authority that penstock-broker trusts ends within 180 days.", runbook: "docs/operations/runbooks.md#certificates"}
  - interval: 1m
    input_series:
      - {series: 'penstock_authority_expiry_timestamp_seconds{job="penstock-broker",instance="n1",listener="cluster"}', values: 15638400x20}
    alert_rule_test:
      - {alertname: PenstockAuthorityExpiresSoon, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_certificate_untrusted{job="penstock-broker",instance="n1"}', values: 0x15 1x4}
    alert_rule_test:
      - alertname: PenstockCertificateUntrusted
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "The authority file of n1 refuses that process's own certificate.", runbook: "docs/operations/runbooks.md#certificates"}
  - interval: 1m
    input_series:
      - {series: 'penstock_certificate_untrusted{job="penstock-broker",instance="n1"}', values: 0x20}
      - {series: 'penstock_certificate_untrusted{job="penstock-control-plane",instance="c"}', values: 1x20}
    alert_rule_test:
      - {alertname: PenstockCertificateUntrusted, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_file_reload_failing{job="penstock-broker",instance="n1"}', values: 0x5 1x14}
    alert_rule_test:
      - alertname: PenstockReloadFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "n1 cannot use a changed certificate or operator file.", runbook: "docs/operations/runbooks.md#certificates"}
  - interval: 1m
    input_series:
      - {series: 'penstock_file_reload_failing{job="penstock-broker",instance="n1"}', values: 0x18 1 1}
    alert_rule_test:
      - {alertname: PenstockReloadFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_backup_last_attempt_failed{job="penstock-account-service",instance="a"}', values: 0x10 1x9}
    alert_rule_test:
      - alertname: PenstockBackupFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-account-service}
            exp_annotations: {summary: "The last backup failed.", runbook: "docs/operations/runbooks.md#backups"}
  - interval: 1m
    input_series:
      - {series: 'penstock_backup_last_attempt_failed{job="penstock-account-service",instance="a"}', values: 1x10 0x9}
    alert_rule_test:
      - {alertname: PenstockBackupFailed, eval_time: 20m, exp_alerts: []}

  - interval: 5m
    input_series:
      - {series: 'penstock_backup_last_success_timestamp_seconds{job="penstock-account-service",instance="a"}', values: 0x336}
    alert_rule_test:
      - alertname: PenstockBackupTooOld
        eval_time: 28h
        exp_alerts:
          - exp_labels: {severity: critical, job: penstock-account-service}
            exp_annotations: {summary: "No backup has succeeded for 26 hours.", runbook: "docs/operations/runbooks.md#backups"}
  - interval: 5m
    input_series:
      - {series: 'penstock_backup_last_success_timestamp_seconds{job="penstock-account-service",instance="a"}', values: 0x288 86400x47}
    alert_rule_test:
      - {alertname: PenstockBackupTooOld, eval_time: 28h, exp_alerts: []}

  - interval: 5m
    input_series:
      - {series: 'penstock_restore_in_progress{job="penstock-account-service",instance="a"}', values: 1x84}
    alert_rule_test:
      - alertname: PenstockRestoreUnfinished
        eval_time: 7h
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-account-service}
            exp_annotations: {summary: "A restore began 6 hours ago and has not ended.", runbook: "docs/operations/runbooks.md#backups"}
  - interval: 5m
    input_series:
      - {series: 'penstock_restore_in_progress{job="penstock-account-service",instance="a"}', values: 1x60 0x23}
    alert_rule_test:
      - {alertname: PenstockRestoreUnfinished, eval_time: 7h, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_server_info{job="penstock-broker",instance="n1",version="1.0.0"}', values: 1x130}
      - {series: 'penstock_server_info{job="penstock-broker",instance="n2",version="1.1.0"}', values: 1x130}
    alert_rule_test:
      - alertname: PenstockNodeVersionsDiffer
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker}
            exp_annotations: {summary: "Nodes have run different releases for 2 hours.", runbook: "docs/operations/runbooks.md#upgrade-stuck"}
  - interval: 1m
    input_series:
      - {series: 'penstock_server_info{job="penstock-broker",instance="n1",version="1.0.0"}', values: 1x30 stale}
      - {series: 'penstock_server_info{job="penstock-broker",instance="n2",version="1.1.0"}', values: 1x130}
    alert_rule_test:
      - {alertname: PenstockNodeVersionsDiffer, eval_time: 130m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_service_version{job="penstock-control-plane",instance="a",version="1.0.0"}', values: 1x130}
      - {series: 'penstock_service_version{job="penstock-billing",instance="a",version="1.1.0"}', values: 1x130}
    alert_rule_test:
      - alertname: PenstockServiceVersionsDiffer
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The services have run different releases for 2 hours.", runbook: "docs/operations/runbooks.md#upgrade-stuck"}
  - interval: 1m
    input_series:
      - {series: 'penstock_service_version{job="penstock-control-plane",instance="a",version="1.1.0"}', values: 1x130}
      - {series: 'penstock_service_version{job="penstock-billing",instance="a",version="1.1.0"}', values: 1x130}
    alert_rule_test:
      - {alertname: PenstockServiceVersionsDiffer, eval_time: 130m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_server_lame_duck{job="penstock-broker",instance="n1"}', values: 1x20}
    alert_rule_test:
      - alertname: PenstockLameDuckStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, instance: n1}
            exp_annotations: {summary: "Node n1 has been in lame duck mode for 15 minutes.", runbook: "docs/operations/runbooks.md#upgrade-stuck"}
  - interval: 1m
    input_series:
      - {series: 'penstock_server_lame_duck{job="penstock-broker",instance="n1"}', values: 0x17 1x2}
    alert_rule_test:
      - {alertname: PenstockLameDuckStuck, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_node_version{job="penstock-broker",instance="n1"}', values: 4x130}
      - {series: 'penstock_cluster_version{job="penstock-broker",instance="n1"}', values: 3x130}
    alert_rule_test:
      - alertname: PenstockClusterVersionBehind
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker}
            exp_annotations: {summary: "The cluster has not switched to its nodes' newer format for 2 hours.", runbook: "docs/operations/runbooks.md#upgrade-stuck"}
  - interval: 1m
    input_series:
      - {series: 'penstock_node_version{job="penstock-broker",instance="n1"}', values: 4x130}
      - {series: 'penstock_cluster_version{job="penstock-broker",instance="n1"}', values: 3x30 4x99}
    alert_rule_test:
      - {alertname: PenstockClusterVersionBehind, eval_time: 130m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_balancer_obstacles{job="penstock-broker",instance="n1",kind="no_node"}', values: 1x20}
    alert_rule_test:
      - alertname: PenstockBalancerBlocked
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker, kind: no_node}
            exp_annotations: {summary: "The balancer has been blocked for 15 minutes: no_node.", runbook: "docs/operations/runbooks.md#balancer-blocked"}
  - interval: 1m
    input_series:
      - {series: 'penstock_balancer_obstacles{job="penstock-broker",instance="n1",kind="no_node"}', values: 1x10 0x20}
    alert_rule_test:
      - {alertname: PenstockBalancerBlocked, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_balancer_paused{job="penstock-broker",instance="n1"}', values: 1x370}
    alert_rule_test:
      - alertname: PenstockBalancerPaused
        eval_time: 370m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-broker}
            exp_annotations: {summary: "The balancer has been paused for 6 hours, so lost nodes are not replaced.", runbook: "docs/operations/runbooks.md#balancer-blocked"}
  - interval: 1m
    input_series:
      - {series: 'penstock_balancer_paused{job="penstock-broker",instance="n1"}', values: 1x10 0x370}
    alert_rule_test:
      - {alertname: PenstockBalancerPaused, eval_time: 370m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_archive_failing_streams{instance="n1"}', values: 1x20}
    alert_rule_test:
      - alertname: PenstockArchiveFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "Node n1 cannot upload or delete archived objects.", runbook: "docs/operations/runbooks.md#archive"}
  - interval: 1m
    input_series:
      - {series: 'penstock_archive_failing_streams{instance="n1"}', values: 1x2 0x20}
    alert_rule_test:
      - {alertname: PenstockArchiveFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_archive_read_failures_total{instance="n1"}', values: 0+5x20}
    alert_rule_test:
      - alertname: PenstockArchiveUnreadable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "Node n1 cannot read archived messages.", runbook: "docs/operations/runbooks.md#archive"}
  - interval: 1m
    input_series:
      - {series: 'penstock_archive_read_failures_total{instance="n1"}', values: 0x17 1x3}
    alert_rule_test:
      - {alertname: PenstockArchiveUnreadable, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_archive_requests_running{instance="n1"}', values: 2x20}
      - {series: 'penstock_archive_requests_total{instance="n1",operation="get"}', values: 7x20}
    alert_rule_test:
      - alertname: PenstockArchiveHanging
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "Node n1 gets no answer from the object store.", runbook: "docs/operations/runbooks.md#archive"}
  - interval: 1m
    input_series:
      - {series: 'penstock_archive_requests_running{instance="n1"}', values: 2x20}
      - {series: 'penstock_archive_requests_total{instance="n1",operation="get"}', values: 0+5x20}
    alert_rule_test:
      - {alertname: PenstockArchiveHanging, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_archive_oldest_erase_seconds{instance="n1"}', values: 3000+60x20}
    alert_rule_test:
      - alertname: PenstockArchiveEraseLate
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations: {summary: "Node n1 has left an erased message in the archive for over an hour.", runbook: "docs/operations/runbooks.md#archive"}
  - interval: 1m
    input_series:
      - {series: 'penstock_archive_oldest_erase_seconds{instance="n1"}', values: 30x20}
    alert_rule_test:
      - {alertname: PenstockArchiveEraseLate, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_archive_refused{instance="n1"}', values: 1x9 0x10}
      - {series: 'penstock_archive_missing_objects{instance="n2"}', values: 3x9 0x10}
    alert_rule_test:
      - alertname: PenstockArchiveIncomplete
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "Node n1 refuses its archive or misses objects in it.", runbook: "docs/operations/runbooks.md#archive"}
          - exp_labels: {severity: critical, instance: n2}
            exp_annotations: {summary: "Node n2 refuses its archive or misses objects in it.", runbook: "docs/operations/runbooks.md#archive"}
      - {alertname: PenstockArchiveIncomplete, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_archive_kept_versions_total{instance="n1"}', values: 0+1x10 10x70}
      - {series: 'penstock_archive_kept_versions_total{instance="n2"}', values: 0x80}
    alert_rule_test:
      - alertname: PenstockArchiveKeepsVersions
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations: {summary: "The bucket keeps what node n1 deletes or erases as old versions.", runbook: "docs/operations/runbooks.md#archive"}
      - {alertname: PenstockArchiveKeepsVersions, eval_time: 80m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-connectors",instance="w1"}', values: 0x20}
    alert_rule_test:
      - alertname: PenstockConnectorWorkerDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-connectors, instance: w1}
            exp_annotations: {summary: "Connector worker w1 does not answer.", runbook: "docs/operations/runbooks.md#connector-workers"}
  - interval: 1m
    input_series:
      - {series: 'up{job="penstock-connectors",instance="w1"}', values: 1x18 0 0}
    alert_rule_test:
      - {alertname: PenstockConnectorWorkerDown, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_connectors_heartbeats_total{job="penstock-connectors",instance="w1"}', values: 7x20}
    alert_rule_test:
      - alertname: PenstockConnectorHeartbeatsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-connectors, instance: w1}
            exp_annotations: {summary: "Connector worker w1 has no heartbeat accepted by the control plane.", runbook: "docs/operations/runbooks.md#connector-workers"}
  - interval: 1m
    input_series:
      - {series: 'penstock_connectors_heartbeats_total{job="penstock-connectors",instance="w1"}', values: 0+12x20}
    alert_rule_test:
      - {alertname: PenstockConnectorHeartbeatsFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_connectors_runner_failures_total{job="penstock-connectors",instance="w1"}', values: 0+1x20}
    alert_rule_test:
      - alertname: PenstockConnectorRunnersFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-connectors, instance: w1}
            exp_annotations: {summary: "Connector worker w1 keeps losing runners.", runbook: "docs/operations/runbooks.md#connector-workers"}
  - interval: 1m
    input_series:
      - {series: 'penstock_connectors_runner_failures_total{job="penstock-connectors",instance="w1"}', values: 0x10 1x9}
    alert_rule_test:
      - {alertname: PenstockConnectorRunnersFailing, eval_time: 20m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'penstock_connectors_runners{job="penstock-connectors",instance="w1"}', values: 8x20}
      - {series: 'penstock_connectors_max_runners{job="penstock-connectors",instance="w1"}', values: 8x20}
    alert_rule_test:
      - alertname: PenstockConnectorWorkerFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: penstock-connectors, instance: w1}
            exp_annotations: {summary: "Connector worker w1 has no room for another runner.", runbook: "docs/operations/runbooks.md#connector-workers"}
  - interval: 1m
    input_series:
      - {series: 'penstock_connectors_runners{job="penstock-connectors",instance="w1"}', values: 7x20}
      - {series: 'penstock_connectors_max_runners{job="penstock-connectors",instance="w1"}', values: 8x20}
    alert_rule_test:
      - {alertname: PenstockConnectorWorkerFull, eval_time: 20m, exp_alerts: []}
