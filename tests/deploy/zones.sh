# shellcheck shell=bash
# Sourced by ./penstock: what tenants and operators see of an installation on real kubelets in three zones.
# shellcheck source=tests/deploy/cluster/kubelets.sh
. "$ROOT/tests/deploy/cluster/kubelets.sh"

prove_zones() {
  can_run_kubelets zones || return 0
  package_for_kubelets
  install_kubelets
  kubernetes_proof zones
}
