#!/usr/bin/env bash
# Makes the backups that TarRestoreWireTest restores, with a real nats-server and the nats command:
#
#   GOBIN=$PWD/bin go install github.com/nats-io/nats-server/v2@v2.10.29
#   ./make.sh bin/nats-server
#
# Writes <version>/<stream>/ for each stream, and <version>/answers.tsv.gz: API requests with what that server answered.
set -euo pipefail

server=$1
version=$("$server" --version | sed 's/.*v//')
out="$(cd "$(dirname "$0")" && pwd)/$version"
work=$(mktemp -d)
"$server" -js -a 127.0.0.1 -p -1 -sd "$work" --ports_file_dir "$work" 2>"$work/log" &
pid=$!
trap 'kill "$pid"; wait "$pid" || true; rm -rf "$work"' EXIT
until grep -q 'Server is ready' "$work/log"; do sleep 0.1; done
url=$(grep -o 'nats://[0-9.:]*' "$work"/*.ports)

cli() { nats --no-context --server="$url" --timeout=20s "$@" </dev/null; }
api() { cli request --raw "\$JS.API.$1" "${2:-{\}}"; }
change() { if api "$@" | grep '"error"'; then exit 1; fi; }
publish() { cli request "$@" >/dev/null 2>&1; }
stream() { change "STREAM.CREATE.$1" "{\"name\":\"$1\",$2}"; }
consumer() { change "CONSUMER.CREATE.$1.$2" "{\"stream_name\":\"$1\",\"config\":{\"durable_name\":\"$2\",$3}}"; }
next() { cli consumer next "$@" >/dev/null; }
record() { printf '%s\t%s\t%s\n' "$1" "$2" "$(api "$1" "$2" | tr -d '\n')" >>"$out/answers.tsv"; }

# Pending messages stay pending for a hundred years, so the test finds them as they were.
explicit='"ack_policy":"explicit","ack_wait":3153600000000000000'
padding=$(printf '%03000d' 0)

# Several compressed blocks; messages removed by the limit, by deleting and by a purge of one subject.
stream EVENTS '"subjects":["events.>"],"max_bytes":100000,"compression":"s2"'
publish events.old "old {{Count}} $padding" --count=25
publish events.noise "noise {{Count}}" --count=3
publish events.größe "new {{Count}} $padding" --count=14 -H 'Trace:a b' -H 'Nats-Msg-Id:id{{Count}}'
publish events.empty ''
change STREAM.MSG.DELETE.EVENTS '{"seq":12,"no_erase":true}'
change STREAM.MSG.DELETE.EVENTS '{"seq":30,"no_erase":true}'
change STREAM.PURGE.EVENTS '{"filter":"events.noise"}'
consumer EVENTS halfway "$explicit"
next EVENTS halfway --count=2 --ack
next EVENTS halfway --count=2 --no-ack
next EVENTS halfway --count=1 --ack
next EVENTS halfway --count=1 --nak
next EVENTS halfway --count=1 --no-ack
consumer EVENTS unused "$explicit,\"filter_subject\":\"events.größe\""
consumer EVENTS late "$explicit,\"deliver_policy\":\"new\""
consumer EVENTS noacks '"ack_policy":"none"'
next EVENTS noacks --count=3 --no-ack

# One message a subject, as in a key-value bucket: the others stay in the block, without tombstones. One is erased.
stream KEYS '"subjects":["keys.*"],"max_msgs_per_subject":1'
publish keys.kept first
publish keys.erased secret
change STREAM.MSG.DELETE.KEYS '{"seq":2}'
publish keys.a 'a {{Count}}' --count=4
publish keys.b 'b {{Count}}' --count=3

# A work queue whose last message is gone.
stream JOBS '"subjects":["jobs"],"retention":"workqueue"'
publish jobs 'job {{Count}}' --count=5
consumer JOBS worker "$explicit"
next JOBS worker --count=1 --no-ack
next JOBS worker --count=2 --ack
next JOBS worker --count=1 --no-ack
next JOBS worker --count=1 --ack

stream PURGED '"subjects":["purged"]'
publish purged 'gone {{Count}}' --count=3
change STREAM.PURGE.PURGED

stream UNUSED '"subjects":["unused"]'

rm -rf "$out"
mkdir -p "$out"
for each in EVENTS:43 KEYS:9 JOBS:5 PURGED:3 UNUSED:1; do
  name=${each%:*}
  cli stream backup "$name" "$out/$name" --consumers --no-progress >/dev/null 2>"$work/backup.log"
  record "STREAM.INFO.$name" '{"deleted_details":true,"subjects_filter":">"}'
  record "CONSUMER.LIST.$name" '{}'
  for sequence in $(seq "${each#*:}"); do record "STREAM.MSG.GET.$name" "{\"seq\":$sequence}"; done
done
gzip -9 --no-name "$out/answers.tsv"
