# shellcheck shell=bash
# Sourced by the parts chart, zones and kubernetes: runs a proof in namespaces that are cut off from the machine's network.

CGROUP_CONTROLLERS=(cpu cpuacct cpuset memory devices freezer blkio pids)

install_kubernetes() {
  [ "$(id -u)" = 0 ] || die "this part needs root for its networks."
  conda_tool kubernetes-helm=4
  conda_tool kubernetes-server=1.34 kubernetes-client=1.34 etcd
  debian_tool ip iproute2
  debian_tool openssl openssl
  install_clients
}

# Runs a command in the namespaces of the folder $1.
in_namespaces() {
  local holder
  holder=/proc/$(<"$1/holder.pid")/ns
  shift
  nsenter --net="$holder/net" --mount="$holder/mnt" --uts="$holder/uts" --ipc="$holder/ipc" --pid="$holder/pid_for_children" --wd="$PWD" "$@"
}

# Makes a cgroup below this process's own in each hierarchy. Prints each controller with its folder.
make_cgroups() {
  local controller own
  for controller in "${CGROUP_CONTROLLERS[@]}"; do
    own=/sys/fs/cgroup/$controller$(awk -F: -v wanted=",$controller," 'index("," $2 ",", wanted) { print $3 }' /proc/self/cgroup)
    mkdir -p "$own/penstock-$$"
    echo "$controller $own/penstock-$$"
    case $controller in
      # By default, all Nodes together would weigh as much as one thread outside.
      cpu) echo 8192 >"$own/penstock-$$/cpu.shares" ;;
      cpuset)
        cp "$own"/cpuset.{cpus,mems} "$own/penstock-$$"
        echo 1 >"$own/penstock-$$/cgroup.clone_children"
        ;;
    esac
  done
}

# Makes the namespaces and a certificate authority in the folder $1, unless they are there.
open_namespaces() {
  local home=$1
  if [ -e "$home/holder.pid" ]; then return 0; fi
  [ -z "$(ls -A "$home")" ] || die "$home holds no running cluster and is not empty."
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj "/CN=Penstock test authority" \
    -keyout "$home/ca.key" -out "$home/ca.crt" 2>/dev/null
  echo "127.0.0.1 localhost $(hostname)" >"$home/hosts"
  touch "$home/resolv.conf"
  if [ -n "${PENSTOCK_NODE_TOOLS:-}" ]; then make_cgroups; fi >"$home/cgroups"
  mkfifo "$home/opened"
  setsid env -i PATH="$PATH" unshare --net --mount --pid --uts --ipc --kill-child --mount-proc \
    bash "$ROOT/tests/deploy/cluster/holder.sh" "$home" </dev/null >"$home/holder.log" 2>&1 &
  echo $! >"$home/holder.pid"
  disown $!
  [ "$(timeout 60 cat "$home/opened")" = yes ] || die "the namespaces could not be made: $(cat "$home/holder.log")"
}

# Ends every process, mount, network and cgroup of the folder $1.
close_namespaces() {
  local folder deadline=$((SECONDS + 60))
  if [ -e "$1/holder.pid" ]; then
    if grep -qsF "$1" "/proc/$(<"$1/holder.pid")/cmdline"; then kill -KILL "$(<"$1/holder.pid")"; fi
    rm "$1/holder.pid"
  fi
  [ -e "$1/cgroups" ] || return 0
  while read -r _ folder; do
    # A cgroup stays busy until its last process has ended.
    until [ ! -d "$folder" ] || find "$folder" -type d -delete 2>/dev/null; do
      [ "$SECONDS" -lt "$deadline" ] || die "the cgroup $folder could not be removed."
      sleep 0.2
    done
  done <"$1/cgroups"
}

# Runs the proof $1 in namespaces of its own. PENSTOCK_PROOF_GREP selects tests. With PENSTOCK_KUBERNETES_HOME set, all
# that it starts stays up in that folder for the next run, until the script `stop` there is run.
kubernetes_proof() {
  local home=${PENSTOCK_KUBERNETES_HOME:-$(mktemp -d "${TMPDIR:-/tmp}/penstock-$1.XXXXXX")} code=0
  mkdir -p "$home"
  home=$(realpath "$home")
  # shellcheck disable=SC2064 # the folder is known now, and no longer when the shell ends
  [ -n "${PENSTOCK_KUBERNETES_HOME:-}" ] || trap "close_namespaces '$home'" EXIT
  open_namespaces "$home"
  printf '#!/bin/bash\n%s\nclose_namespaces %q\n' "$(declare -f say die close_namespaces)" "$home" | install /dev/stdin "$home/stop"
  mkdir -p "$home/tmp"
  (cd "$ROOT/tests/e2e" && in_namespaces "$home" env PENSTOCK_KUBERNETES_HOME="$home" KUBECONFIG="$home/kubeconfig" TMPDIR="$home/tmp" \
    NODE_EXTRA_CA_CERTS="$home/ca.crt" SSL_CERT_FILE="$home/ca.crt" node_modules/.bin/playwright test \
    --config deploy/playwright.config.ts --output "test-results/$1" --grep "${PENSTOCK_PROOF_GREP:-.}" "/$1.proof.ts") || code=1
  [ "$code" -eq 0 ] || die "the proof $1 failed; the logs are in $home/logs"
  if [ -z "${PENSTOCK_KUBERNETES_HOME:-}" ]; then
    close_namespaces "$home"
    rm -rf "$home"
  fi
}
