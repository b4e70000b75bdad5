#!/usr/bin/env bash
# A script on the nats CLI, which reads its address and login from the environment.
set -euo pipefail
: "${NATS_URL:?}"
exec </dev/null

report() { xargs echo "$1:"; }

{
  nats stream add orders --subjects orders --defaults
  nats stream add jobs --subjects jobs --retention work --defaults
  nats stream purge orders --force
  nats consumer add jobs pull --pull --defaults
  nats consumer add orders push --target deliver.orders --ack explicit --defaults
  nats kv add settings
  nats object add files
  for letter in a b c; do
    nats pub orders "$letter" --jetstream
    nats pub jobs "$letter" --jetstream
    nats kv put settings "$letter" "$letter"
  done
  echo a b c | nats object put files --name file --force
  nats object get files file --output file --force
} >&2

nats consumer next jobs pull --count 3 --raw | report 'consumer next'
nats sub deliver.orders --ack --count 3 --raw | report push
nats sub --stream orders --all --count 3 --raw | report 'sub --stream'
for letter in a b c; do nats kv get settings "$letter" --raw && echo; done | report 'kv get'
nats kv ls settings | report 'kv ls'
report 'object get' <file
