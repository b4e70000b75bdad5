# A scrape configuration for three machines that each run a node, the three services and a connector worker.
# The rules and dashboards rely on these job names.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules.yaml

scrape_configs:
  - job_name: penstock-broker
    scheme: https
    tls_config: &authority
      ca_file: /etc/penstock/tls/ca.crt
    static_configs:
      - targets: [a.penstock.internal:8222, b.penstock.internal:8222, c.penstock.internal:8222]

  - job_name: penstock-control-plane
    scheme: https
    tls_config: *authority
    metrics_path: /q/metrics
    static_configs:
      - targets: [a.penstock.internal:9080, b.penstock.internal:9080, c.penstock.internal:9080]

  - job_name: penstock-account-service
    scheme: https
    tls_config: *authority
    metrics_path: /q/metrics
    static_configs:
      - targets: [a.penstock.internal:9081, b.penstock.internal:9081, c.penstock.internal:9081]

  - job_name: penstock-billing
    scheme: https
    tls_config: *authority
    metrics_path: /q/metrics
    static_configs:
      - targets: [a.penstock.internal:9082, b.penstock.internal:9082, c.penstock.internal:9082]

  - job_name: penstock-connectors
    metrics_path: /q/metrics
    static_configs:
      - targets: [a.penstock.internal:8092, b.penstock.internal:8092, c.penstock.internal:8092]
