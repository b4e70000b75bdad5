# shellcheck shell=bash
# One Node, started in its network namespace by the proof. Killing this process ends all that runs on the Node.
# Arguments: its folder, name, address and zone, and the range of the Services.
set -eu
folder=$1 name=$2 address=$3 zone=$4 services=$5
[ -d /run/cgroups ] || { echo "node.sh runs only in the namespaces of holder.sh" >&2; exit 1; }

if [ $$ != 1 ]; then
  for hierarchy in /run/cgroups/*; do
    mkdir -p "$hierarchy/$name"
    echo $$ >"$hierarchy/$name/cgroup.procs"
  done
  exec unshare --mount --pid --uts --ipc --cgroup --kill-child --mount-proc bash "$0" "$@"
fi
hostname "$name"

# The kubelet takes the Node's cgroups for the root, and sees no others.
mount -t sysfs -o ro sysfs /sys
mount -t tmpfs cgroups /sys/fs/cgroup
for hierarchy in /run/cgroups/*; do
  mkdir "/sys/fs/cgroup/${hierarchy##*/}"
  mount --bind "$hierarchy/$name" "/sys/fs/cgroup/${hierarchy##*/}"
  umount "$hierarchy"
done
mount -t tmpfs run /run

# The new /proc is writable again. The kubelet would set these keys for the whole machine, so it reads them from files.
mount --bind /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,ro /proc/sys
for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
  echo "${setting#*=}" >"/run/${setting#*/}"
  mount --bind "/run/${setting#*/}" "/proc/sys/${setting%=*}"
done
mkdir -p /run/bin "$folder"/{lib,log}
ln -s /bin/false /run/bin/modprobe
PATH=/run/bin:$PATH
mount --bind "$folder/lib" /var/lib
mount --bind "$folder/log" /var/log
mount --bind /dev/null /dev/kmsg
mount --make-rshared /
echo 1 >/proc/sys/net/ipv4/ip_forward

containerd --config "$folder/containerd.toml" &
until [ -S /run/containerd/containerd.sock ]; do kill -0 $!; sleep 0.2; done
ctr --connect-timeout 2m --namespace k8s.io images import "$folder/../tools.tar"
kubelet --config "$folder/kubelet.json" --kubeconfig "$KUBECONFIG" --node-ip "$address" --node-labels "topology.kubernetes.io/zone=$zone" &
kube-proxy --config "$folder/kube-proxy.json" &
kubectl --cache-dir /run/kubectl wait --for=create "node/$name" --timeout=5m
network-policies "$KUBECONFIG" "$services" &
wait -n
