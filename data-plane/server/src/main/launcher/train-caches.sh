#!/bin/sh
# Trains the start-up (AOT) caches that this distribution lacks. Prints nothing when it has both.
#
#   train-caches [--again]
#
# --again trains both anew, as is needed after a change of the JDK or a copy that changed the jar's time stamp.
# PENSTOCK_AOT=off leaves them out. Exits with 1 when a cache is still missing; the server then only starts more slowly.
set -eu
home=$(cd "$(dirname "$(readlink -f "$0")")" && pwd)
caches=$home/lib/@NAME@

case ${1-} in
    '' | --again) ;;
    *) echo "usage: train-caches [--again]" >&2 && exit 2 ;;
esac
case ${PENSTOCK_AOT-} in
    *[Oo][Ff][Ff]*) exit 0 ;;
esac
if [ "${1-}" = --again ]; then
    rm -f "$caches.alone.aot" "$caches.cluster.aot"
fi
if [ -e "$caches.alone.aot" ] && [ -e "$caches.cluster.aot" ]; then
    exit 0
fi
# The training program needs a compiler. Packaging names another JDK for it, because the server's runtime has none.
java_home=${PENSTOCK_TRAINER_JDK:-$(PENSTOCK_PRINT_JAVA_HOME=1 "$home/nats-server")}

train() {
    [ ! -e "$caches.$1.aot" ] || return 0
    work=$(mktemp -d)
    if ! "$java_home/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$caches.jar" "$home/lib/training/Training.java" \
        "$1" "$home/nats-server" "$caches.$1.aot" "$work" >"$work/log" 2>&1; then
        echo "The start-up cache '$1' could not be trained: $(tail -n 1 "$work/log")" >&2
        if cp "$work/log" "$home/lib/training/$1.log"; then
            echo "The log is $home/lib/training/$1.log" >&2
        fi
    fi
    rm -rf "$work"
}

echo "Training the broker's start-up caches (half a minute, longer on a busy machine) …" >&2
train alone &
train cluster
wait
if [ ! -e "$caches.alone.aot" ] || [ ! -e "$caches.cluster.aot" ]; then
    echo "The broker works without the cache, but starts more slowly. To try again, run $home/train-caches" >&2
    exit 1
fi
