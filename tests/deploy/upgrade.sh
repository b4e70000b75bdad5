# shellcheck shell=bash
# Sourced by ./penstock: rolling upgrades of a cluster under load, and services of two releases on one database.

# The whole hash, because git fetches no abbreviated one.
PREVIOUS_RELEASE=46cede618971e8b35e3d22ae6802c363548b60bb

release_home() { printf '%s' "$CACHE/releases/${1:0:8}"; }
release_server() { printf '%s' "$(release_home "$1")/data-plane/server/target/dist/nats-server"; }

# Whether the clone has a commit. A shallow clone fetches it from its origin.
has_commit() {
  git -C "$ROOT" cat-file -e "$1^{commit}" 2>/dev/null && return 0
  [ "$(git -C "$ROOT" rev-parse --is-shallow-repository 2>/dev/null)" = true ] && git -C "$ROOT" fetch -q --depth 1 origin "$1"
}

# $1: the commit; $2: the Maven modules.
is_built() { grep -qsF "$2" "$(release_home "$1")/.modules"; }

# Builds a commit of this repository into the cache, once. $1: the commit; $2: the Maven modules.
build_release() {
  local home
  home=$(release_home "$1")
  if is_built "$1" "$2"; then return 0; fi
  has_commit "$1" || die "commit $1 is not in this clone. Fetch the whole history: git fetch --unshallow"
  say "Building release $1 …"
  need_maven
  rm -rf "$home"
  mkdir -p "$home"
  # Modules depend on each other's test jars. Without the test sources these are empty and quick to build.
  git -C "$ROOT" archive "$1" | tar -x -C "$home" --exclude='*/src/test'
  # Not `install`: that would replace this checkout's artifacts in the local repository. The enforcer would ask for the console.
  (cd "$home" && PENSTOCK_AOT=off "$MAVEN" -B -q -Dquick -DskipTests -Denforcer.skip -pl "$2" -am package) >&2 ||
    die "release $1 does not build"
  printf '%s\n' "$2" >"$home/.modules"
}

# The gate's case: only the nodes.
short_upgrade() {
  if ! is_built "$PREVIOUS_RELEASE" data-plane/server && ! has_commit "$PREVIOUS_RELEASE"; then
    left_out "upgrade needs a git clone, to build the last release"
    return 0
  fi
  build_server
  build_release "$PREVIOUS_RELEASE" data-plane/server
  "$ROOT/penstock" chaos rolling --previous "$(release_server "$PREVIOUS_RELEASE")" --mixed-seconds 3
}

prove_upgrade() {
  build_all
  build_release "$PREVIOUS_RELEASE" data-plane/server,account-service/service,control-plane,billing
  "$ROOT/penstock" chaos rolling --previous "$(release_server "$PREVIOUS_RELEASE")"
  mvn_run -Dquick -pl local-stack -Dtest=MixedReleasesTest -Dtest.excluded.tags= \
    -Dpenstock.previous="$(release_home "$PREVIOUS_RELEASE")" test
}
