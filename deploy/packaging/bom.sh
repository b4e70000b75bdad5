# shellcheck shell=bash
# Sourced by package.sh: one bill of materials for all packages.

CYCLONEDX_PLUGIN=org.cyclonedx:cyclonedx-maven-plugin:2.9.3
SHIPPED_MODULES=data-plane/server,data-plane/move-in,data-plane/connectors,account-service/service,control-plane,billing,deploy/admin,local-stack

# Prints "package URL, tab, licence" for what neither Maven nor npm lists. The licence may be empty.
other_components() {
  local package
  printf 'pkg:generic/openjdk@%s\tGPL-2.0-only WITH Classpath-exception-2.0\n' "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$JAVA_HOME/release")"
  printf 'pkg:maven/org.keycloak/keycloak-quarkus-dist@%s?type=zip\tApache-2.0\n' "$(pom_value keycloak.version)"
  printf 'pkg:generic/postgresql@%s\tPostgreSQL\n' "$(pom_value "postgres-$ARCH.version" | cut -d. -f1,2)"
  printf 'pkg:generic/postgresql-client@%s\tPostgreSQL\n' "$POSTGRES_CLIENT_VERSION"
  printf 'pkg:deb/debian/fonts-wqy-microhei@0.2.0-beta-3.1\tApache-2.0\n'
  # The modules that were linked into the provider.
  "$GO" version -m "$1" | awk 'NR == 1 { print "pkg:golang/stdlib@" substr($NF, 3) "\tBSD-3-Clause" } $1 == "dep" { print "pkg:golang/" $2 "@" $3 "\t" }'
  for package in $({ [ "$BASE" != scratch ] || base_packages; { type -P busybox; postgres_client_files; } | debian_packages_of; } | sort -u); do
    dpkg-query --show --showformat "pkg:deb/$(sed -n 's/^ID=//p' /etc/os-release)/\${Package}@\${Version}\t\n" "$package"
  done
  if busybox_is_unpacked; then
    printf 'pkg:deb/%s/busybox@%s\t\n' "$(sed -n 's/^ID=//p' /etc/os-release)" "$(sed -n 's/^Version: //p' "$TOOLS/busybox/control")"
  fi
  { postgres_client_files | conda_packages_of "$POSTGRES_BIN/../conda-meta"
    printf '%s\n' "$STAGE"/runtime/lib/*.so.* | conda_packages_of "$JAVA_HOME/../../conda-meta"; } | sort -u
}

# Prints the packages that hold the files on standard input. $1: the conda-meta of an environment; it need not exist.
conda_packages_of() {
  local file
  while IFS= read -r file; do grep -lsF "/${file##*/}\"" "$1"/*.json || true; done |
    sed 's|.*/\(.*\)-\([^-]*\)-[^-]*\.json$|pkg:conda/\1@\2?channel=conda-forge\t|'
}

package_bom() {
  local work=$STAGE/bom provider
  stage_programs
  need_go
  need_node
  rm -rf "$work"
  mkdir -p "$work"
  # With -am, the plugin takes our own modules from the build and not from the local repository.
  step "Listing the Java libraries" mvn_run -Dquick -pl "$SHIPPED_MODULES" -am "$CYCLONEDX_PLUGIN:makeAggregateBom" \
    -DexcludeArtifactId=penstock-testkit -DincludeProvidedScope=false -DoutputReactorProjects=false -Dcyclonedx.skipAttach=true \
    -DoutputFormat=json -DoutputDirectory="$work" -DoutputName=java
  # Not --omit dev, which also drops what tools and the console both use, such as React. The packager filters instead.
  (cd "$ROOT/web-console" && npm sbom --sbom-format cyclonedx --package-lock-only) >"$work/console.json"
  provider=$(build_provider_for "linux_$ARCH")
  other_components "$provider" >"$work/others.tsv"
  packager bom --release "$VERSION" --components "$work/others.tsv" --into "$RELEASE/penstock-$VERSION.cdx.json" "$work"/{java,console}.json
}
