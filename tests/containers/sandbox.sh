#!/usr/bin/env bash
# Usage: sandbox.sh COMMAND [ARGS]
# Runs a command beside a private Podman, which serves Docker's API at DOCKER_HOST. Needs root and cgroup v1.
# The sandbox has its own network, so every port is free and nothing outside can be reached. All its processes end with the command.
# PENSTOCK_SANDBOX_STORAGE names a folder that keeps images and volumes for the next run.
set -euo pipefail
ROOT=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd -P)

die() { printf 'sandbox.sh: %s\n' "$*" >&2; exit 1; }

# Podman sees only the sandbox's cgroups, and can change no setting of the machine. $1: the sandbox's folder.
mount_private_files() {
  local controller folder
  mount -t tmpfs run /run
  # Podman keeps its locks there.
  mount -t tmpfs shm /dev/shm
  while read -r controller folder; do
    mkdir -p "/run/cgroups/$controller"
    mount --bind "$folder" "/run/cgroups/$controller"
  done <"$1/cgroups"
  # If the old mounts are only covered, every exec in a container ends with 127.
  umount --lazy /sys/fs/cgroup
  mount -t tmpfs cgroups /sys/fs/cgroup
  for folder in /run/cgroups/*; do
    mkdir "/sys/fs/cgroup/${folder##*/}"
    mount --bind "$folder" "/sys/fs/cgroup/${folder##*/}"
    umount "$folder"
  done
  mount -o remount,bind,ro /sys
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  mkdir -p /var/lib/containers "${PENSTOCK_SANDBOX_STORAGE:=$1/storage}"
  mount --bind "$PENSTOCK_SANDBOX_STORAGE" /var/lib/containers
  touch /run/resolv.conf
  [ ! -f /etc/resolv.conf ] || mount --bind /run/resolv.conf /etc/resolv.conf
}

# $1: the sandbox's folder.
start_podman() {
  export CONTAINERS_CONF=$1/containers.conf DOCKER_HOST=unix:///run/penstock-sandbox.sock DOCKER_CONFIG=$1/docker
  # Podman's default limits can be above the machine's hard limits.
  cat >"$CONTAINERS_CONF" <<TOML
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "netavark"
network_config_dir = "/var/lib/containers/networks"
TOML
  mkdir -p "$DOCKER_CONFIG/cli-plugins"
  echo '{}' >"$DOCKER_CONFIG/config.json"
  if command -v docker-compose >/dev/null; then ln -s "$(command -v docker-compose)" "$DOCKER_CONFIG/cli-plugins"; fi
  podman system service --time 0 "$DOCKER_HOST" </dev/null >"$1/podman.log" 2>&1 &
  until [ -S /run/penstock-sandbox.sock ]; do
    kill -0 $! 2>/dev/null || die "Podman did not start: $(<"$1/podman.log")"
    sleep 0.1
  done
  # Ryuk's image cannot be pulled, and the sandbox removes the containers itself.
  export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1 TESTCONTAINERS_CONNECTION_MODE=docker_host
}

# This script runs again as the first process of the new namespaces.
if [ $$ = 1 ] && [ "${1:-}" = --inside ]; then
  ip link set lo up
  mount_private_files "$2"
  start_podman "$2"
  # The shell stays, to reap the processes that Podman detaches.
  "${@:3}"
  exit
fi

[ $# -gt 0 ] || die "name the command to run."
[ "$(id -u)" = 0 ] || die "the sandbox needs root."
[ -e /sys/fs/cgroup/memory/tasks ] || die "the sandbox needs cgroup v1."
command -v podman >/dev/null || die "no podman found. ./penstock test containers installs it."

# shellcheck source=tests/deploy/cluster/namespaces.sh
. "$ROOT/tests/deploy/cluster/namespaces.sh"
home=$(mktemp -d "${TMPDIR:-/tmp}/penstock-sandbox.XXXXXX")
trap 'close_namespaces "$home"; rm -rf "$home"' EXIT
make_cgroups >"$home/cgroups"
# Containers weigh as much as one thread outside, and not as a cluster of Nodes.
echo 1024 >"$(sed -n 's/^cpu //p' "$home/cgroups")/cpu.shares"
(
  while read -r _ folder; do echo "$BASHPID" >"$folder/cgroup.procs"; done <"$home/cgroups"
  exec unshare --net --mount --pid --uts --ipc --cgroup --kill-child --mount-proc bash "${BASH_SOURCE[0]}" --inside "$home" "$@"
) <&0 &
echo $! >"$home/holder.pid"
wait $!
