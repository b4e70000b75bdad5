# shellcheck shell=bash
# Sourced by ./penstock: the Helm chart against a real API server, controller manager and scheduler. No container runs.
# shellcheck source=tests/deploy/cluster/namespaces.sh
. "$ROOT/tests/deploy/cluster/namespaces.sh"

prove_chart() {
  install_kubernetes
  conda_tool postgresql=18
  debian_tool haproxy haproxy
  kubernetes_proof chart
  # These two start from nothing, so they cannot share a kept folder.
  PENSTOCK_KUBERNETES_HOME='' kubernetes_proof set-up
  PENSTOCK_KUBERNETES_HOME='' kubernetes_proof balancer-limits
}
