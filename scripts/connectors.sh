# shellcheck shell=bash
# Sourced by ./penstock: the connectors' benchmark and chaos run. They are classes in that module's test sources.

# Sets LOAD_PROPERTIES from the command line, or exits. $1: the usage text, which lists the options; the rest are arguments.
read_load_options() {
  local usage=$1
  shift
  LOAD_PROPERTIES=()
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) say "$usage"; exit 0 ;;
      --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
    esac
    [[ $usage == *"[$1 "* && $# -ge 2 ]] || die "$usage"
    if [ "$1" = --records ]; then
      [[ $2 =~ ^[1-9][0-9]{4,6}$ ]] || die "--records takes a number from 10000 to 9999999"
    else
      [[ $2 =~ ^[1-9][0-9]?$ ]] || die "$1 takes a number from 1 to 99"
    fi
    LOAD_PROPERTIES+=("-Dconnectors.${1#--}=$2")
    shift 2
  done
}

# $1: the classes; $2: options of its JVM.
run_load() {
  install_kafka
  build_server
  mvn_run -q -Dquick -DskipTests -pl data-plane/connectors -am install
  mvn_run -q -Dquick -pl data-plane/connectors -Dtest="$1" -Dtest.included.tags=bench -Dtest.excluded.tags= \
    -Dtest.jit.args="-XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=off $2" -DenableAssertions=false \
    -Dmaven.test.redirectTestOutputToFile=false "${LOAD_PROPERTIES[@]}" surefire:test
}

bench_connectors() {
  read_load_options "usage: ./penstock bench connectors [--records 300000] [--rounds 5]

Runs each Kafka connector and a plain copy loop in turn, in one JVM with 256 MiB of heap. The aim is
0.8 of the loop's rate. The loops have the same windows, but no headers, saved positions or
transactions. kafka_out is slower, since it pulls, commits and acknowledges each batch in turn.
Then a webhook works with and without a failing and a slow job; the aim is 1.2 times the time.
Needs 6 GiB in the temporary folder." "$@"
  # The testkit would run the node with assertions.
  export PENSTOCK_JAVA_OPTS="-da:io.penstock... ${PENSTOCK_JAVA_OPTS:-}"
  run_load ConnectorsBench,WebhookBench "-Xmx256m -XX:MaxDirectMemorySize=64m -XX:+ExitOnOutOfMemoryError"
}

chaos_connectors() {
  read_load_options "usage: ./penstock chaos connectors [--records 1000000] [--kills 20]

Runs all five types of connector on three workers and three nodes. Each round kills the active
worker, a stream's leader or Kafka during a copy. kcat reads both topics at the end. RabbitMQ and
the webhook get one message for every 50 Kafka records. The control plane is a fake that ends a
killed worker's leases at once." "$@"
  require kcat rabbitmq
  # The nodes do not live long enough to gain from the optimising compiler.
  export PENSTOCK_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${PENSTOCK_JAVA_OPTS:-}"
  run_load ConnectorsChaos "-Xmx3g -XX:TieredStopAtLevel=1"
}
