# Sourced by ./penstock: measurements of whole processes against the reference server.
. "$ROOT/scripts/tools.sh"

list_benchmarks() {
  cat <<'EOF'
Usage: ./penstock bench NAME [ARGS]      NAME --help says what it measures, and has the options

Measures whole processes, many of them beside a real nats-server. It needs a quiet machine.

  throughput and latency   core js shapes reading cluster distance latency edge mqtt schemas jobs connectors
  size and isolation       scale sizes large-stream archive memory neighbours fleet
  starts and recovery      start recovery catch-up restarts failover
  the services             tenants identities export billing console terraform
  the last release         release
EOF
}

run_bench() {
  case ${1:-} in '' | -h | --help) list_benchmarks; return ;; esac
  if [ "${1:-}" = terraform ]; then shift; bench_terraform "$@"; return; fi
  if [ "${1:-}" = release ]; then shift; bench_release "$@"; return; fi
  if [ "${1:-}" = billing ]; then shift; bench_billing "$@"; return; fi
  if [ "${1:-}" = console ]; then shift; bench_console "$@"; return; fi
  if [ "${1:-}" = tenants ]; then shift; bench_tenants "$@"; return; fi
  if [ "${1:-}" = restarts ]; then shift; bench_restarts "$@"; return; fi
  if [ "${1:-}" = failover ]; then shift; bench_failover "$@"; return; fi
  if [ "${1:-}" = identities ]; then shift; bench_identities "$@"; return; fi
  if [ "${1:-}" = export ]; then shift; bench_export "$@"; return; fi
  if [ "${1:-}" = connectors ]; then shift; . "$ROOT/scripts/connectors.sh"; bench_connectors "$@"; return; fi
  local jar=$ROOT/data-plane/benchmarks/target/penstock-benchmarks.jar
  [ -x "$SERVER_DIST/nats-server" ] || build_server
  need_java
  if newer "$jar" data-plane/benchmarks/src data-plane/benchmarks/pom.xml data-plane/testkit/src; then
    mvn_run -q -Dquick -DskipTests -pl data-plane/testkit,data-plane/benchmarks package
  fi
  case " $* " in *" -h "* | *" --help "*) exec "$JAVA_HOME/bin/java" -jar "$jar" "$@" ;; esac
  install_go_tools
  if [ "$1" = sizes ]; then
    . "$ROOT/scripts/move-in.sh"
    build_move_in
    set -- "$@" --move-in "$MOVE_IN_JAR"
  fi
  if [ "$1" = edge ]; then
    need_go
    (cd "$ROOT/tests/e2e/clients/go" && "$GO" build -buildvcs=false -o "$ROOT/target/go-failover" ./failover)
    set -- "$@" --go-worker "$ROOT/target/go-failover" \
      --java-worker "$ROOT/local-stack/src/test/java/io/penstock/localstack/clients/Failover.java"
  fi
  if [ "$1" = fleet ] && [[ $* = *--side*[Ss][Tt][Aa][Cc][Kk]* ]]; then
    prepare_many_tenants
    set -- "$@" --checkout "$ROOT"
  fi
  [ "$1" != mqtt ] || require mosquitto
  local classes=$jar tier=4
  # The optimising compiler would recompile the client during a measurement, on the cores that the brokers use.
  case $1 in latency | fleet) tier=1 ;; esac
  # Kafka is one of the default sides.
  if [ "$1" = latency ] && [[ $* != *--side* || $* = *[Kk][Aa][Ff][Kk][Aa]* ]]; then
    install_kafka
    classes="$jar:$KAFKA_LIB/*"
    set -- "$@" --kafka "$KAFKA_LIB"
  fi
  exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx512m -XX:TieredStopAtLevel="$tier" -cp "$classes" io.penstock.benchmarks.Main "$@" \
    --ours "$SERVER_DIST/nats-server" --reference "${BENCH_REFERENCE:-$TOOL_BIN/nats-server}" --nats "$TOOL_BIN/nats"
}

bench_release() {
  local usage="usage: ./penstock bench release [--scale FACTOR]

The main cases of shapes, reading and distance, with the last release in place of nats-server."
  case ${1:-} in -h | --help) say "$usage"; return ;; esac
  . "$ROOT/tests/deploy/upgrade.sh"
  build_server
  build_release "$PREVIOUS_RELEASE" data-plane/server
  BENCH_REFERENCE=$(release_server "$PREVIOUS_RELEASE")
  # That build has no start-up caches, and without them the warm-up of three nodes can take a minute.
  export PENSTOCK_AOT=off PENSTOCK_JAVA_OPTS="-Dpenstock.noWarmUp=true ${PENSTOCK_JAVA_OPTS:-}"
  (run_bench shapes --only pubsub-128,pubsub-1k,request-reply --warm-ups 1 --rounds 3 "$@")
  (run_bench reading --only replay,list-keys,put-object,get-object --rounds 3 "$@")
  (run_bench distance --release --only one,follower,eight,pipelined,large,mirror --warm-ups 2 --rounds 3 "$@")
}

