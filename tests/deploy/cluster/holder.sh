# shellcheck shell=bash
# The first process of the proof's namespaces. It shields the machine's settings, and reaps processes. $1: the proof's folder.
set -eu
[ $$ = 1 ] || { echo "holder.sh runs only as the first process of new namespaces" >&2; exit 1; }
home=$1
exec 3>"$home/opened"

ip link set lo up
mount --bind "$home/hosts" /etc/hosts
[ ! -e /etc/resolv.conf ] || mount --bind "$home/resolv.conf" /etc/resolv.conf
mount -t tmpfs run /run
if [ -s "$home/cgroups" ]; then
  # skopeo writes a cache there.
  mount -t tmpfs lib /var/lib
  while read -r controller folder; do
    mkdir -p "/run/cgroups/$controller"
    mount --bind "$folder" "/run/cgroups/$controller"
  done <"$home/cgroups"
  umount --recursive /sys/fs/cgroup
fi
mount -o remount,bind,ro /sys
mount --bind /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,ro /proc/sys

echo yes >&3
exec 3>&-
# A forgotten cluster ends by itself.
sleep 6h &
wait
