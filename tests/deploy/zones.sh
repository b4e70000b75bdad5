# shellcheck shell=bash
# Sourced by ./penstock: the chart's pods under runc in three zones behind HAProxy, and the loss of one zone.
# shellcheck source=tests/deploy/kubernetes.sh
. "$ROOT/tests/deploy/kubernetes.sh"

# PENSTOCK_IMAGES names a folder with the images, which are otherwise packaged first.
prove_zones() {
  local tool
  install_kubernetes
  for tool in runc skopeo umoci haproxy curl; do debian_tool "$tool" "$tool"; done
  debian_tool nft nftables
  require mosquitto
  conda_tool postgresql=18
  install_go_tools
  install_browser
  need_java
  build_all
  if [ -z "${PENSTOCK_IMAGES:-}" ]; then
    "$ROOT/penstock" package images
    export PENSTOCK_IMAGES=$ROOT/target/release/images
  fi
  kubernetes_proof zones
}