bench_billing() {
  local accounts=10000 usage="usage: ./penstock bench billing [--accounts N], with N from 10 to 999999

The monthly run and the usage intake of the packaged billing service, for N accounts (10000) and
for a tenth of them. 10,000 accounts need about 4 GiB in the temporary folder."
  case $#:${1:-} in
    0:) ;;
    1:--accounts=*) accounts=${1#*=} ;;
    2:--accounts) accounts=$2 ;;
    1:-h | 1:--help) say "$usage"; return ;;
    *) die "$usage" ;;
  esac
  [[ $accounts =~ ^[1-9][0-9]{1,5}$ ]] || die "$usage"
  build_all
  mvn_run -q -Dquick -pl billing -Dtest=BillingBench -Dtest.included.tags=bench -Dtest.excluded.tags= \
    -Dmaven.test.redirectTestOutputToFile=false -Dbench.accounts="$accounts" surefire:test
}

bench_terraform() {
  local usage="usage: ./penstock bench terraform

Times an apply of 500 streams and a plan over them, on a stack of its own."
  case ${1:-} in '') ;; -h | --help) say "$usage"; return ;; *) die "$usage" ;; esac
  . "$ROOT/scripts/suites.sh"
  need_go; install_terraform
  on_a_stack 1 measure_terraform
}

measure_terraform() {
  (cd "$ROOT/terraform" && TF_ACC=1 TF_ACC_TERRAFORM_PATH=$TERRAFORM "$GO" test -run '^$' -bench . -benchtime 1x -timeout 30m ./acceptance)
}

bench_console() {
  local scale=1 only=. usage="usage: ./penstock bench console [--scale 0.01] [--only search|keys|tail|connections|streams]

Search, large lists and a live tail in a browser, on a stack of its own or on the one that
PENSTOCK_E2E_HOME names."
  while [ $# -gt 0 ]; do
    case $1:${2:-} in
      --scale:?*) scale=$2; shift 2 ;;
      --only:?*) only="$2\$"; shift 2 ;;
      -h:* | --help:*) say "$usage"; return ;;
      *) die "$usage" ;;
    esac
  done
  . "$ROOT/scripts/suites.sh"
  install_go_tools; install_browser; install_clients; build_all
  ulimit -n "$(ulimit -Hn)"
  (cd "$ROOT/tests/e2e" && PENSTOCK_BENCH_SCALE=$scale npx playwright test -c bench console.bench --grep "$only")
}

bench_restarts() {
  local scale=1 usage="usage: ./penstock bench restarts [--scale 0.1]

A tenant with 6 GiB publishes and consumes while each node in turn is stopped for 45 s.
Needs about 25 GB in the temporary folder."
  case $#:${1:-} in
    0:) ;;
    1:--scale=*) scale=${1#*=} ;;
    2:--scale) scale=$2 ;;
    1:-h | 1:--help) say "$usage"; return ;;
    *) die "$usage" ;;
  esac
  . "$ROOT/scripts/suites.sh"
  install_browser; install_clients; build_all
  (cd "$ROOT/tests/e2e" && PENSTOCK_MEMORY=4GiB PENSTOCK_BENCH_SCALE=$scale npx playwright test -c bench restarts.bench)
}

bench_failover() {
  local streams=50 usage="usage: ./penstock bench failover [--streams N], with N from 1 to 50

An account with N work queues and buckets (50) and Go and Python workers switches and returns
three times: planned, with its region killed, and with it frozen. Each region has three nodes."
  case $#:${1:-} in
    0:) ;;
    1:--streams=*) streams=${1#*=} ;;
    2:--streams) streams=$2 ;;
    1:-h | 1:--help) say "$usage"; return ;;
    *) die "$usage" ;;
  esac
  [[ $streams =~ ^([1-4]?[1-9]|[1-5]0)$ ]] || die "$usage"
  . "$ROOT/scripts/suites.sh"
  need_go; install_browser; install_clients; build_all
  # The optimising compilers of six nodes would take the cores of a small machine.
  short_lived_nodes
  export PENSTOCK_MEMORY=2GiB PENSTOCK_E2E_REGIONS=2 PENSTOCK_E2E_NODES=3
  (cd "$ROOT/tests/e2e" && PENSTOCK_BENCH_STREAMS=$streams npx playwright test -c bench failover.bench)
}

