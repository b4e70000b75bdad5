# shellcheck shell=bash
# Sourced by ./penstock: rolling upgrades of a cluster under load, and services of two releases on one database.

FIRST_RELEASE=096f7c5
PREVIOUS_RELEASE=8a3009fa

# Builds a commit of this repository into the cache, once. $1: the commit; $2: the Maven modules.
build_release() {
  local home=$CACHE/releases/$1
  if [ "$(cat "$home/.modules" 2>/dev/null)" = "$2" ]; then return 0; fi
  git -C "$ROOT" cat-file -e "$1^{commit}" 2>/dev/null ||
    die "commit $1 is not in this clone. Fetch the whole history: git fetch --unshallow"
  say "Building release $1 …"
  need_maven
  rm -rf "$home"
  mkdir -p "$home"
  git -C "$ROOT" archive "$1" | tar -x -C "$home"
  # Not `install`: that would replace this checkout's artifacts in the local repository.
  (cd "$home" && PENSTOCK_AOT=off "$MAVEN" -B -q -Dquick -Dmaven.test.skip=true -pl "$2" -am package) >&2 ||
    die "release $1 does not build"
  printf '%s\n' "$2" >"$home/.modules"
}

prove_upgrade() {
  local release
  build_all
  build_release "$FIRST_RELEASE" data-plane/server
  build_release "$PREVIOUS_RELEASE" data-plane/server,account-service/service,control-plane,billing
  for release in "$FIRST_RELEASE" "$PREVIOUS_RELEASE"; do
    say "Rolling upgrade from $release …"
    "$ROOT/penstock" chaos rolling --previous "$CACHE/releases/$release/data-plane/server/target/dist/nats-server"
  done
  mvn_run -Dquick -pl local-stack -Dtest=MixedReleasesTest -Dtest.excluded.tags= \
    -Dpenstock.previous="$CACHE/releases/$PREVIOUS_RELEASE" test
}
