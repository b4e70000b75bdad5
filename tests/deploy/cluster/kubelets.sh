# shellcheck shell=bash
# Sourced by the parts zones and kubernetes: what real Nodes need, and the release to run on them.
# shellcheck source=tests/deploy/cluster/namespaces.sh
. "$ROOT/tests/deploy/cluster/namespaces.sh"

NODE_PACKAGES=(containerd runc containernetworking-plugins iptables conntrack ipset busybox-static docker-registry skopeo haproxy)

# Whether this machine can run the Nodes. If not, the part $1 is left out.
can_run_kubelets() {
  if [ -e /sys/fs/cgroup/memory/tasks ] && is_debian; then return 0; fi
  left_out "deploy:$1 needs Debian with cgroup v1 for its kubelets"
  return 1
}

# Unpacks the packages into the folder $1. Installing them would start their daemons on this machine.
unpack_node_packages() {
  local file apt=(apt-get -q -y -o "Dir::State::Lists=$1/apt/lists" -o "Dir::Cache=$1/apt" -o Debug::NoLocking=1)
  rm -rf "$1"
  mkdir -p "$1"/apt/{lists,archives}/partial && "${apt[@]}" update &&
    "${apt[@]}" install --download-only --reinstall --no-install-recommends "${NODE_PACKAGES[@]}" || return 1
  for file in "$1"/apt/archives/*.deb; do dpkg -x "$file" "$1" || return 1; done
  for file in ip{,6}tables{,-save,-restore}; do ln -sf xtables-nft-multi "$1/usr/sbin/$file"; done
  rm -r "$1/apt"
  echo "${NODE_PACKAGES[*]}" >"$1/.packages"
}

install_kubelets() {
  local home=$TOOLS/kubernetes-node lib
  lib=lib/$(uname -m)-linux-gnu
  install_kubernetes
  conda_tool kubernetes-node=1.34 coredns
  conda_tool postgresql=18
  debian_tool curl curl
  require mosquitto
  install_go_tools
  install_browser
  need_java
  need_go
  [ "$(cat "$home/.packages" 2>/dev/null)" = "${NODE_PACKAGES[*]}" ] || step "Unpacking the Nodes' programs" unpack_node_packages "$home"
  # Without optimization, Kubernetes' client library compiles much faster.
  CGO_ENABLED=0 step "Building the network policy controller" "$GO" -C "$ROOT/tests/deploy/network-policies" build \
    -buildvcs=false -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o "$TOOL_BIN/network-policies" .
  export PENSTOCK_NODE_TOOLS=$home PATH=$home/usr/sbin:$home/usr/bin:$home/sbin:$home/bin:$PATH
  export LD_LIBRARY_PATH=$home/usr/$lib:$home/$lib XTABLES_LIBDIR=$home/usr/$lib/xtables
}

# PENSTOCK_PACKAGED=true takes the images and the chart that are in target/release already.
package_for_kubelets() { [ "${PENSTOCK_PACKAGED:-}" = true ] || "$ROOT/penstock" package images chart; }
