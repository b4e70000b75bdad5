# shellcheck shell=bash
# Sourced by ./penstock: lists the dependencies that have a newer release, with each ecosystem's own tool.
# shellcheck source=scripts/tools.sh
. "$ROOT/scripts/tools.sh"
# shellcheck source=deploy/packaging/bom.sh
. "$ROOT/deploy/packaging/bom.sh"

OUTDATED_PARTS=(packaged maven npm go tools)

# The folders of the tracked files with the name $1.
folders_with() { git -C "$ROOT" ls-files -- "$1" "*/$1" | xargs -n 1 dirname; }

# Prints Maven's log, or shows its end and fails.
maven_log() {
  local log
  log=$(mvn_run -Dquick "$@" 2>&1) || { tail -n 20 <<<"$log" >&2; return 1; }
  printf '%s\n' "$log"
}

# $1: a goal of the versions plugin; the rest: Maven's options.
versions_log() {
  local lines
  # The second run finds the newest patch, which a newer line would hide.
  for lines in true false; do
    maven_log -Dversions.outputLineWidth=200 -DallowMajorUpdates=$lines -DallowMinorUpdates=$lines "org.codehaus.mojo:versions-maven-plugin:$1" "${@:2}" || return 1
  done
}

# Reads lines of "group artifact version" and prints those that have a newer release. The plugin looks up only what a POM names.
newer_artifacts() {
  local pom=$ROOT/target/outdated/pom.xml group artifact version
  mkdir -p "${pom%/*}"
  {
    echo "<project><modelVersion>4.0.0</modelVersion><artifactId>outdated</artifactId>
      <parent><groupId>io.penstock</groupId><artifactId>penstock-parent</artifactId>$(grep -m 1 '<version>' "$ROOT/pom.xml")
      <relativePath>../..</relativePath></parent><dependencies>"
    # The classifier keeps two versions of one library apart.
    while read -r group artifact version; do
      echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version><classifier>$version</classifier></dependency>"
    done
    echo "</dependencies></project>"
  } >"$pom"
  versions_log display-dependency-updates -f "$pom" -DprocessDependencyManagement=false -DprocessPluginDependencies=false \
    -DprocessPluginDependenciesInPluginManagement=false | sed -n 's/^\[INFO\] *\([^ ]*\) \.* *\([^ ]* -> .*\)/\1 \2/p' | sort -u
}

# Prints "group artifact version" for each Java library of the shipped programs, as Maven resolves it.
packaged_libraries() {
  local module list=target/runtime-dependencies.txt
  maven_log -pl "$SHIPPED_MODULES" -am dependency:collect -DincludeScope=runtime -DexcludeGroupIds=io.penstock -DoutputFile=$list >/dev/null || return 1
  for module in ${SHIPPED_MODULES//,/ }; do
    awk '{ n = split($1, field, ":") } n >= 5 { print field[1], field[2], field[n - 1] }' "$ROOT/$module/$list" || exit 1
  done | sort -u
}

outdated_packaged() {
  need_maven
  packaged_libraries | newer_artifacts
}

outdated_maven() {
  need_maven
  versions_log display-property-updates | sed -n 's/^\[INFO\] *\${\(.*\)\.version} \.* *\([^ ]*\) -> \(.*\)/\1 \2 -> \3/p' | sort -u
}

outdated_npm() {
  local folder report
  need_node
  for folder in $(folders_with package-lock.json); do
    # npm exits with 1 both when something is behind and when it fails.
    report=$(npm --prefix "$ROOT/$folder" outdated --json) || true
    # shellcheck disable=SC2016 # JavaScript
    node -e '
      const report = JSON.parse(require("fs").readFileSync(0, "utf8"));
      if (report.error) process.exit(1);
      for (const [name, entry] of Object.entries(report)) {
        const { current, wanted, latest } = [entry].flat()[0];
        if ((current ?? wanted) !== latest) console.log(`${process.argv[1]}: ${name} ${current ?? wanted} -> ${latest}`);
      }' "$folder" <<<"$report" || return 1
  done
}

outdated_go() {
  local folder modules
  need_go
  for folder in $(folders_with go.mod); do
    modules=$("$GO" -C "$ROOT/$folder" mod edit -print | awk '!/\/\/ indirect/ && $NF ~ /^v[0-9]/ { print $(NF - 1) }') || return 1
    if [ "$folder" = terraform ]; then
      # The provider is shipped, so every module that is linked into it counts.
      modules+=" $("$GO" -C "$ROOT/$folder" list -deps -f '{{with .Module}}{{.Path}}{{end}}' . | sort -u)" || return 1
    fi
    # shellcheck disable=SC2086 # a list of modules
    "$GO" -C "$ROOT/$folder" list -m -u -f "{{with .Update}}$folder: {{.Path}} {{$.Version}} -> {{.Version}}{{end}}" $modules | sort -u || return 1
  done
}

outdated_tools() {
  need_go
  need_maven
  "$GO" list -m -u -f '{{with .Update}}{{.Path}} {{$.Version}} -> {{.Version}}{{end}}' \
    "github.com/nats-io/nats-server/v2@$NATS_SERVER_VERSION" "github.com/nats-io/natscli@$NATS_CLI_VERSION" \
    "github.com/nats-io/nsc/v2@$NSC_VERSION" "github.com/stripe/stripe-mock@$STRIPE_MOCK_VERSION" "honnef.co/go/tools@$STATICCHECK_VERSION" \
    "github.com/rhysd/actionlint@$ACTIONLINT_VERSION" || return 1
  newer_artifacts <<<"org.apache.maven apache-maven $MAVEN_VERSION" || return 1
  echo "JDK $(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$JAVA_HOME/release") goes into the packages; compare it with its vendor's newest."
}

# Fails if a part could not be checked, but not because something is behind.
run_outdated() {
  local part failed='' usage="usage: ./penstock outdated [PART ...], where PART is one of: ${OUTDATED_PARTS[*]}"
  case ${1:-} in -h | --help) echo "$usage"; return ;; esac
  [ $# -gt 0 ] || set -- "${OUTDATED_PARTS[@]}"
  for part; do
    [[ " ${OUTDATED_PARTS[*]} " == *" $part "* ]] || die "$usage"
  done
  for part; do
    echo "$part"
    "outdated_$part" | sed '/^$/d; s/^/  /' || failed+=" $part"
  done
  [ -z "$failed" ] || die "could not check:$failed"
}
