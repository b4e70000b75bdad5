#!/bin/sh
# The entry point of the broker's image. It takes the arguments of the official images nats and nats:alpine.
set -eu

if [ $# -eq 0 ]; then
  # The image nats reads the first file, and nats:alpine the second. A user may have mounted either.
  config=/nats-server.conf
  [ -e "$config" ] || config=/etc/nats/nats-server.conf
  set -- --config "$config"
fi
case $1 in
  nats-server | /nats-server | /usr/local/bin/nats-server) shift ;;
  -* | version | help) ;;
  *) exec "$@" ;;
esac

# The official images work in /, so a relative path may name a file that is mounted there.
for argument in "$@"; do
  file=${argument#-*=}
  if [ ! -e "$file" ] && [ -f "/$file" ]; then cd /; fi
done
exec nats-server "$@"
