# Sourced by ./penstock: the test suites.
. "$ROOT/scripts/tools.sh"
. "$ROOT/scripts/terraform.sh"
. "$ROOT/scripts/lint.sh"
. "$ROOT/scripts/manual.sh"
. "$ROOT/scripts/skips.sh"
. "$ROOT/scripts/junit.sh"

# Most of the provider's time goes to the tests that start Terraform. Of those, this runs the ones that the table names.
suite_provider-core() {
  local names
  need_go; install_terraform
  names=$(suite_selectors provider-core go)
  cd "$ROOT/terraform"
  "$GO" test -vet=off -count=1 -v $("$GO" list ./... | grep -vE '/(provider|acceptance)$')
  TF_ACC= TF_ACC_TERRAFORM_PATH=$TERRAFORM "$GO" test -vet=off -count=1 -v -run "^(${names//,/|})\$" ./internal/provider ./acceptance
}

suite_provider() { provider_gates; provider_unit; }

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
  (cd "$ROOT/terraform" && TF_ACC= TF_ACC_TERRAFORM_PATH=${1:-$TERRAFORM} "$GO" test -vet=off -count=1 -v -timeout 30m ./...)
}

# Checks that the provider's pages match its schemas. It generates them in a copy, because newer pages would make
# another suite rebuild the console and the services.
provider_docs() {
  local copy=$TOOLS/provider-docs
  rm -rf "$copy" && cp -Rp "$ROOT/terraform" "$copy"
  (cd "$copy" && PATH=$(dirname -- "$TERRAFORM"):$PATH "$GO" generate ./... >/dev/null) || die "the provider's pages could not be generated"
  diff -r "$ROOT/terraform/docs" "$copy/docs" >&2 && return
  rm -r "$ROOT/terraform/docs" && cp -R "$copy/docs" "$copy/templates" "$ROOT/terraform"
  die "the provider's pages were not up to date; they are now: commit terraform/docs and terraform/templates"
}

# For suites that start many nodes which live for seconds: the optimising compiler would take more time than it gives
# back, and so would most inlining. Long chaos and benchmarks run nodes as they are shipped.
short_lived_nodes() {
  export PENSTOCK_BROKER=${PENSTOCK_BROKER:-$SERVER_DIST/nats-server}
  # Bytecode is verified in the unit tests. At its own address, the start-up cache is mapped without being rewritten.
  local flags="-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:ArchiveRelocationMode=0"
  export PENSTOCK_JAVA_OPTS="$flags -Dpenstock.noWarmUp=true ${PENSTOCK_JAVA_OPTS:-}"
  export PENSTOCK_CONNECTORS_RUNNER_JAVA_OPTS=${PENSTOCK_CONNECTORS_RUNNER_JAVA_OPTS:-$flags}
}

# For a local stack: what testkit's launcher gives the nodes of Java tests.
strict_nodes() { export PENSTOCK_JAVA_OPTS="-ea:io.penstock... -Dpenstock.jetstream.loops=3 ${PENSTOCK_JAVA_OPTS:-}"; }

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
  short_lived_nodes; strict_nodes; need_go; install_terraform; install_go_tools
  on_a_stack 1 acceptance_newest
}

