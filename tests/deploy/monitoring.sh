# shellcheck shell=bash
# Sourced by ./penstock: the alert rules under promtool, then rules, dashboards, traces and logs on a busy stack.

prove_monitoring() {
  debian_tool promtool prometheus
  (cd "$ROOT/deploy/monitoring" &&
    promtool check config --syntax-only prometheus.yaml &&
    promtool check rules rules.yaml &&
    promtool test rules rules.test.yaml) || die "promtool found faults in deploy/monitoring"
  playwright_proof monitoring
}
