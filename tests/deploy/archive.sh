# shellcheck shell=bash
# Sourced by ./penstock: the packages, used as their users would use them, and the sample for three machines.

prove_archive() {
  [ "$(id -u)" = 0 ] || die "deploy:archive needs root, to become another user and to make namespaces."
  debian_tool systemd-analyze systemd
  debian_tool haproxy haproxy
  debian_tool psql postgresql-client
  debian_tool openssl openssl
  debian_tool ip iproute2
  require mosquitto
  install_terraform
  "$ROOT/penstock" package
  playwright_proof archive
  playwright_proof machines
}
