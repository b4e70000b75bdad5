# shellcheck shell=bash
# Sourced by ./penstock: the Helm chart against a real API server, controller manager and scheduler. No container runs.
# shellcheck source=tests/deploy/kubernetes.sh
. "$ROOT/tests/deploy/kubernetes.sh"

prove_chart() {
  install_kubernetes
  kubernetes_proof chart
}
