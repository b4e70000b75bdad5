# shellcheck shell=bash
# Sourced by package.sh: the files that single images have outside /opt/penstock. Image.java names each image's overlays.

busybox_is_unpacked() { [[ $(type -P busybox) == "$TOOLS/busybox/"* ]]; }

# Health checks and Testcontainers' probes expect Alpine's tools, such as wget, awk and grep.
stage_busybox_overlay() {
  local overlay=$TREE/overlays/busybox busybox applet
  busybox=$(type -P busybox)
  install -D "$busybox" "$overlay/usr/local/bin/busybox"
  # Jib writes no links. BusyBox runs the applet that a script is named after.
  for applet in $("$busybox" --list | grep -vx busybox); do
    echo '#!/usr/local/bin/busybox' >"$overlay/usr/local/bin/$applet"
  done
  chmod +x "$overlay"/usr/local/bin/*
  if busybox_is_unpacked; then
    install -D -m 644 "$TOOLS/busybox/control" "$overlay/var/lib/dpkg/status.d/busybox"
    install -D -m 644 "$TOOLS/busybox/usr/share/doc/busybox/copyright" "$overlay/usr/share/doc/busybox/copyright"
  else
    describe_packages "$overlay" "$(debian_packages_of <<<"$busybox")"
  fi
}

stage_broker_overlay() {
  local overlay=$TREE/overlays/broker
  cp -a "$PACKAGING/broker-image" "$overlay"
  # The official images have the program and its configuration at these paths.
  printf '#!/bin/sh\nexec /usr/local/bin/docker-entrypoint.sh nats-server "$@"\n' >"$overlay/nats-server"
  chmod +x "$overlay/nats-server"
  cp "$overlay/nats-server" "$overlay/usr/local/bin"
  install -D -m 644 "$overlay/usr/local/share/nats-server.conf" "$overlay/etc/nats/nats-server.conf"
  cp "$overlay/usr/local/share/nats-server.conf" "$overlay"
}

stage_overlays() {
  stage_busybox_overlay
  stage_broker_overlay
  stage_trial_overlay
}