acceptance_newest() {
  local names
  names=$(sed -n 's/^func \(Test[^(]*\)(.*/\1/p' "$ROOT"/terraform/acceptance/*_test.go | lines_of_part acceptance | paste -sd'|' -)
  acceptance "$TERRAFORM" -run "^($names)\$" -skip 'TestAccFiveHundredStreams|TestAccThreeNodes|TestAccKilledControlPlane'
}

suite_terraform() {
  provider_gates; install_terraform; install_old_terraform; install_go_tools; provider_docs
  provider_unit "$TERRAFORM_1_11"; provider_unit "$TERRAFORM"
  strict_nodes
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
  trap '(stack down --home "$home") >&2; exit 130' INT
  (stack up --home "$home" --ports random --nodes "$1") >&2
  variables=$(stack token --home "$home" 2>/dev/null) && eval "$variables" && PENSTOCK_TEST_STACK=$home.sh "$2" || code=1
  (stack down --home "$home") >&2
  trap - INT
  rm -f "$home.sh"
  ! grep -aE '\[(ERR|FTL)\]|AssertionError' "$home"/logs/node*.log || { say "A node logged the errors above."; code=1; }
  [ "$code" -ne 0 ] || rm -rf "$home"
  [ "$code" -eq 0 ] || die "acceptance tests failed; the stack's logs are in $home/logs"
}

# The provider with a real Terraform against the stack of PENSTOCK_ENDPOINT. $1: the Terraform; the rest goes to go test.
acceptance() {
  local terraform=$1; shift
  (cd "$ROOT/terraform" && TF_ACC=1 TF_ACC_TERRAFORM_PATH=$terraform "$GO" test -vet=off -count=1 -v -timeout 60m -parallel 4 "$@" ./acceptance/...)
}

# They wait for processes most of the time: two classes at a time.
# A part names the classes that it leaves out, so one that only inherits its tag still runs.
suite_wire() {
  local classes others
  short_lived_nodes
  classes=$(test_sources -F '@Tag("wire")' | sed 's,.*/,,')
  others=$(grep -vxFf <(lines_of_part wire <<<"$classes") <<<"$classes" | sed 's,^,**/,' | paste -sd, -) || true
  tagged_tests wire -DforkCount=2 -Dtest.excluded.tags=faults ${others:+"-Dsurefire.excludes=**/*\$*,$others"}
}

suite_wire-core() {
  short_lived_nodes
  named_tests "$(suite_selectors wire-core class)" -DforkCount=2
}

suite_accounts-core() {
  short_lived_nodes
  named_tests "$(suite_selectors accounts-core class)"
}

# Runs fewer cycles than the tests' defaults to keep the gate short.
# In a mount namespace of its own: a disk that was cut must not stay mounted in somebody else's.
suite_faults() {
  local apart=
  short_lived_nodes; install_go_tools; install_fault_tools; need_maven
  [ "$(id -u)" != 0 ] || apart="unshare -m --propagation private"
  (cd "$ROOT" && $apart "$MAVEN" -B --fail-at-end -Dquick -DforkCount=2 -Dtest.included.tags=faults -Dtest.excluded.tags=bench \
    -Dpenstock.crash.cycles=8 -Dpenstock.flips=10 -Dpenstock.chaos.seconds=15 -pl "$(tagged_modules faults)" surefire:test)
}

# Short runs, drawn from the seed. The long ones are ./penstock chaos cluster and ./penstock chaos operator.
suite_chaos() { with_networks chaos chaos_runs; }

# A run of any kind, kills or power cuts with hundreds of streams, then pauses, a hung disk and a bad link under the check of linearizable reads.
chaos_runs() {
  "$ROOT/penstock" chaos cluster --runs 1 --seconds 10 --seed "$TEST_SEED" &&
    "$ROOT/penstock" chaos cluster --small-streams 300 --fault F1,F2,F8,F9 --runs 1 --seconds 10 --seed "$TEST_SEED" &&
    "$ROOT/penstock" chaos cluster --workload W4 --fault F15,F16,F17 --runs 3 --seconds 10 --seed "$TEST_SEED" &&
    "$ROOT/penstock" chaos objects --rounds 2 --puts 80
}

suite_operator() { short_lived_nodes; "$ROOT/penstock" chaos operator --runs 2 --seed "$TEST_SEED"; }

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

suite_console-unit() { (cd "$ROOT/web-console" && npm run unit); }

suite_console-browser() { (cd "$ROOT/web-console" && npx playwright test --project=journeys); }

suite_services() { short_lived_nodes; classes_tagged e2e services; }

suite_connectors() { short_lived_nodes; tagged_tests connectors -Dtest.excluded.tags=; }

suite_journey() {
  short_lived_nodes; install_terraform; build_provider
  (cd "$ROOT/tests/e2e" && npx playwright test --project=journeys "$(suite_selectors journey file)")
}

suite_e2e() {
  install_go_tools; install_nsc; install_browser; install_clients; short_lived_nodes; install_terraform; build_provider
  (cd "$ROOT/tests/e2e" && npx playwright test --project=journeys --shard="$(suite_part e2e)")
}

suite_recovery() {
  . "$ROOT/tests/deploy/tools.sh"
  need_go; build_all; short_lived_nodes
  playwright_proof recovery
}

suite_regions() {
  install_go_tools; install_browser; install_clients; build_all; short_lived_nodes
  tagged_tests regions -Dtest.excluded.tags=
  (cd "$ROOT/tests/e2e" && npm run regions)
}

suite_workers() {
  install_go_tools; install_browser; install_clients; short_lived_nodes
  (cd "$ROOT/tests/e2e" && npx playwright test --project=workers)
}

suite_applications() {
  install_go_tools; install_browser; install_clients; short_lived_nodes
  mvn_run -q -Dquick -f tests/e2e/applications/java/pom.xml compile dependency:build-classpath \
    -DincludeScope=runtime -Dmdep.outputFile=target/classpath
  # Each test signs a tenant up, and a fast machine does that more often than one address may.
  (cd "$ROOT/tests/e2e" && PENSTOCK_RATE_LIMIT_FACTOR=10 npx playwright test --project=applications --shard="$(suite_part applications)")
}

suite_snippets() {
  install_go_tools; install_nsc; install_browser; install_browser_driver; short_lived_nodes; install_terraform; build_provider
  require python prometheus unzip; need_maven
  PATH=${MAVEN%/*}:$PATH
  (cd "$ROOT/tests/e2e" && PENSTOCK_RATE_LIMIT_FACTOR=10 npx playwright test --project=snippets --shard="$(suite_part snippets)")
}

suite_shots() {
  install_go_tools; install_browser; install_clients; build_all
  (cd "$ROOT/tests/e2e" && npm run shots)
}

suite_containers() {
  . "$ROOT/tests/containers/suite.sh"
  test_containers "$@"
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

# Runs one suite in this process. $1: a suite, or "suite:part".
raw_suite() {
  export -n TEST_RUN
  export PATH=$TOOL_BIN:$PATH
  export MAVEN_ARGS="-Dtest.seed=$TEST_SEED -Dtest.sample=${TEST_SAMPLE:-1} ${MAVEN_ARGS:-}"
  tune_jvms
  if needs_build "$1"; then need_java; fi
  # `up` compiles no tests.
  if needs_build "$1" && [ ! -e "$ALL_STAMP" ]; then build_all; fi
  case $1 in
    containers:* | deploy:*) "suite_${1%%:*}" "${1#*:}" ;;
    *) declare -F "suite_$1" >/dev/null || usage_error "there is no suite \"$1\""; "suite_$1" ;;
  esac
}
