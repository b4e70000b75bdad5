# shellcheck shell=bash
# Sourced by ./penstock: the Helm chart against a real API server, controller manager and scheduler. No container runs.
# shellcheck source=deploy/tests/kubernetes.sh
. "$ROOT/deploy/tests/kubernetes.sh"

prove_chart() {
  install_kubernetes
  kubernetes_proof chart
}
