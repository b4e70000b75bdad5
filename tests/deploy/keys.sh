# shellcheck shell=bash
# Sourced by ./penstock: two account-service processes, a node and a real Vault, through every rotation.

prove_keys() {
  conda_tool vault
  install_go_tools
  build_all
  mvn_run -q -Dquick -DskipTests -pl account-service/service,deploy/admin -am package
  mvn_run -Dquick -pl account-service/service -am test -Dtest=ReplicasAndRotationTest -Dtest.excluded.tags=none \
    -Dsurefire.failIfNoSpecifiedTests=false
}
