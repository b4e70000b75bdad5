# Sourced by ./penstock: the test suites.
. "$ROOT/scripts/tools.sh"
. "$ROOT/scripts/terraform.sh"
. "$ROOT/scripts/lint.sh"
. "$ROOT/scripts/skips.sh"

SUITES="quick lint wire provider services connectors faults console acceptance e2e recovery chaos upgrade shots regions terraform deploy"

suite_help() {
  cat <<'EOF'
Usage: ./penstock test [SUITE ...]      without a name: the gate, as in CI; A+B+C runs them two at a time, in that order

  quick     gates (format, Error Prone, lint) and unit, property and simulation tests of every Java module
  lint      shellcheck, Prettier and ESLint over shell and TypeScript files
  wire      real clients and tools against a real node; the same rows against nats-server
  provider  gates and tests of the Terraform provider, against a server by the API document
  services  the control plane against the real identity provider, account-service and node; the services on the
            data of the first release; the Stripe adapter against stripe-mock
  connectors each type of connector between a real node and a real Kafka, RabbitMQ or HTTP server
  faults    SIGKILL, power loss, bit flips, full disks
  console   type check, lint, unit and component tests of the web console, and its journeys in a browser
  acceptance the Terraform provider's kinds, kills and secrets against the real stack, with the newest Terraform
  e2e       the journeys of a new user in a browser, on the whole stack
  recovery  a stack of two regions is backed up, destroyed and restored; then a region is killed and a mirror promoted
  chaos     two short runs, drawn anew each time, of three nodes under load and faults, their invariants checked; needs
            root and network namespaces
  upgrade   three nodes of the last release are upgraded one by one under load; needs the same, and the git history

The gate runs a fifth of the largest sets of cases, and not the wire tests tagged "long". A suite that is named runs everything.
A test that lacks a tool or a right is named and left out; with CI=true it fails the run.

Longer, on request:
  shots     pictures of every page on the whole stack, at two widths, light and dark, into local-stack/target/shots
  regions   two regions, with the nats CLI and in a browser: open an account to both, revoke, mirror, kill one, promote, return
  terraform the provider with Terraform 1.11 and 1.15, against the API document and against the real stack, with 500
            streams
  deploy    packages, chart, zones, keys, replicas, backup, TLS, upgrade and monitoring with the real tools; needs
            root. deploy:NAME runs the part tests/deploy/NAME.sh alone
EOF
}


# What it has built serves the other suites: building again would replace jars under those that run beside it.
suite_quick() { build_console; mvn_run --fail-at-end -T 2 install; all_built; }

# At a lower priority, it uses the core that the end of the Java build leaves free.
suite_provider() {
  renice -n 5 -p "$(exec sh -c 'echo "$PPID"')" >/dev/null || true
  provider_gates; provider_unit
}

# What the provider's sources have to pass.
provider_gates() {
  local unformatted
  need_go; install_staticcheck
  unformatted=$(cd "$ROOT/terraform" && "$(dirname -- "$GO")/gofmt" -l .)
  [ -z "$unformatted" ] || die "not formatted, run gofmt -w: $unformatted"
  (cd "$ROOT/terraform" && "$GO" vet ./... && "$TOOL_BIN/staticcheck" ./...)
}

# $1: the Terraform to test with; default the newest. provider_gates runs vet.
provider_unit() {
  install_terraform
  (cd "$ROOT/terraform" && TF_ACC= TF_ACC_TERRAFORM_PATH=${1:-$TERRAFORM} "$GO" test -vet=off -count=1 -timeout 30m ./...)
}

# The provider's pages have to be those of its schemas.
provider_docs() {
  local before=$TOOLS/provider-docs
  rm -rf "$before" && cp -r "$ROOT/terraform/docs" "$before"
  (cd "$ROOT/terraform" && PATH=$(dirname -- "$TERRAFORM"):$PATH "$GO" generate ./... >/dev/null) || die "the provider's pages could not be generated"
  diff -r "$before" "$ROOT/terraform/docs" >&2 || die "the provider's pages were not up to date; they are now: commit terraform/docs"
}

# For suites that start many nodes which live for seconds: the optimising compiler would take more time than it gives
# back, and so would most inlining. Long chaos and benchmarks run nodes as they are shipped.
short_lived_nodes() {
  export PENSTOCK_BROKER=${PENSTOCK_BROKER:-$SERVER_DIST/nats-server}
  # Bytecode is verified in the unit tests. At its own address, the start-up cache is mapped without being rewritten.
  local flags="-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:ArchiveRelocationMode=0"
  export PENSTOCK_JAVA_OPTS="$flags ${PENSTOCK_JAVA_OPTS:-}"
  export PENSTOCK_CONNECTORS_RUNNER_JAVA_OPTS=${PENSTOCK_CONNECTORS_RUNNER_JAVA_OPTS:-$flags}
}

