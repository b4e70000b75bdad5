# shellcheck shell=bash
# Sourced by ./penstock: the commands `test` and `check`. They choose suites, install their tools and run them two at a time.
# shellcheck source=scripts/test-plan.sh
. "$ROOT/scripts/test-plan.sh"
# shellcheck source=scripts/test-report.sh
. "$ROOT/scripts/test-report.sh"

LANES=2
PROGRESS_SECONDS=30
# The default command runs one in this many of the generated cases.
SAMPLE=16

test_help() {
  cat <<'HELP'
Usage: ./penstock test                  the default tier: every module, and four journeys on a real stack
       ./penstock test changed [REF]    what the changes since REF select; by default since the upstream branch or main
       ./penstock test shard [1-18]     a part of the other suites; CI runs one after the default tier
       ./penstock test all              everything, with the suites of ./penstock check; containers and deploy need root
       ./penstock test SUITE ...        these suites; deploy:NAME is the part tests/deploy/NAME.sh,
                                        and containers:NAME is tests/e2e/containers/NAME.containers.ts

  --from SUITE   leaves out the suites before this one, to resume a run
  --list         prints the suites instead of running them
  --raw SUITE    runs one suite with its output on the terminal, on the present build and tools

The commit chooses the seed and the shard; TEST_SEED and TEST_SHARD set them. Only the default command samples generated cases.
A suite or test that lacks a tool or a right is left out and named in the last line. With CI=true it fails the run.

HELP
  table_rows suites | awk -F'|' '{ printf "  %-16s %-13s %s\n", $1, ($2 ~ /^[0-9]/ ? "shard " $2 : $2), $5 }'
  table_rows groups | awk -F'|' '{ printf "  %-16s %-13s %s\n", $1, "group", $2 }'
}

# Prints the suites that the command line asks for.
chosen_suites() {
  local names
  case ${1:-}:$# in
    :0) tier_suites default ;;
    shard:[12]) tier_suites "$TEST_SHARD" ;;
    all:1) tier_suites '.*' ;;
    changed:[12])
      names=$(changed_paths "${2:-}" | suites_for_paths) || exit
      # shellcheck disable=SC2086 # a list of names
      resolve_suites $names
      ;;
    shard:* | all:* | changed:*) usage_error "too many arguments for \"$1\"" ;;
    *)
      read -ra names <<<"${*//[+,]/ }"
      [ "${#names[@]}" -gt 0 ] || usage_error "the name of the suite is empty"
      resolve_suites "${names[@]}"
      ;;
  esac
}

# Runs a command as the parent of the daemons that it starts, so that their processor time counts as its own.
adopting_daemons() {
  local prctl=157
  [ "$(uname -m)" = x86_64 ] || prctl=167
  if on_path perl; then perl -e 'syscall(0 + shift, 36, 1); exec @ARGV' "$prctl" "$@"; else "$@"; fi
}

# Runs a suite in a process of its own, then records its exit code, seconds and processor seconds.
timed_suite() {
  local TIMEFORMAT='%0R %0U %0S' code=0 seconds user system
  # The suite handles an interrupt, and this shell waits for it.
  trap : INT TERM
  { time adopting_daemons "$ROOT/penstock" test --raw "$1" </dev/null >"$(suite_log "$1")" 2>&1 || code=$?; } 2>"$TEST_RUN/$1.time"
  read -r seconds user system < <(tail -n 1 "$TEST_RUN/$1.time")
  echo "$code $seconds $((user + system))" >"$TEST_RUN/$1.result"
}

# Whether a suite can start now. Tiers run one after the other. $1: the suite; $2: the first suite that waits before it.
can_start() {
  local suite
  [ "${#RUNNING[@]}" -lt "$LANES" ] || return 1
  for suite in "${!RUNNING[@]}" ${2:+"$2"}; do
    [[ $suite = compile || $(running_tier "$suite") = "$(running_tier "$1")" ]] || return 1
    [[ ! -v RUNNING[$suite] || $(suite_cell "$suite" 3) != alone ]] || return 1
  done
  case $(suite_cell "$1" 3) in
    built) [[ ! -v RUNNING[build] && ! -v RUNNING[compile] ]] ;;
    alone) [ "${#RUNNING[@]}" = 0 ] ;;
  esac
}

needs_build() { [[ $(suite_cell "$1" 3) =~ built|alone ]]; }

# Starts waiting suites, in their order, until the lanes are full.
start_suites() {
  local suite still=()
  for suite in "${WAITING[@]}"; do
    if [[ "$FAILED " =~ \ (build|compile)\  ]] && needs_build "$suite"; then
      echo "$suite (the build failed)" >>"$TEST_RUN/left-out"
    elif can_start "$suite" "${still[0]:-}"; then
      : >"$(suite_log "$suite")"
      # With job control, the suite gets a process group of its own and does not ignore interrupts.
      set -m
      timed_suite "$suite" &
      set +m
      RUNNING[$suite]=$!
    else
      still+=("$suite")
    fi
  done
  WAITING=("${still[@]}")
}

# Prints a line for each suite that has ended.
collect_suites() {
  local suite code seconds processor tests
  for suite in "${!RUNNING[@]}"; do
    if kill -0 "${RUNNING[$suite]}" 2>/dev/null; then continue; fi
    unset "RUNNING[$suite]"
    read -r code seconds processor 2>/dev/null <"$TEST_RUN/$suite.result" || code=1 seconds=0 processor=0
    slowest_tests "$suite" >"$LOGS/${suite/:/-}.slowest"
    tests=$(count_tests "$suite")
    TESTS=$((TESTS + tests))
    if [ "$code" = 0 ]; then
      PASSED+=" $suite"
      suite_line "$suite" passed "$seconds" "$processor" "$tests"
    else
      FAILED+=" $suite"
      suite_line "$suite" FAILED "$seconds" "$processor" "$tests"
    fi
  done
}

