#!/bin/sh
# Starts the program that this file is named after, on the Java runtime beside it. The pid stays the same.
set -eu
self=$0
[ ! -h "$self" ] || self=$(readlink -f -- "$self")
case $self in */*) ;; *) self=./$self ;; esac
lib=$(CDPATH='' cd -P -- "${self%/*}/../lib" && pwd)
export JAVA_HOME="$lib/runtime"

case ${self##*/} in
  nats-server) exec "$lib/broker/nats-server" "$@" ;;
  penstock-admin)
    export PATH="$lib/postgresql-client/bin:$PATH"
    set -- -Dpenstock.launcher="${lib%/lib}/bin/penstock" -jar "$lib/admin/penstock-admin.jar" "$@"
    ;;
  # The worker leaves the memory to its runners, which are JVMs of their own.
  connectors)
    PENSTOCK_JAVA_OPTS="-Xmx96m ${PENSTOCK_JAVA_OPTS-}"
    set -- -jar "$lib/connectors/penstock-connectors.jar" "$@"
    ;;
  *)
    if [ "${1-}" = --version ]; then
      read -r version <"$lib/../VERSION"
      echo "$version"
      exit
    fi
    set -- -Djava.util.logging.manager=org.jboss.logmanager.LogManager -jar "$lib/${self##*/}/quarkus-run.jar" "$@"
    ;;
esac

# The C library keeps freed memory in up to eight arenas a core.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
# The heap is half the memory limit of the control group. The other half holds classes, code, stacks and buffers.
set -f
# shellcheck disable=SC2086 # a list of flags
exec "$JAVA_HOME/bin/java" -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError -XX:+PerfDisableSharedMem \
  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8 \
  ${PENSTOCK_JAVA_OPTS-} "$@"
