# shellcheck shell=bash
# Sourced by ./penstock: lists the dependencies that have a newer release, with each ecosystem's own tool.
# shellcheck source=scripts/tools.sh
. "$ROOT/scripts/tools.sh"

OUTDATED_PARTS=(maven npm go tools)

# The folders of the tracked files with the name $1.
folders_with() { git -C "$ROOT" ls-files -- "$1" "*/$1" | xargs -n 1 dirname; }

outdated_maven() {
  local log='' lines
  need_maven
  # The second run finds the newest patch, which a newer line would hide.
  for lines in true false; do
    log+=$(mvn_run -Dquick -DoutputLineWidth=160 -DallowMajorUpdates=$lines -DallowMinorUpdates=$lines \
      org.codehaus.mojo:versions-maven-plugin:display-property-updates 2>&1) || { tail -n 20 <<<"$log" >&2; return 1; }
  done
  sed -n 's/^\[INFO\] *\${\(.*\)\.version} \.* *\([^ ]*\) -> \(.*\)/\1 \2 -> \3/p' <<<"$log" | sort -u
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
  local folder direct
  need_go
  for folder in $(folders_with go.mod); do
    direct=$("$GO" -C "$ROOT/$folder" mod edit -print | awk '!/\/\/ indirect/ && $NF ~ /^v[0-9]/ { print $(NF - 1) }') || return 1
    # shellcheck disable=SC2086 # a list of modules
    "$GO" -C "$ROOT/$folder" list -m -u -f "{{with .Update}}$folder: {{.Path}} {{$.Version}} -> {{.Version}}{{end}}" $direct || return 1
  done
}

outdated_tools() {
  local pom
  need_go
  need_maven
  "$GO" list -m -u -f '{{with .Update}}{{.Path}} {{$.Version}} -> {{.Version}}{{end}}' \
    "github.com/nats-io/nats-server/v2@$NATS_SERVER_VERSION" "github.com/nats-io/natscli@$NATS_CLI_VERSION" \
    "github.com/nats-io/nsc/v2@$NSC_VERSION" "github.com/stripe/stripe-mock@$STRIPE_MOCK_VERSION" "honnef.co/go/tools@$STATICCHECK_VERSION" || return 1
  # The plugin looks up only what a POM names.
  pom=$ROOT/target/outdated/pom.xml
  mkdir -p "${pom%/*}"
  cat >"$pom" <<XML
<project>
  <modelVersion>4.0.0</modelVersion><groupId>io.penstock</groupId><artifactId>tools</artifactId><version>0</version>
  <dependencies>
    <dependency><groupId>org.apache.maven</groupId><artifactId>apache-maven</artifactId><version>$MAVEN_VERSION</version></dependency>
  </dependencies>
</project>
XML
  mvn_run -f "$pom" -Dmaven.version.ignore='.*-.*' -DoutputLineWidth=160 \
    "org.codehaus.mojo:versions-maven-plugin:$(pom_version versions-plugin):display-dependency-updates" |
    sed -n 's/^\[INFO\] .*:apache-maven \.* */maven /p' || return 1
  echo "JDK $(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$JAVA_HOME/release") goes into the packages; compare it with its vendor's newest."
}

# Fails if a part could not be checked, but not because something is behind.
run_outdated() {
  local part failed=
  [ $# -gt 0 ] || set -- "${OUTDATED_PARTS[@]}"
  for part; do
    [[ " ${OUTDATED_PARTS[*]} " == *" $part "* ]] || die "usage: ./penstock outdated [PART ...], where PART is one of: ${OUTDATED_PARTS[*]}"
  done
  for part; do
    echo "$part"
    "outdated_$part" | sed '/^$/d; s/^/  /' || failed+=" $part"
  done
  [ -z "$failed" ] || die "could not check:$failed"
}
