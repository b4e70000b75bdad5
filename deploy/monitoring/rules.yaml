# Penstock's alerts. They expect the job names of prometheus.yaml; rules.test.yaml has a firing and a quiet case for each.
groups:
  - name: penstock-nodes
    rules:
      - alert: PenstockNodeDown
        expr: up{job="penstock-broker"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} does not answer."
          runbook: docs/operations/runbooks.md#node-down
      - alert: PenstockNodeMissing
        # A node without JetStream reports no members.
        expr: >-
          penstock_cluster_nodes < penstock_cluster_members
          or penstock_cluster_nodes < max_over_time(penstock_cluster_nodes[1h])
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} has lost its routes to another node."
          runbook: docs/operations/runbooks.md#node-down
      - alert: PenstockNodeUnhealthy
        expr: penstock_server_healthy == 0 unless penstock_server_catching_up == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "/healthz of node {{ $labels.instance }} fails."
          runbook: docs/operations/runbooks.md#node-unhealthy
      - alert: PenstockReplicaStuck
        # The cause may change while a replica stays stuck.
        expr: max without (cause) (penstock_replica_unhealthy{cause!="catching_up"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The replica of group {{ $labels.group }} on node {{ $labels.instance }} is stuck."
          runbook: docs/operations/runbooks.md#replica-stuck
      - alert: PenstockReplicaCatchUpSlow
        expr: max without (cause) (penstock_replica_unhealthy) == 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The replica of group {{ $labels.group }} on node {{ $labels.instance }} has not caught up in 2 hours."
          runbook: docs/operations/runbooks.md#replica-stuck
      - alert: PenstockNodeSick
        expr: penstock_node_sick == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} is sick: {{ $labels.cause }}."
          runbook: docs/operations/runbooks.md#node-sick
      - alert: PenstockNodeOftenSick
        expr: changes(penstock_node_avoided[1h]) >= 6 or avg_over_time(penstock_node_avoided[1h]) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} keeps giving up its groups."
          runbook: docs/operations/runbooks.md#node-sick
      - alert: PenstockDiskFilling
        expr: predict_linear(penstock_disk_free_bytes[1h], 6 * 3600) < penstock_disk_reserve_bytes
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The disk of node {{ $labels.instance }} reaches its reserve within 6 hours."
          runbook: docs/operations/runbooks.md#disk-filling
      - alert: PenstockStorageRunningOut
        expr: penstock_jetstream_available_bytes < 0.2 * penstock_jetstream_capacity_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Over 80% of the {{ $labels.storage }} storage of node {{ $labels.instance }} is used or reserved."
          runbook: docs/operations/runbooks.md#storage-running-out
      - alert: PenstockFreePlanStorageRunningOut
        expr: >-
          penstock_jetstream_plan_used_bytes{plan="free"}
          > ignoring (plan) 0.8 * penstock_jetstream_free_plan_limit_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Free accounts use over 80% of their {{ $labels.storage }} storage on node {{ $labels.instance }}."
          runbook: docs/operations/runbooks.md#storage-running-out
      - alert: PenstockWritesFailing
        expr: increase(penstock_storage_write_failures_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of node {{ $labels.instance }} refuses writes."
          runbook: docs/operations/runbooks.md#disk-filling
      - alert: PenstockPublishersWait
        expr: penstock_journal_publishers_wait == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Publishers on node {{ $labels.instance }} wait for checkpoints."
          runbook: docs/operations/runbooks.md#slow-publishes
      - alert: PenstockSlowPublishes
        expr: histogram_quantile(0.99, rate(penstock_jetstream_publish_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of publishes on node {{ $labels.instance }} take over 100 ms."
          runbook: docs/operations/runbooks.md#slow-publishes
      - alert: PenstockDiskSaturated
        # More than three operations are under way on average, and each takes over 1 ms. A busy NVMe is faster than that,
        # and a network volume below its limit has fewer under way. The share of busy time cannot tell them apart.
        expr: >-
          sum without (direction) (rate(penstock_disk_operation_seconds_total[5m])) > 3
          and sum without (direction) (rate(penstock_disk_operation_seconds_total[5m]))
          / sum without (direction) (rate(penstock_disk_operations_total[5m])) > 0.001
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of node {{ $labels.instance }} is at its limit of operations or throughput."
          runbook: docs/operations/runbooks.md#disk-saturated
      - alert: PenstockMessagesLost
        expr: increase(penstock_repair_lost_messages_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} found messages that no replica can read."
          runbook: docs/operations/runbooks.md#damage
      - alert: PenstockRepairStuck
        expr: increase(penstock_repair_unmendable_total[1h]) > 0 or increase(penstock_repair_undecided_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} cannot repair a stream."
          runbook: docs/operations/runbooks.md#damage
      - alert: PenstockDamageFound
        expr: >-
          increase(penstock_storage_damaged_total[1h]) > 0
          or increase(penstock_repair_diverged_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} found damaged data."
          runbook: docs/operations/runbooks.md#damage
      - alert: PenstockKeptItemsUrgent
        expr: penstock_store_kept_items_urgent > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} lacks or has kept aside messages that no stream serves."
          runbook: docs/operations/runbooks.md#kept-items
      - alert: PenstockKeptItems
        expr: penstock_store_kept_items > penstock_store_kept_items_urgent
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} keeps files that wait for a decision."
          runbook: docs/operations/runbooks.md#kept-items
      - alert: PenstockMemoryRefused
        expr: increase(penstock_memory_refusals_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} refuses memory of the budget {{ $labels.budget }}."
          runbook: docs/operations/runbooks.md#memory
      - alert: PenstockDirectMemoryUsedUp
        expr: increase(penstock_direct_allocation_failures_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} ran out of direct memory."
          runbook: docs/operations/runbooks.md#memory
      - alert: PenstockClockWrong
        expr: penstock_clock_offset_seconds != 0 or penstock_clock_expiry_paused == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} does not trust its clock."
          runbook: docs/operations/runbooks.md#clock
      - alert: PenstockSlowRoutes
        expr: increase(penstock_slow_routes_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} lost messages on a route that was not read in time."
          runbook: docs/operations/runbooks.md#slow-routes
      - alert: PenstockRegionUnreachable
        expr: penstock_gateway_connected == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} cannot reach region {{ $labels.region }}."
          runbook: docs/operations/runbooks.md#region-unreachable
      - alert: PenstockUsageNotReported
        expr: penstock_metering_report_age_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} does not report its usage."
          runbook: docs/operations/runbooks.md#usage
  - name: penstock-services
    rules:
      - alert: PenstockServiceDown
        expr: max by (job) (up{job=~"penstock-(control-plane|account-service|billing)"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No process of {{ $labels.job }} answers."
          runbook: docs/operations/runbooks.md#service-down
      - alert: PenstockReplicaDown
        expr: up{job=~"penstock-(control-plane|account-service|billing)"} == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} does not answer."
          runbook: docs/operations/runbooks.md#service-down
      - alert: PenstockNotScraped
        # The control plane reports the queue billing_directory only if billing is installed.
        expr: >-
          absent(up{job="penstock-broker"})
          or absent(up{job="penstock-control-plane"})
          or absent(up{job="penstock-account-service"})
          or (absent(up{job="penstock-billing"}) and on () penstock_queue_items{queue="billing_directory"})
          or (absent(up{job="penstock-connectors"}) and on () penstock_connectors_enabled == 1)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no target for {{ $labels.job }}."
          runbook: docs/operations/runbooks.md#not-scraped
      - alert: PenstockServiceNotReady
        expr: penstock_service_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} is not ready."
          runbook: docs/operations/runbooks.md#service-not-ready
      - alert: PenstockMetricsUnreadable
        expr: penstock_metrics_source_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} cannot read its {{ $labels.source }} gauges."
          runbook: docs/operations/runbooks.md#service-not-ready
      - alert: PenstockRequestsFailing
        expr: >-
          sum by (job) (rate(http_server_requests_seconds_count{job=~"penstock-(control-plane|account-service|billing)",status=~"5.."}[5m]))
          > 0.05 * sum by (job) (rate(http_server_requests_seconds_count{job=~"penstock-(control-plane|account-service|billing)"}[5m]))
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "More than 5% of the requests to {{ $labels.job }} fail."
          runbook: docs/operations/runbooks.md#requests-failing
      - alert: PenstockDatabasePoolExhausted
        expr: agroal_awaiting_count{job=~"penstock-(control-plane|account-service|billing)"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests of {{ $labels.job }} at {{ $labels.instance }} wait for database connections."
          runbook: docs/operations/runbooks.md#database-pool
      - alert: PenstockJobStuck
        expr: penstock_job_running_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: "A background job of {{ $labels.job }} at {{ $labels.instance }} has run for over 15 minutes."
          runbook: docs/operations/runbooks.md#job-stuck
      - alert: PenstockAccountsNotSynced
        expr: max by (queue) (penstock_queue_delay_seconds{queue="account_sync"}) > 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A change of an account has not reached the nodes for 5 minutes."
          runbook: docs/operations/runbooks.md#claims-not-pushed
      - alert: PenstockClaimsNotPushed
        expr: max by (sync) (penstock_accounts{sync="failed"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "account-service cannot push the claims of some accounts."
          runbook: docs/operations/runbooks.md#claims-not-pushed
      - alert: PenstockBrokerUnreachable
        expr: penstock_broker_connected == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "account-service at {{ $labels.instance }} reaches no node of region {{ $labels.region }}."
          runbook: docs/operations/runbooks.md#claims-not-pushed
      - alert: PenstockQueueLate
        expr: max by (queue) (penstock_queue_delay_seconds{queue!="account_sync"}) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} is more than 10 minutes behind."
          runbook: docs/operations/runbooks.md#queues
      - alert: PenstockQueueFailing
        expr: max by (queue) (penstock_queue_failing_items{queue!~"account_sync|alert_deliveries|samples"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Work in the queue {{ $labels.queue }} keeps failing."
          runbook: docs/operations/runbooks.md#queues
      - alert: PenstockMailFailing
        expr: >-
          sum by (job) (increase(penstock_mail_attempts_total{job="penstock-control-plane",outcome!="sent"}[30m])) > 3
          unless sum by (job) (increase(penstock_mail_attempts_total{outcome="sent"}[30m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "The control plane cannot send mail, so nobody can sign up."
          runbook: docs/operations/runbooks.md#mail
      - alert: PenstockBillingMailRefused
        expr: sum by (job) (increase(penstock_mail_attempts_total{job="penstock-billing",outcome="refused"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The mail server refused the address of a billing mail."
          runbook: docs/operations/runbooks.md#mail
      - alert: PenstockCardChargesStalled
        expr: max by (job) (penstock_card_charges_stalled) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Stripe neither takes nor declines some charges."
          runbook: docs/operations/runbooks.md#card-charges
      - alert: PenstockUsageNotRead
        expr: max by (job) (penstock_usage_lag_seconds) > 120 or max by (job) (penstock_usage_reading) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Billing does not keep up with the usage reports."
          runbook: docs/operations/runbooks.md#usage
      - alert: PenstockInvoicesLate
        expr: max by (job) (penstock_invoice_run_waiting_organizations) > 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "A month that is due has not been closed for 2 hours."
          runbook: docs/operations/runbooks.md#invoices
      - alert: PenstockReconciliationFailed
        expr: max by (job) (penstock_reconciliation_failed_checks) > 0
        labels: {severity: warning}
        annotations:
          summary: "Usage, invoices, payments and the ledger do not agree."
          runbook: docs/operations/runbooks.md#invoices
      - alert: PenstockBillingHeld
        expr: max by (job) (penstock_billing_held) > 0
        labels: {severity: warning}
        annotations:
          summary: "Billing was restored and waits for staff to release it."
          runbook: docs/operations/runbooks.md#invoices
      - alert: PenstockCatalogRefused
        expr: penstock_catalog_edit_refused == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Billing at {{ $labels.instance }} refused an edit of the plan catalogue."
          runbook: docs/operations/runbooks.md#catalogue-refused
  - name: penstock-tenants
    rules:
      - alert: PenstockAccountNoisy
        expr: >-
          sum by (account) (rate(penstock_account_received_bytes_total[5m]) + rate(penstock_account_sent_bytes_total[5m])) > 10e6
          or sum by (account) (rate(penstock_account_received_messages_total[5m]) + rate(penstock_account_sent_messages_total[5m])) > 10000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Account {{ $labels.account }} moves more than 10 MB or 10,000 messages a second."
          tenant: "{{ $externalLabels.penstock_console }}/staff/tenants?q={{ $labels.account }}"
          runbook: docs/operations/runbooks.md#noisy-tenant
  - name: penstock-certificates
    rules:
      - alert: PenstockCertificateExpiresSoon
        expr: penstock_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} ends within 14 days."
          runbook: docs/operations/runbooks.md#certificates
      - alert: PenstockCertificateExpires
        expr: penstock_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} ends within 2 days."
          runbook: docs/operations/runbooks.md#certificates
      # cert-manager gives an authority a new key when a third of its life is left. For one of a year, that is 122 days.
      - alert: PenstockAuthorityExpiresSoon
        expr: min by (job) (penstock_authority_expiry_timestamp_seconds) - time() < 180 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "An authority that {{ $labels.job }} trusts ends within 180 days."
          runbook: docs/operations/runbooks.md#certificates
      # The control plane's certificate is for browsers, so the authority file need not hold its issuer.
      - alert: PenstockCertificateUntrusted
        expr: penstock_certificate_untrusted{job!="penstock-control-plane"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The authority file of {{ $labels.instance }} refuses that process's own certificate."
          runbook: docs/operations/runbooks.md#certificates
      - alert: PenstockReloadFailing
        expr: penstock_file_reload_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use a changed certificate or operator file."
          runbook: docs/operations/runbooks.md#certificates
  - name: penstock-backups
    rules:
      - alert: PenstockBackupFailed
        expr: max by (job) (penstock_backup_last_attempt_failed) == 1
        labels: {severity: warning}
        annotations:
          summary: "The last backup failed."
          runbook: docs/operations/runbooks.md#backups
      - alert: PenstockBackupTooOld
        expr: time() - max by (job) (penstock_backup_last_success_timestamp_seconds) > 26 * 3600
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "No backup has succeeded for 26 hours."
          runbook: docs/operations/runbooks.md#backups
      - alert: PenstockRestoreUnfinished
        expr: max by (job) (penstock_restore_in_progress) == 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "A restore began 6 hours ago and has not ended."
          runbook: docs/operations/runbooks.md#backups
  - name: penstock-upgrades
    rules:
      - alert: PenstockNodeVersionsDiffer
        expr: count by (job) (count by (job, version) (penstock_server_info)) > 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "Nodes have run different releases for 2 hours."
          runbook: docs/operations/runbooks.md#upgrade-stuck
      - alert: PenstockServiceVersionsDiffer
        expr: count(count by (version) (penstock_service_version)) > 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The services have run different releases for 2 hours."
          runbook: docs/operations/runbooks.md#upgrade-stuck
      - alert: PenstockLameDuckStuck
        expr: penstock_server_lame_duck == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has been in lame duck mode for 15 minutes."
          runbook: docs/operations/runbooks.md#upgrade-stuck
      - alert: PenstockClusterVersionBehind
        expr: max by (job) (penstock_node_version - penstock_cluster_version) > 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The cluster has not switched to its nodes' newer format for 2 hours."
          runbook: docs/operations/runbooks.md#upgrade-stuck

  - name: penstock-balancer
    rules:
      - alert: PenstockBalancerBlocked
        expr: max by (job, kind) (max_over_time(penstock_balancer_obstacles[2m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The balancer has been blocked for 15 minutes: {{ $labels.kind }}."
          runbook: docs/operations/runbooks.md#balancer-blocked
      - alert: PenstockBalancerPaused
        expr: max by (job) (max_over_time(penstock_balancer_paused[2m])) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The balancer has been paused for 6 hours, so lost nodes are not replaced."
          runbook: docs/operations/runbooks.md#balancer-blocked

  - name: penstock-archive
    rules:
      - alert: PenstockArchiveFailing
        expr: penstock_archive_failing_streams > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} cannot upload or delete archived objects."
          runbook: docs/operations/runbooks.md#archive
      - alert: PenstockArchiveUnreadable
        expr: increase(penstock_archive_read_failures_total[3m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} cannot read archived messages."
          runbook: docs/operations/runbooks.md#archive
      - alert: PenstockArchiveIncomplete
        expr: penstock_archive_refused > 0 or penstock_archive_missing_objects > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} refuses its archive or misses objects in it."
          runbook: docs/operations/runbooks.md#archive
      - alert: PenstockArchiveHanging
        expr: penstock_archive_requests_running > 0 and sum without (operation) (increase(penstock_archive_requests_total[3m])) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} gets no answer from the object store."
          runbook: docs/operations/runbooks.md#archive
      - alert: PenstockArchiveEraseLate
        expr: penstock_archive_oldest_erase_seconds > 3600
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has left an erased message in the archive for over an hour."
          runbook: docs/operations/runbooks.md#archive
      - alert: PenstockArchiveKeepsVersions
        expr: increase(penstock_archive_kept_versions_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The bucket keeps what node {{ $labels.instance }} deletes or erases as old versions."
          runbook: docs/operations/runbooks.md#archive

  - name: penstock-connectors
    rules:
      - alert: PenstockConnectorWorkerDown
        expr: up{job="penstock-connectors"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Connector worker {{ $labels.instance }} does not answer."
          runbook: docs/operations/runbooks.md#connector-workers
      - alert: PenstockConnectorHeartbeatsFailing
        expr: increase(penstock_connectors_heartbeats_total[2m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Connector worker {{ $labels.instance }} has no heartbeat accepted by the control plane."
          runbook: docs/operations/runbooks.md#connector-workers
      - alert: PenstockConnectorRunnersFailing
        expr: increase(penstock_connectors_runner_failures_total[15m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Connector worker {{ $labels.instance }} keeps losing runners."
          runbook: docs/operations/runbooks.md#connector-workers
      - alert: PenstockConnectorWorkerFull
        expr: penstock_connectors_runners >= penstock_connectors_max_runners
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Connector worker {{ $labels.instance }} has no room for another runner."
          runbook: docs/operations/runbooks.md#connector-workers