bench_identities() {
  local users=10000 usage="usage: ./penstock bench identities [--users N], with N from 10 to 99999

N users (10000) log in by a tenant-held key and by auth callout while the services are stopped,
on a stack of its own. Also measures a neighbour's waits."
  case $#:${1:-} in
    0:) ;;
    1:--users=*) users=${1#*=} ;;
    2:--users) users=$2 ;;
    1:-h | 1:--help) say "$usage"; return ;;
    *) die "$usage" ;;
  esac
  [[ $users =~ ^[1-9][0-9]{1,4}$ ]] || die "$usage"
  . "$ROOT/scripts/suites.sh"
  need_go; install_browser; install_clients; build_all
  ulimit -n "$(ulimit -Hn)"
  (cd "$ROOT/tests/e2e" && PENSTOCK_MEMORY=4GiB PENSTOCK_BENCH_USERS=$users npx playwright test -c bench identities.bench)
}

bench_export() {
  local mib=5120 streams=100 usage="usage: ./penstock bench export [--mib 5120] [--streams 100]

Exports a full account and imports it into another, on a stack of its own or on the one that
PENSTOCK_E2E_HOME names. Measures the control plane's memory. Needs five times the size on disk."
  while [ $# -gt 0 ]; do
    case $1:${2:-} in
      --*=*:*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
      --mib:?*) mib=$2; shift 2 ;;
      --streams:?*) streams=$2; shift 2 ;;
      -h:* | --help:*) say "$usage"; return ;;
      *) die "$usage" ;;
    esac
  done
  [[ $mib =~ ^[1-9][0-9]{0,5}$ && $streams =~ ^[1-9][0-9]{0,2}$ ]] || die "$usage"
  . "$ROOT/scripts/suites.sh"
  install_browser; install_clients
  [ -n "${PENSTOCK_E2E_HOME:-}" ] || build_all
  (cd "$ROOT/tests/e2e" && PENSTOCK_EXPORT_MIB=$mib PENSTOCK_EXPORT_STREAMS=$streams \
    npx playwright test -c bench export.bench)
}

# Builds the stack, and sets it up for hundreds of organisations.
prepare_many_tenants() {
  . "$ROOT/scripts/suites.sh"
  install_browser; install_clients; build_all
  ulimit -n "$(ulimit -Hn)"
  # Sampling is set as in production.
  export PENSTOCK_HISTORY_INTERVAL=1m PENSTOCK_HISTORY_IDLE_INTERVAL=1h
  # The optimising compiler and the smallest heap that a packaged service has.
  export PENSTOCK_SERVICE_JAVA_OPTS="-XX:TieredStopAtLevel=4 -Xms384m -Xmx384m ${PENSTOCK_SERVICE_JAVA_OPTS:-}"
  # One person makes all organisations, faster than the API lets a tenant.
  export PENSTOCK_RATE_LIMIT_FACTOR=100 PENSTOCK_ORGANIZATIONS_PER_PERSON=100000 PENSTOCK_SIGNUP_ORGANIZATIONS_PER_ADDRESS=100000
}

bench_tenants() {
  local sizes=1000,10000 seconds=120 home=
  local usage="usage: ./penstock bench tenants [--accounts 1000,10000] [--seconds 120] [--home DIR]

The whole service on three nodes, grown to each number of accounts in turn; a tenth are active.
The folder of --home is kept, and a later run continues on it."
  while [ $# -gt 0 ]; do
    case $1:${2:-} in
      --*=*:*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
      --accounts:?*) sizes=$2; shift 2 ;;
      --seconds:?*) seconds=$2; shift 2 ;;
      --home:?*) home=$(realpath -m "$2"); shift 2 ;;
      -h:* | --help:*) say "$usage"; return ;;
      *) die "$usage" ;;
    esac
  done
  [[ $sizes =~ ^[1-9][0-9]{1,5}(,[1-9][0-9]{1,5})*$ ]] || die "--accounts takes numbers from 10 to 999999, such as 1000,10000"
  [[ $seconds =~ ^[1-9][0-9]{1,3}$ ]] || die "--seconds takes a number from 10 to 9999"
  prepare_many_tenants
  export PENSTOCK_MEMORY=4GiB
  if [ -n "$home" ]; then
    export PENSTOCK_E2E_HOME=$home
    trap '"$ROOT/penstock" down --home "$PENSTOCK_E2E_HOME"' EXIT
    "$ROOT/penstock" up --home "$home" --ports random
  fi
  (cd "$ROOT/tests/e2e" && PENSTOCK_BENCH_ACCOUNTS=$sizes PENSTOCK_BENCH_SECONDS=$seconds npx playwright test -c bench tenants.bench)
}
