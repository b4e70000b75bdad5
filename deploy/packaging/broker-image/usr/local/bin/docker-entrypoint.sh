#!/bin/sh
# The entry point of the broker's image. It takes the arguments of the official images nats and nats:alpine.
set -eu

# The official images work in /, where this user may not write. In a folder of links to all that is in /tmp and /,
# a relative path finds a mounted file or volume, and any other can be created.
if [ "$PWD" = /tmp ] && mkdir -p .work 2>/dev/null; then
  ln -s /tmp/* /* .work 2>/dev/null || true
  cd .work
fi

if [ $# -eq 0 ]; then
  # The image nats reads the first file, and nats:alpine the second. A user may have replaced either.
  config=/nats-server.conf
  if cmp -s "$config" /usr/local/share/nats-server.conf; then config=/etc/nats/nats-server.conf; fi
  set -- --config "$config"
fi
case $1 in
  nats-server | /nats-server | /usr/local/bin/nats-server) shift ;;
  -* | version | help) ;;
  *) exec "$@" ;;
esac
exec /opt/penstock/bin/nats-server "$@"