signal_suites() {
  local suite
  for suite in "${!RUNNING[@]}"; do kill "-$1" -- "-${RUNNING[$suite]}" 2>/dev/null || true; done
}

interrupt_suites() {
  trap 'signal_suites KILL' INT TERM
  say "Stopping ${!RUNNING[*]}; a second interrupt kills them …"
  signal_suites INT
  wait || true
  say "Interrupted. To go on: $(repeat_command "$FAILED ${!RUNNING[*]} ${WAITING[*]}")"
  exit 130
}

# Waits until a suite has ended, and prints the progress meanwhile.
await_suite() {
  local running=${#RUNNING[@]} reported=$SECONDS
  while [[ $running -gt 0 && ${#RUNNING[@]} -eq $running ]]; do
    if [ $((SECONDS - reported)) -ge "$PROGRESS_SECONDS" ]; then
      progress_line "${#WAITING[@]}" "${!RUNNING[@]}"
      reported=$SECONDS
    fi
    sleep 0.2
    collect_suites
  done
}

# Prints the build that suites need, if any: the checked one if it is among them, or else a plain one.
build_for() {
  local suite
  [ "$1" != build ] || { echo build && return; }
  for suite in "$@"; do
    if needs_build "$suite"; then echo compile && return; fi
  done
}

begin_run() {
  declare -gA RUNNING=()
  LOGS=$ROOT/target/test-logs
  TEST_RUN=$(mktemp -d "${TMPDIR:-/tmp}/penstock-test.XXXXXX")
  export TEST_RUN
  # The build may still be running when the installation of a tool fails.
  trap 'signal_suites TERM; wait; rm -rf "$TEST_RUN"' EXIT
  mkdir -p "$LOGS" && touch "$TEST_RUN/started"
}

# $1: the suites, in the order of the table; $2: other suites whose tools to install.
# shellcheck disable=SC2086 # lists of suites
run_suites() {
  local suites build WAITING=() PASSED='' FAILED='' TESTS=0
  suites=$(runnable_suites $1)
  build=$(build_for $suites)
  say "Running $suites. Logs are in $LOGS"
  # The build starts first, so that the other tools are installed beside it.
  if [ -n "$build" ]; then
    prepare_suites build
    WAITING=("$build")
    start_suites
  fi
  read -ra WAITING <<<"${suites#build}"
  trap interrupt_suites INT TERM HUP
  prepare_suites $suites ${2:-}
  collect_suites
  while [ $((${#WAITING[@]} + ${#RUNNING[@]})) -gt 0 ]; do
    start_suites
    await_suite
  done
  trap - INT TERM HUP
  finish_run "$PASSED" "$FAILED" "$TESTS"
}

check_help() {
  cat <<'HELP'
Usage: ./penstock check [--with-test-tools]

Runs the formatters, linters and type checks. ./penstock test reuses the Java build, and ./penstock test NAME runs one of these parts.

HELP
  table_rows suites | awk -F'|' '$2 == "check" { printf "  %-18s %s\n", $1, $5 }'
  printf '\n  --with-test-tools  also installs the tools of the default tests and of the shard, during the build\n'
}

run_checks() {
  local later=''
  choose_seed_and_shard
  case $* in
    '') ;;
    --with-test-tools) later=$(tier_suites "default|$TEST_SHARD") ;;
    -h | --help) check_help; return ;;
    *) say "penstock: check does not take \"$*\"; see ./penstock check --help"; exit 2 ;;
  esac
  begin_run
  run_suites "$(tier_suites check)" "$later"
}

run_tests() {
  local words=() from='' list='' suites
  if [[ $# = 2 && $1 = --raw ]]; then
    choose_seed_and_shard
    raw_suite "$2"
    return
  fi
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) test_help; return ;;
      --from=*) from=${1#*=} ;;
      --from)
        [ -n "${2:-}" ] || usage_error "--from needs a suite"
        from=$2 && shift
        ;;
      --raw) usage_error "--raw takes one suite and nothing else" ;;
      --list) list=true ;;
      -*) usage_error "unknown option $1" ;;
      *) words+=("$1") ;;
    esac
    shift
  done
  [ "${words[0]:-}" != shard ] || TEST_SHARD=${words[1]:-${TEST_SHARD:-}}
  choose_seed_and_shard
  suites=$(chosen_suites "${words[@]}")
  # shellcheck disable=SC2086 # a list of suites
  [ -z "$from" ] || suites=$(suites_from "$from" $suites)
  [ -n "$suites" ] || { say "Nothing has changed, so there is nothing to test." && return; }
  [ -z "$list" ] || { echo "$suites" && return; }
  export TEST_SAMPLE=1 RUNNING_SHARD=
  case ${words[0]:-} in
    '') TEST_SAMPLE=$SAMPLE && say "Default tier, seed $TEST_SEED." ;;
    shard) RUNNING_SHARD=$TEST_SHARD && say "Shard $TEST_SHARD of $SHARDS, seed $TEST_SEED." ;;
    *) say "Seed $TEST_SEED." ;;
  esac
  begin_run
  [ -z "$from" ] || echo "the suites before $from" >>"$TEST_RUN/left-out"
  run_suites "$suites"
}
