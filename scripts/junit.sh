# shellcheck shell=bash
# Sourced by ./penstock: the Java build of a test run, and the suites that select JUnit classes.

suite_build() {
  local checked=$ROOT/target/.checked unchecked=()
  build_console
  # If a check fails, the next command must rebuild the classes that are removed here.
  rm -f "$STACK_STAMP" "$ROOT/data-plane/target/.stamp"
  remove_stale_test_classes
  # The compiler skips classes that are up to date, so those of a build without checks would never be checked.
  [ ! -e "$checked" ] || unchecked=(-newer "$checked")
  find "$ROOT" -name node_modules -prune -o -path '*/target/*classes/*.class' "${unchecked[@]}" -print0 | xargs -0 -r rm -f
  # This build runs long enough to gain from the optimising compiler, if that takes only the hottest methods.
  MAVEN_OPTS="-XX:TieredStopAtLevel=4 -XX:MaxInlineLevel=5 -XX:InlineSmallCode=700 -XX:FreqInlineSize=100 \
    -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 ${MAVEN_OPTS:-}" \
    mvn_run --fail-at-end -T 2 -DskipTests install
  all_built
  mkdir -p "$ROOT/target" && touch "$checked"
}

# Builds without checks. Unlike ./penstock build, it also notices a changed test.
suite_compile() {
  expire_build
  build_all
}

# Prints the test sources that match, relative to the root. Arguments: those of grep.
test_sources() {
  (cd "$ROOT" && grep -rl --include='*.java' --exclude-dir={target,node_modules} "$@" -- */) | grep /src/test/java/
}

modules_of() { sed 's|/src/test/java/.*||' | sort -u | paste -sd, -; }

# Runs compiled tests. $1: the modules, as A,B; the rest goes to Maven. A failed module does not keep those that use it from running.
surefire() {
  local log code=0
  log=$(mktemp "${TMPDIR:-/tmp}/penstock-surefire.XXXXXX")
  mvn_run --fail-never -Dquick -pl "$1" "${@:2}" surefire:test | tee "$log" || code=1
  grep -aq 'BUILD SUCCESS' "$log" && grep -aqE 'Tests run: [1-9]' "$log" || code=1
  rm "$log"
  return "$code"
}

# Runs the untagged tests of the folders that the table gives a suite. $1: the suite.
untagged_tests() {
  local folders
  folders=$(suite_selectors "$1" untagged)
  surefire "$(test_sources -F '@Test' | grep -E "^(${folders//,/|})/" | modules_of)"
}

# $1: the tag; the rest goes to Maven. It names the modules, because Maven would load every class of the others to find none.
tagged_tests() { surefire "$(tagged_modules "$1")" -Dtest.included.tags="$1" "${@:2}"; }
tagged_modules() { test_sources -F "@Tag(\"$1\")" | modules_of; }

# Like tagged_tests, but names the classes too: Quarkus builds an application for every test profile that JUnit discovers,
# even if tags exclude all its tests. It runs this shard's part of the classes. $1: the tag; $2: the suite.
classes_tagged() {
  local sources
  sources=$(test_sources -F "@Tag(\"$1\")" | lines_of_part "$2")
  surefire "$(modules_of <<<"$sources")" -Dtest.included.tags="$1" -Dtest.excluded.tags= \
    -Dtest="$(awk -F/ '{ print $NF }' <<<"$sources" | paste -sd, -)"
}

# $1: classes, as A,B; the rest goes to Maven.
named_tests() { surefire "$(test_sources -E "class (${1//,/|}) " | modules_of)" -Dtest="$1" -Dtest.excluded.tags= "${@:2}"; }

suite_unit-node() { untagged_tests unit-node; }
suite_unit-services() { untagged_tests unit-services; }
suite_generated() { classes_tagged generated generated; }
