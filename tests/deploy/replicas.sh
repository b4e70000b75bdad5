# shellcheck shell=bash
# Sourced by ./penstock: two processes of each service behind HAProxy, through a change of every shared secret.

prove_replicas() {
  debian_tool haproxy haproxy
  build_all
  playwright_proof replicas
}
