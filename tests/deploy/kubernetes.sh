# shellcheck shell=bash
# Sourced by ./penstock: the commands of docs/operations/kubernetes.md on real kubelets, under load.
# shellcheck source=tests/deploy/cluster/kubelets.sh
. "$ROOT/tests/deploy/cluster/kubelets.sh"
# shellcheck source=tests/deploy/upgrade.sh
. "$ROOT/tests/deploy/upgrade.sh"

# Has the previous release package its own images and chart in the folder $1, once.
package_previous_release() {
  [ ! -e "$1/target/release/SHA256SUMS" ] || return 0
  has_commit "$PREVIOUS_RELEASE" || die "commit $PREVIOUS_RELEASE is not in this clone. Fetch the whole history: git fetch --unshallow"
  mkdir -p "$1"
  git -C "$ROOT" archive "$PREVIOUS_RELEASE" | tar -x -C "$1" --exclude='*/src/test'
  "$1/penstock" package images chart
}

prove_kubernetes() {
  can_run_kubelets kubernetes || return 0
  PENSTOCK_PREVIOUS=$(release_home "$PREVIOUS_RELEASE")-packaged
  export PENSTOCK_PREVIOUS
  package_previous_release "$PENSTOCK_PREVIOUS"
  package_for_kubelets
  install_kubelets
  kubernetes_proof kubernetes
}
