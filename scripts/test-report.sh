# shellcheck shell=bash
# Sourced by ./penstock: what a test run prints. LOGS holds each suite's output, and TEST_RUN the state of this run.

MAX_FAILURE_LINES=300

duration() { printf '%d min %02d s' $(($1 / 60)) $(($1 % 60)); }
suite_log() { printf '%s' "$LOGS/${1/:/-}.log"; }
plain_log() { sed $'s/\e\\[[0-9;]*m//g' "$(suite_log "$1")"; }

# Prints how many tests a suite has run so far, from the output of Surefire, Vitest, Playwright and Go. Skipped tests do not count.
count_tests() {
  plain_log "$1" | awk '
    # Surefire prints a line for each class, then the sum of the module.
    /^\[[A-Z]+\] Tests run: / { if (/ -- in /) classes += $4 - $10; else { total += $4 - $10; classes = 0 } }
    /^ +Tests +[0-9]/ { for (i = 3; i <= NF; i++) if ($i ~ /^(passed|failed)$/) total += $(i - 1) }
    /^ +(✓|✘) +[0-9]+ .*›/ || /^--- (PASS|FAIL): / { total++ }
    END { print total + classes }'
}

# Prints a phrase such as " with 12 tests", or nothing for none. $1: the number.
with_tests() {
  case $1 in
    0) ;;
    1) echo ' with 1 test' ;;
    *) echo " with $1 tests" ;;
  esac
}

# $1: a suite; $2: passed or FAILED; $3: its seconds; $4: its seconds of processor time; $5: its number of tests.
suite_line() { say "$(printf '  %-8s %-17s %11s  (processor %s)' "$2" "$1" "$(duration "$3")" "$(duration "$4")")$(with_tests "$5")"; }

# $1: the number of waiting suites; the rest are the running ones.
progress_line() {
  local suite running=''
  for suite in "${@:2}"; do running+=", $suite$(with_tests "$(count_tests "$suite")")"; done
  say "  … $(duration "$SECONDS"): running${running#,}; $1 waiting"
}

# Prints a failed suite's output from its first failure on, without Maven's progress and the stack frames of libraries.
show_failure() {
  local output failure
  output=$(plain_log "$1" | awk '!/^[[:space:]]*(at |=== [A-Z]+ |--- (PASS|SKIP)|$)/ || /at (io\.penstock|.*\.ts:)/' | cut -c1-1000)
  failure=$(sed -nE '/^\[ERROR\]|^ +1\) |^ *(--- )?FAIL|^ +[a-z_]+\.go:[0-9]+: |^panic:/,$p' <<<"$output" | sed '/^\[INFO\]/d')
  say ''
  say "--- $1 failed. Its whole output is in $(suite_log "$1")"
  if [ -z "$failure" ]; then
    tail -n 60 <<<"$output"
  elif [ "$(wc -l <<<"$failure")" -le "$MAX_FAILURE_LINES" ]; then
    echo "$failure"
  else
    # Test runners list all failed tests at the end.
    head -n $((MAX_FAILURE_LINES - 60)) <<<"$failure" && echo '[…]' && tail -n 60 <<<"$failure"
  fi >&2
}

# Prints the 20 slowest JUnit classes or Playwright files of a suite, with their seconds.
slowest_tests() {
  plain_log "$1" | awk '
    /Tests run: .* -- in / { for (i = 1; i < NF; i++) if ($i == "elapsed:") seconds[$NF] += $(i + 1) }
    /^ +(✓|✘) .*\([0-9.]+(ms|s|m)\)$/ && match($0, /[a-z-]+(\.[a-z]+)?\.ts/) {
      time = substr($NF, 2) + 0
      seconds[substr($0, RSTART, RLENGTH)] += $NF ~ /ms\)/ ? time / 1000 : $NF ~ /m\)/ ? time * 60 : time
    }
    END { for (name in seconds) printf "%7.1f s  %s\n", seconds[name], name }' | sort -rn | sed -n 1,20p
}

# Prints the command that runs these suites with this run's seed. $1: the suites.
repeat_command() { echo "TEST_SEED=$TEST_SEED ./penstock test $(xargs <<<"${1/compile/build}")"; }

# Prints the failures and the last lines of a run, and fails if a suite did. $1: the passed suites; $2: the failed ones;
# $3: the number of tests.
finish_run() {
  local passed=$1 failed=$2 suite omitted=nothing
  for suite in $failed; do show_failure "$suite"; done
  (check_skips "$TEST_RUN/started") || failed+=' skipped-tests'
  [ ! -s "$TEST_RUN/left-out" ] || omitted=$(paste -sd';' "$TEST_RUN/left-out")
  say ''
  say "Logs are in $LOGS"
  say "Suites: $(wc -w <<<"$passed") passed, $(wc -w <<<"$failed") failed"
  [ -z "$2" ] || say "To repeat: $(repeat_command "$2")"
  [ -z "$failed" ] || die "failed after $(duration "$SECONDS")$(with_tests "$3"):$failed. Left out: ${omitted//;/; }."
  say "Passed after $(duration "$SECONDS")$(with_tests "$3"). Left out: ${omitted//;/; }."
}