# Trades memory for processor time in Maven, the tests, the services and Keycloak. Tests and services still verify bytecode.
tune_jvms() {
  local pages= heap="-Xms256m -XX:MetaspaceSize=192m" unverified="-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
  # With any other setting, the JVM has huge pages already or warns that it cannot get them.
  if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then pages=-XX:+UseTransparentHugePages; fi
  export MAVEN_OPTS="$pages -XX:MetaspaceSize=512m $unverified ${MAVEN_OPTS:-}"
  export MAVEN_ARGS="-Dtest.pages.args=$pages ${MAVEN_ARGS:-}"
  export PENSTOCK_SERVICE_JAVA_OPTS="$pages $heap ${PENSTOCK_SERVICE_JAVA_OPTS:-}"
  export JAVA_OPTS_APPEND="$pages $heap $unverified ${JAVA_OPTS_APPEND:-}" # read by kc.sh
}

suite_acceptance() {
  short_lived_nodes; need_go; install_terraform; install_go_tools
  on_a_stack 1 acceptance_newest
}

acceptance_newest() { acceptance "$TERRAFORM" ${GATE:+-short} -skip 'TestAccFiveHundredStreams|TestAccThreeNodes|TestAccKilledControlPlane'; }

suite_terraform() {
  provider_gates; install_terraform; install_old_terraform; install_go_tools; provider_docs
  provider_unit "$TERRAFORM_1_11"; provider_unit "$TERRAFORM"
  on_a_stack 3 acceptance_all
}

# Terraform 1.11 has no actions; many objects, replicas and a killed control plane are the same to every Terraform.
acceptance_all() {
  acceptance "$TERRAFORM" &&
    acceptance "$TERRAFORM_1_11" -skip 'TestAccNewer|TestAccFiveHundredStreams|TestAccThreeNodes|TestAccKilledControlPlane'
}

# $1: broker nodes; $2: what to run with the address and a token of a new stack in the environment, and PENSTOCK_TEST_STACK as
# the command that stops and starts parts of it.
on_a_stack() {
  local home code=0 variables
  need_java; build_all
  home=$(mktemp -d "${TMPDIR:-/tmp}/penstock-terraform.XXXXXX")
  printf '#!/bin/sh\nexec "%s/bin/java" -Xmx384m -Dpenstock.root="%s" -jar "%s" "$@" --home "%s"\n' "$JAVA_HOME" "$ROOT" "$STACK_JAR" "$home" >"$home.sh"
  chmod +x "$home.sh"
  (stack up --home "$home" --ports random --nodes "$1") >&2
  variables=$(stack token --home "$home" 2>/dev/null) && eval "$variables" && PENSTOCK_TEST_STACK=$home.sh "$2" || code=1
  (stack down --home "$home") >&2
  rm -f "$home.sh"
  [ "$code" -ne 0 ] || rm -rf "$home"
  [ "$code" -eq 0 ] || die "acceptance tests failed; the stack's logs are in $home/logs"
}

# The provider with a real Terraform against the stack of PENSTOCK_ENDPOINT. $1: the Terraform; the rest goes to go test.
acceptance() {
  local terraform=$1; shift
  (cd "$ROOT/terraform" && TF_ACC=1 TF_ACC_TERRAFORM_PATH=$terraform "$GO" test -vet=off -count=1 -timeout 60m -parallel 4 "$@" ./acceptance/...)
}

# The modules whose tests name the tag $1, separated by commas. Maven would load every test class of the others to find none.
tagged_modules() {
  (cd "$ROOT" && grep -rlF --include='*.java' --exclude-dir={target,node_modules} "Tag(\"$1\")" -- */) |
    sed -n 's|/src/test/java/.*||p' | sort -u | paste -sd, -
}

# They wait for processes most of the time: two classes at a time.
suite_wire() {
  short_lived_nodes; install_go_tools; need_installed
  mvn_run --fail-at-end -Dquick -DforkCount=2 -Dtest.included.tags=wire -Dtest.excluded.tags="faults${GATE:+,long}" \
    -pl "$(tagged_modules wire)" surefire:test
}

