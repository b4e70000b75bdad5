# Sourced by ./penstock: hours of faults on the Raft engine.

soak_help() {
  cat <<'EOF'
Usage: ./penstock soak [--minutes N] [--seed S]

Three nodes of the Raft engine in one process, on real sockets and disks in memory, for N minutes (default 120): kills,
power losses, pauses, stalled forces, full disks, cut and lossy links, checkpoints and changes of leader at random. After
each minute all that was acknowledged must be there and the replicas equal. The first minute that fails ends the run
and names its seed; S draws the same faults again.
EOF
}

run_soak() {
  local minutes=120 seed=
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) soak_help; return ;;
      --minutes | --seed)
        case ${2:-} in '' | 0* | *[!0-9]*) die "$1 needs a number, 1 or more." ;; esac
        case $1 in --minutes) minutes=$2 ;; *) seed=$2 ;; esac
        shift ;;
      *) die "unknown argument $1; see ./penstock soak --help." ;;
    esac
    shift
  done
  build_server
  say "A line a minute; what the nodes log is in data-plane/consensus/target/soak.log."
  mvn_run -q -Dquick -pl data-plane/consensus test -Dtest=RaftNodeChaosTest -Dtest.excluded.tags= -Dtest.jit.args= \
    -Dtest.jvm.args="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dorg.slf4j.simpleLogger.logFile=target/soak.log" \
    -Dpenstock.chaos.seconds=$((minutes * 60)) ${seed:+"-Dpenstock.chaos.seed=$seed"} -Dmaven.test.redirectTestOutputToFile=false
}
