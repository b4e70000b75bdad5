#!/bin/sh
# Runs the whole product on this machine from the release archive. It writes nothing into the archive's folder.
set -eu
root=$(dirname -- "$(dirname -- "$(readlink -f -- "$0")")")
export PENSTOCK_HOME="${PENSTOCK_HOME:-${XDG_DATA_HOME:-${HOME:?set HOME or PENSTOCK_HOME}/.local/share}/penstock}"

usage() {
  cat <<'TEXT'
Usage: penstock COMMAND [ARGS]

  up [--home DIR] [--ports default|random] [--nodes 1|3] [--regions 1|2] [--demo]
                                             start everything on loopback; prints the URLs
  down [--home DIR]                          stop it; data stays
  status [--home DIR] [--json]               what runs, where its log is
  logs SERVICE [--home DIR] [-f]             the log of one service
  token [--home DIR] [--json]                an API token of the running stack, as shell variables
  node kill|isolate|start NAME [--home DIR]  lose a broker node and bring it back
  region kill|isolate|start NAME [--home DIR]
                                             the same for all nodes of a region
  drill [--home DIR]                         kill and pause nodes under load, and count errors and lost messages
  clock [--home DIR] [--advance 35d|--to TIME]
                                             show or move billing's clock, to see an invoice without waiting a month
  admin ARGS [--home DIR]                    penstock-admin, the operator's command: backup, keys, trust, realm (-h lists them)
  move-in --from URL --to URL [--dry-run]    move streams, buckets and consumers from a running nats-server (-h has all options)
  check-plans FILE                           check a plan catalogue without starting anything
  nats-server [FLAGS]                        one broker node alone, with nats-server's flags (-h lists them)
  version                                    the version of this archive
  help                                       this text

Data and logs live in DIR, by default ~/.local/share/penstock (or PENSTOCK_HOME).
TEXT
}

java() {
  exec "$root/lib/runtime/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8 "$@"
}

command=${1:-help}
[ $# -eq 0 ] || shift
case $command in
  up | down | status | logs | token | trial | node | region | drill | clock)
    java -Xms16m -Xmx384m -Dpenstock.root="$root" -Dpenstock.command="$0" -jar "$root/lib/local-stack/penstock-local-stack.jar" "$command" "$@"
    ;;
  admin) exec "$root/bin/penstock-admin" "$@" ;;
  move-in) java -jar "$root/lib/move-in/penstock-move-in.jar" "$@" ;;
  check-plans)
    java -cp "$root/lib/billing/app/*:$root/lib/billing/lib/*:$root/lib/billing/lib/main/*" io.penstock.billing.catalog.CheckCatalog "$@"
    ;;
  nats-server) exec "$root/bin/nats-server" "$@" ;;
  version | --version) cat "$root/VERSION" ;;
  help | -h | --help) usage ;;
  *)
    printf 'penstock: unknown command "%s"\n\n' "$command" >&2
    usage >&2
    exit 2
    ;;
esac