# Runs fewer cycles than the tests' defaults to keep the gate short; each run has a new random seed.
# In a mount namespace of its own: a disk that was cut must not stay mounted in somebody else's.
suite_faults() {
  local apart=
  short_lived_nodes; install_go_tools; install_fault_tools; need_installed; need_maven
  [ "$(id -u)" != 0 ] || apart="unshare -m --propagation private"
  (cd "$ROOT" && $apart "$MAVEN" -B --fail-at-end -Dquick -DforkCount=2 -Dtest.included.tags=faults -Dtest.excluded.tags=bench \
    -Dpenstock.crash.cycles=8 -Dpenstock.flips=10 -Dpenstock.chaos.seconds=15 -pl "$(tagged_modules faults)" surefire:test)
}

# Short runs: what they draw differs each time. The long ones are ./penstock chaos cluster.
suite_chaos() { with_networks chaos "$ROOT/penstock" chaos cluster --runs 2 --seconds 10; }

suite_upgrade() {
  . "$ROOT/tests/deploy/upgrade.sh"
  with_networks upgrade short_upgrade
}

# Runs a command that makes networks and disks for its nodes, or leaves the suite out. $1: the suite; the rest is the command.
with_networks() {
  if [ "$(id -u)" != 0 ]; then
    left_out "$1 needs root for its networks and disks"
    return 0
  fi
  install_fault_tools
  if ! has_networks; then
    left_out "$1 needs network namespaces, which this machine does not give"
    return 0
  fi
  short_lived_nodes
  "${@:2}"
}

# Whether networks of their own and rules in them can be had.
has_networks() {
  unshare -n -m sh -c 'ip link add penstock0 type veth peer name penstock1 && ip link set penstock0 up && nft add table inet penstock' >&2
}

suite_console() { build_console; (cd "$ROOT/web-console" && npm test && npx playwright test --project=journeys); }

suite_services() {
  build_all; short_lived_nodes
  e2e_tests control-plane
  e2e_tests billing,local-stack
}

# Runs the tests tagged e2e. It names their classes, because Quarkus builds an application for every test profile that JUnit
# discovers, even if tags exclude all its tests. $1: the modules, as A,B.
e2e_tests() {
  local module classes
  classes=$(for module in ${1//,/ }; do grep -rlF '@Tag("e2e")' "$ROOT/$module/src/test/java"; done | sed 's,.*/,,' | paste -sd, -)
  mvn_run -Dquick -pl "$1" -Dtest="$classes" -Dtest.included.tags=e2e -Dtest.excluded.tags= surefire:test
}

suite_connectors() {
  short_lived_nodes; need_installed
  mvn_run -Dquick -pl data-plane/connectors -Dtest.included.tags=connectors -Dtest.excluded.tags= surefire:test
}

suite_e2e() {
  install_go_tools; install_browser; install_clients; build_all
  [ -z "$GATE" ] || short_lived_nodes
  (cd "$ROOT/tests/e2e" && npm test)
}

suite_recovery() {
  . "$ROOT/tests/deploy/tools.sh"
  build_all; short_lived_nodes
  playwright_proof recovery
}

suite_regions() {
  install_go_tools; install_browser; install_clients; build_all
  (short_lived_nodes && mvn_run -Dquick -pl data-plane/server -Dtest.included.tags=regions -Dtest.excluded.tags= surefire:test)
  (cd "$ROOT/tests/e2e" && npm run regions)
}

suite_shots() {
  install_go_tools; install_browser; install_clients; build_all
  (cd "$ROOT/tests/e2e" && npm run shots)
}

# Arguments: the parts to run; default all. Each runs in a shell of its own.
suite_deploy() {
  local part failed= code
  . "$ROOT/tests/deploy/tools.sh"
  [ $# -gt 0 ] || set -- $(cd "$ROOT/tests/deploy" && sed -n 's/^prove_\([a-z]*\)() .*/\1/p' ./*.sh)
  for part in "$@"; do
    [ -f "$ROOT/tests/deploy/$part.sh" ] || die "the suite deploy has no part \"$part\""
    set +e
    (set -e; . "$ROOT/tests/deploy/$part.sh"; "prove_$part")
    code=$?
    set -e
    [ "$code" -eq 0 ] || failed="$failed $part"
  done
  [ -z "$failed" ] || die "failed parts of deploy:$failed"
}

# $1: a suite, or "suite:part".
start_suite() {
  case $1 in
    deploy:*) suite_deploy "${1#*:}" ;;
    *) "suite_$1" ;;
  esac
}

# Tagged suites run on what `quick` compiled.
need_installed() {
  [ -d "$ROOT/data-plane/server/target/test-classes" ] || mvn_run -q -Dquick -DskipTests install
  build_server
}

# How a suite ended. $1: its name; $2: its exit code.
ended() {
  [ "$2" -eq 0 ] || { FAILED="$FAILED $1"; say "=== $1 FAILED"; }
}

# What a failed suite said from its first complaint on, or else at its end. $1: its name.
complaint() {
  local said
  said=$(sed $'s/\e\\[[0-9;]*m//g' "$LOGS/$1" | grep -avE '^[[:space:]]*(at |$)' | cut -c1-240) || true
  say "=== why $1 failed; all it said is in $LOGS/$1"
  grep -aE -m1 -A45 '^\[ERROR\]|^ +1\) |^ *(--- )?FAIL' <<<"$said" >&2 || tail -n 45 <<<"$said" >&2
}

# The failed tests of a suite and their first errors, in a few lines. $1: its name.
failed_tests() {
  sed $'s/\e\\[[0-9;]*m//g' "$LOGS/$1" |
    grep -aE -m8 '^\[ERROR\]   [A-Z]|^ +[0-9]+\) |^ +(Error:|Expected|Received|Locator:|> +[0-9]+ \|)|^ *(--- )?FAIL' |
    cut -c1-200 | sed "s/^ */$1: /" >&2 || true
}

# Runs one suite and records its exit code and its seconds. No suite is run inside `if` or `||`: that would switch errexit
# off within it.
timed_suite() {
  local began=$SECONDS
  (set -e; start_suite "$1")
  echo "$? $((SECONDS - began))" >"$LOGS/$1.result"
}

# Runs, in turn, those of the suites that the other lane has not taken.
lane() {
  local suite
  for suite in "$@"; do
    if mkdir "$LOGS/$suite.taken" 2>/dev/null; then timed_suite "$suite" >"$LOGS/$suite" 2>&1; fi
  done
}

# Builds before parallel suites start, because two Maven builds in one checkout break each other. $1: the suites, as A+B.
build_for_group() {
  case +$1+ in
    *+quick+*) ;; # quick runs the build itself
    *+wire+* | *+services+* | *+connectors+* | *+faults+* | *+acceptance+* | *+e2e+* | *+recovery+* | *+upgrade+* | *+chaos+* | *+shots+* | *+regions+* | *+terraform+* | *+deploy*) build_all ;;
  esac
}

