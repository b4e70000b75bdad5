# shellcheck shell=bash
# Sourced by ./penstock: local stacks are backed up to SeaweedFS and to a folder, destroyed and restored.

prove_backup() {
  conda_tool postgresql=18
  require weed
  build_all
  mvn_run -Dquick -pl control-plane -Dtest=RealSnapshotsTest -Dtest.excluded.tags= test
  mvn_run -Dquick -pl local-stack -Dtest=ReleasedRestoreTest -Dtest.excluded.tags= test
  playwright_proof backup
}
