# shellcheck shell=bash
# Sourced by ./penstock: TLS on every hop, renewal, production mode and HAProxy, with real processes.

prove_tls() {
  debian_tool haproxy haproxy
  build_all
  mvn_run -Dquick -pl data-plane/server,local-stack -Dtest=ClusterRenewalTest,TlsStackTest -Dtest.excluded.tags= test
}
