# shellcheck shell=bash
# Sourced by ./penstock: a build step shows its progress and how long it took, and its output only if it fails.

# $1: what the step does; the rest is its command.
step() {
  local title=$1 began=$SECONDS log
  shift
  log=$(mktemp "${TMPDIR:-/tmp}/penstock-build.XXXXXX")
  say "$title …"
  if ! "$@" 2>&1 | tee "$log" | show_progress >&2; then
    tail -n 40 "$log" >&2
    die "$title failed; the whole output is in $log"
  fi
  rm -f "$log"
  say "  done after $((SECONDS - began)) s"
}

# Passes on the module that Maven has reached, and what the build says about start-up caches.
show_progress() {
  sed -unE -e 's/^\[INFO\] Building (.*) [0-9][^ ]* +\[([0-9]+\/[0-9]+)\]$/  [\2] \1/p' -e 's/^.*(AOT|start-up) cache.*$/  &/p'
}