# $1: a suite, or several as "one+other+third", which run two at a time in that order. The output of the first is shown as it
# comes, that of the others at the end.
run_suite() {
  local first=${1%%+*} others suite beside code seconds
  others=${1#"$first"}
  say "=== $1, after $((SECONDS / 60)) min $((SECONDS % 60)) s"
  set +e
  rm -rf "$LOGS"/*.taken
  # If the build fails, the suites that need it fail too and report it.
  [ -z "$others" ] || (set -e; build_for_group "$1")
  lane ${others//+/ } &
  beside=$!
  timed_suite "$first" > >(tee "$LOGS/$first") 2>&1
  lane ${others//+/ }
  wait "$beside"
  for suite in ${1//+/ }; do
    [ "$suite" = "$first" ] || { say "=== $suite"; cat "$LOGS/$suite"; }
    read -r code seconds <"$LOGS/$suite.result" || code=1
    ended "$suite" "$code"
    TOOK="$TOOK $suite $seconds,"
  done
  set -e
}

run_suites() {
  local suite
  FAILED= TOOK= GATE=
  case ${1:-} in -h | --help) suite_help; return 0 ;; esac
  # The first group needs no Java build and uses the core that the build often leaves free.
  # Wire starts when the browser suites end: its dozens of busy threads make their requests time out.
  # Chaos and upgrade run alone: they add network interfaces, which makes a browser drop its requests.
  if [ $# -eq 0 ]; then
    set -- quick+lint+console+provider e2e+services+recovery+acceptance+wire+connectors+faults chaos upgrade
    GATE=true
    export MAVEN_ARGS="-Dtest.sample=5 ${MAVEN_ARGS:-}"
  fi
  for suite in ${*//+/ }; do
    case " $SUITES " in *" ${suite/#deploy:*/deploy} "*) ;; *) say "penstock: there is no suite \"$suite\""; suite_help >&2; exit 2 ;; esac
  done
  LOGS=$(mktemp -d "${TMPDIR:-/tmp}/penstock-test.XXXXXX")
  touch "$LOGS/started"
  prepare_suites ${*//+/ }
  tune_jvms
  for suite in "$@"; do run_suite "$suite"; done
  # Once more at the end, where it is looked for, and which may be all that is kept of a long output.
  for suite in $FAILED; do complaint "$suite"; done
  for suite in $FAILED; do failed_tests "$suite"; done
  say "Seconds:${TOOK%,}"
  finish_run "$LOGS" "$FAILED" "$*" "$(for suite in $SUITES; do [[ " ${*//+/ } " == *" $suite "* ]] || printf ' %s' "$suite"; done)"
}
