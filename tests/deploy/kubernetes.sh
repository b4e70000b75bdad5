# shellcheck shell=bash
# Sourced by the parts chart and zones: a Kubernetes control plane, and a network that is cut off from the machine's.

install_kubernetes() {
  [ "$(id -u)" = 0 ] || die "this part needs root for its networks."
  conda_tool kubernetes-helm=4
  conda_tool kubernetes-server=1.34 kubernetes-client=1.34 etcd
  debian_tool ip iproute2
  debian_tool openssl openssl
  install_clients
}

# Runs a command in the network, mount and process namespaces of the folder $1.
in_namespaces() {
  local holder
  holder=/proc/$(<"$1/holder.pid")/ns
  shift
  nsenter --net="$holder/net" --mount="$holder/mnt" --pid="$holder/pid_for_children" --wd="$PWD" "$@"
}

# Makes the namespaces and a certificate authority in the folder $1, unless they are there.
open_namespaces() {
  local home=$1
  if [ -e "$home/holder.pid" ]; then return 0; fi
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7 -subj "/CN=Penstock test authority" \
    -keyout "$home/ca.key" -out "$home/ca.crt" 2>/dev/null
  echo "127.0.0.1 localhost $(hostname)" >"$home/hosts"
  mkfifo "$home/opened"
  # shellcheck disable=SC2016 # expanded by the inner shell, which stays to reap the processes that end
  setsid unshare --net --mount --pid --kill-child --mount-proc bash -c '
    ip link set lo up && mount --bind "$1/hosts" /etc/hosts && mount -t tmpfs run /run
    echo $? >"$1/opened"
    while :; do sleep 3600; done' - "$home" </dev/null >"$home/holder.log" 2>&1 &
  echo $! >"$home/holder.pid"
  disown $!
  [ "$(timeout 60 cat "$home/opened")" = 0 ] || die "the namespaces could not be made: $(cat "$home/holder.log")"
}

# Ends every process, mount and network of the folder $1.
close_namespaces() {
  local container
  for container in "$1"/runc/*/; do
    if [ -d "$container" ]; then in_namespaces "$1" runc --root "$1/runc" delete --force "$(basename "$container")" || true; fi
  done
  kill -KILL "$(<"$1/holder.pid")"
  rm "$1/holder.pid"
}

# Runs the proof $1 in namespaces of its own. With PENSTOCK_KUBERNETES_HOME set, all that it starts stays up in that
# folder for the next run, and PENSTOCK_PROOF_GREP selects tests. To end it, kill the process in its holder.pid.
kubernetes_proof() {
  local home=${PENSTOCK_KUBERNETES_HOME:-$(mktemp -d "${TMPDIR:-/tmp}/penstock-$1.XXXXXX")} code=0
  mkdir -p "$home"
  open_namespaces "$home"
  # shellcheck disable=SC2064 # the folder is known now, and no longer when the shell ends
  [ -n "${PENSTOCK_KUBERNETES_HOME:-}" ] || trap "[ ! -e '$home/holder.pid' ] || close_namespaces '$home'" EXIT
  (cd "$ROOT/tests/e2e" && in_namespaces "$home" env PENSTOCK_KUBERNETES_HOME="$home" KUBECONFIG="$home/kubeconfig" \
    NODE_EXTRA_CA_CERTS="$home/ca.crt" SSL_CERT_FILE="$home/ca.crt" node_modules/.bin/playwright test \
    --config deploy/playwright.config.ts --output "test-results/$1" --grep "${PENSTOCK_PROOF_GREP:-.}" "/$1.proof.ts") || code=1
  [ "$code" -eq 0 ] || die "the proof $1 failed; the logs are in $home/logs"
  if [ -z "${PENSTOCK_KUBERNETES_HOME:-}" ]; then
    close_namespaces "$home"
    rm -rf "$home"
  fi
}
