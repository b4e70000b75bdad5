# shellcheck shell=bash
# Sourced by ./penstock: reads scripts/tiers.txt and chooses the suites of a run.

SHARDS=28

# Prints the rows of a section of the table, without spaces around the cells. $1: the section.
table_rows() {
  sed -n "/^\[$1\]/,/^\[/p" "$ROOT/scripts/tiers.txt" | sed -E '/^([[#]|$)/d; s/ *\| */|/g'
}

# $1: a suite, or SUITE:PART; $2: the number of the column.
suite_cell() { table_rows suites | awk -F'|' -v name="${1%%:*}" -v column="$2" '$1 == name { print $column }'; }

# $1: a pattern for the tiers, such as 'default|1'.
tier_suites() { table_rows suites | awk -F'|' -v tiers="(^| )($1)( |\$)" '$2 ~ tiers { print $1 }'; }

# The tier in which a suite runs now: the shard of this run, or else its first. Checks may run beside the default tier. $1: the suite.
running_tier() { echo "${RUNNING_SHARD:-$(suite_cell "$1" 2 | cut -d' ' -f1 | sed s/check/default/)}"; }

# Prints which part of a suite this run takes, such as 2/3. Outside a shard it is 1/1. $1: the suite.
suite_part() {
  suite_cell "$1" 2 | awk -v shard="${RUNNING_SHARD:-}" '{ part = "1/1"; for (i = 1; i <= NF; i++) if ($i == shard) part = i "/" NF; print part }'
}

# Keeps this run's part of the lines on standard input. $1: the suite.
lines_of_part() { LC_ALL=C sort -u | awk -v part="$(suite_part "$1")" 'BEGIN { split(part, p, "/") } (NR - 1) % p[2] + 1 == p[1]'; }

# Prints the values of a suite's selectors of one kind, separated by commas. $1: the suite; $2: the kind, such as tag.
suite_selectors() { suite_cell "$1" 4 | tr ' ' '\n' | sed -n "s/^$2://p" | paste -sd, -; }

# Prints the suites that names stand for, once each and in the order of the table. Arguments: suites and groups.
resolve_suites() {
  local name members wanted=''
  for name in "$@"; do
    members=$(table_rows groups | awk -F'|' -v name="$name" '$1 == name { print $2 }')
    case $name in
      deploy:*) grep -qs "^prove_${name#*:}()" "$ROOT/tests/deploy/${name#*:}.sh" || usage_error "the suite deploy has no part \"${name#*:}\"" ;;
      containers:*) [ -f "$ROOT/tests/e2e/containers/${name#*:}.containers.ts" ] || usage_error "the suite containers has no part \"${name#*:}\"" ;;
      *) [[ $name != *:* && -n $members$(suite_cell "$name" 1) ]] || usage_error "there is no suite \"$name\"" ;;
    esac
    wanted+=" ${members:-$name}"
  done
  for name in $(tier_suites '.*'); do
    if [[ "$wanted " == *" $name "* ]]; then echo "$name"; else tr ' ' '\n' <<<"$wanted" | sed -n "/^$name:/p" | sort -u; fi
  done
}

# Prints the suites from one on. $1: the first suite to keep; the rest are suites.
suites_from() {
  local first
  first=$(resolve_suites "$1") || exit
  [[ " ${*:2} " == *" ${first%%$'\n'*} "* ]] || usage_error "--from names \"$1\", which is not part of this run"
  printf '%s\n' "${@:2}" | sed -n "/^${first%%$'\n'*}\$/,\$p"
}

# Prints the suites and groups that the paths on standard input select.
suites_for_paths() {
  local rows path patterns suites pattern globs
  rows=$(table_rows paths)
  while IFS= read -r path; do
    while IFS='|' read -r patterns suites; do
      read -ra globs <<<"$patterns"
      for pattern in "${globs[@]}"; do
        # shellcheck disable=SC2053 # the table holds patterns
        if [[ $path == $pattern ]]; then echo "$suites" && continue 3; fi
      done
    done <<<"$rows"
    tier_suites 'check|default|[0-9]+'
  done | tr ' ' '\n' | sort -u
}

# Prints the paths that differ from the commit where this branch left another, with uncommitted and new files.
# $1: that branch or commit; by default the upstream branch, or else main.
changed_paths() {
  local since=${1:-} base
  git -C "$ROOT" rev-parse -q --verify HEAD >/dev/null 2>&1 || die "test changed needs a git clone."
  [ -n "$since" ] || since=$(git -C "$ROOT" rev-parse --abbrev-ref '@{upstream}' 2>/dev/null) || since=main
  base=$(git -C "$ROOT" merge-base HEAD "$since" 2>/dev/null) || usage_error "\"$since\" is no branch or commit of this clone"
  say "Changes since $since (${base:0:8})."
  git -C "$ROOT" -c core.quotePath=false diff --name-only --no-renames "$base"
  git -C "$ROOT" -c core.quotePath=false ls-files --others --exclude-standard
}

# Sets TEST_SEED and TEST_SHARD from the commit, unless they are set.
choose_seed_and_shard() {
  local commit
  commit=$(git -C "$ROOT" rev-parse -q --verify HEAD 2>/dev/null) || commit=0
  TEST_SEED=${TEST_SEED:-$((16#${commit:0:8} % 1000000))}
  TEST_SHARD=${TEST_SHARD:-$((16#${commit:0:8} / 1000000 % SHARDS + 1))}
  [[ $TEST_SEED =~ ^[0-9]{1,6}$ ]] || usage_error "TEST_SEED is \"$TEST_SEED\", but must be a number from 0 to 999999"
  [[ $TEST_SHARD =~ ^[1-9][0-9]?$ && $TEST_SHARD -le $SHARDS ]] || usage_error "the shard is \"$TEST_SHARD\", but must be a number from 1 to $SHARDS"
  # Java would read a leading zero as octal.
  export TEST_SEED=$((10#$TEST_SEED))
}

usage_error() {
  say "penstock: $*; see ./penstock test --help"
  exit 2
}
