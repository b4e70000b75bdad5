# shellcheck shell=bash
# Sourced by ./penstock: cuts a release, or begins the next one.

UPGRADE_PAGE=docs/operations/upgrade.md
NEW_TAG=

release_help() {
  cat <<'HELP'
Usage: ./penstock release [--next VERSION]

Removes -SNAPSHOT from the version, dates the changelog, commits that and tags it. A second commit
writes the first one's hash into the changelog and the upgrade page, so do not rebase them.
Nothing is built or pushed.

  --next VERSION   after a release: commits VERSION-SNAPSHOT and a new heading in the changelog
HELP
}

# $1: the present version; $2: the new one.
set_version() {
  git ls-files -z pom.xml '*/pom.xml' | xargs -0 sed -i "/<artifactId>penstock-/{n;s|<version>$1<|<version>$2<|;}"
  sed -i -E "s/^(version|appVersion): .*/\1: $2/" deploy/helm/penstock/Chart.yaml
  sed -i "/\"name\": \"@penstock\/web-console\"/{n;s/: \".*\"/: \"${2%-SNAPSHOT}\"/;}" web-console/package{,-lock}.json
}

# $1: the present version.
cut_release() {
  local version=${1%-SNAPSHOT} today commit
  [ "$version" != "$1" ] || die "$version is already released. Begin the next release with --next VERSION."
  grep -qxF "## $version (unreleased)" CHANGELOG.md || die "CHANGELOG.md needs the heading \"## $version (unreleased)\"."
  grep -qF "| $version | not yet released |" "$UPGRADE_PAGE" || die "$UPGRADE_PAGE needs a row \"| $version | not yet released |\"."
  [ -z "$(git tag --list "v$version")" ] || die "the tag v$version already exists."
  today=$(date -u +%F)
  set_version "$1" "$version"
  sed -i "s/^## $version (unreleased)/## $version ($today)/" CHANGELOG.md
  sed -i "s/^| $version | not yet released |/| $version | \`v$version\` |/" "$UPGRADE_PAGE"
  git commit -qam "Release $version" -m "Programs and packages built from this commit report $version."
  git tag -am "Penstock $version" "v$version"
  NEW_TAG=v$version
  commit=$(git rev-parse --short=8 HEAD)
  sed -i "s/^## $version ($today)/## $version ($today, commit \`$commit\`)/" CHANGELOG.md
  sed -i "s/^| $version | \`v$version\` |/| $version | \`$commit\` |/" "$UPGRADE_PAGE"
  git commit -qam "Name the commit of $version" -m "A commit cannot contain its own hash."
  say "Released $version as $commit. Publish it with: git push --follow-tags"
}

# $1: the present version; $2: the next one.
begin_release() {
  [[ $1 != *-SNAPSHOT ]] || die "${1%-SNAPSHOT} is not released yet. Run ./penstock release first."
  [[ $2 =~ ^(0|[1-9][0-9]*)(\.(0|[1-9][0-9]*)){2}$ ]] || die "--next takes a version such as 1.2.0, not \"$2\"."
  printf '%s\n' "$1" "$2" | sort -C -u -V || die "the next version must be above $1."
  set_version "$1" "$2-SNAPSHOT"
  sed -i "s/^## $1 (/## $2 (unreleased)\n\n&/" CHANGELOG.md
  sed -i "/^| $1 | /{p;s/^|[^|]*|[^|]*|/| $2 | not yet released |/;}" "$UPGRADE_PAGE"
  git commit -qam "Begin $2" -m "Later builds must not report the released version $1."
  say "The version is now $2-SNAPSHOT."
}

# Removes a failed run's tag and commits, and restores only the files that a release edits. $1: the commit before the run.
undo_release() {
  [ -z "$NEW_TAG" ] || git tag -d "$NEW_TAG" >/dev/null
  git reset -q "$1"
  git diff -z --name-only -- pom.xml '*/pom.xml' deploy/helm/penstock/Chart.yaml web-console/package{,-lock}.json CHANGELOG.md "$UPGRADE_PAGE" |
    xargs -0 -r git checkout -q --
  say "The clone is as it was before this command."
}

run_release() {
  local action=cut_release
  case $#:${1:-} in
    0:) ;;
    1:--next=*) action=begin_release && set -- --next "${1#*=}" ;;
    2:--next) action=begin_release ;;
    1:-h | 1:--help) release_help; return ;;
    *) release_help >&2; exit 2 ;;
  esac
  cd "$ROOT" || exit
  [ -e .git ] || die "a release needs a git clone."
  [ -z "$(git status --porcelain)" ] || die "commit or remove your changes first; git status lists them."
  [ "$(git branch --show-current)" = main ] || die "releases are made on the branch main."
  git var GIT_COMMITTER_IDENT >/dev/null || die "git needs user.name and user.email to commit."
  git update-index --force-write-index || die "git cannot write its index (see above)."
  # shellcheck disable=SC2064 # the commit is the one before the release
  trap "undo_release $(git rev-parse HEAD)" EXIT
  "$action" "$(pom_value version)" "${2:-}"
  trap - EXIT
}
