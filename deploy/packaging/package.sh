# shellcheck shell=bash
# Sourced by ./penstock: makes the release's packages from what the build left.

PACKAGING=$ROOT/deploy/packaging
PACKAGER=$PACKAGING/packager/target
RELEASE=$ROOT/target/release
# Holds the staged files, and what a later run can use again: the runtime, Keycloak and compressed layers.
STAGE=$ROOT/target/package
TREE=$STAGE/tree
PARTS="archive broker images provider chart bom javadoc"

# shellcheck source=/dev/null
{
  . "$ROOT/scripts/tools.sh"
  . "$ROOT/tests/deploy/tools.sh"
}
# shellcheck source=deploy/packaging/tree.sh
. "$PACKAGING/tree.sh"
# shellcheck source=deploy/packaging/system.sh
. "$PACKAGING/system.sh"
# shellcheck source=deploy/packaging/overlays.sh
. "$PACKAGING/overlays.sh"
# shellcheck source=deploy/packaging/trial.sh
. "$PACKAGING/trial.sh"
# shellcheck source=deploy/packaging/bom.sh
. "$PACKAGING/bom.sh"

package_usage() {
  cat <<'TEXT'
Usage: ./penstock package [OPTIONS] [PART ...]      into target/release, with SHA256SUMS; without a name: all parts

  archive    the whole product with its Java runtime, Keycloak and PostgreSQL
  broker     the broker alone with its Java runtime
  images     OCI archives of broker, account-service, control-plane, billing, connectors, admin and trial
  provider   the Terraform provider in the layout of a mirror
  chart      the Helm chart
  bom        the bill of materials, in CycloneDX JSON
  javadoc    the Javadoc of the libraries claims and protocol

  --base IMAGE        base of the images: a name in a registry, or tar://FILE from "docker save". It needs glibc and
                      /bin/sh. Default: scratch, with the C library and a shell of this machine
  --platforms LIST    of the provider, such as linux_amd64,darwin_arm64,windows_amd64. Default: this machine's

Archives and images are for this machine's architecture. PENSTOCK_POSTGRES_BIN names the folder of the pg_dump and
pg_restore to pack; without it they come from Debian's postgresql-client-18, or else from conda-forge.
TEXT
}

build_packager() {
  # The checked build of ./penstock test deletes class files.
  [ -e "$PACKAGER/classes/io/penstock/packager/Main.class" ] || rm -f "$PACKAGER/.stamp"
  newer "$PACKAGER/.stamp" deploy/packaging/packager || return 0
  rm -rf "$PACKAGER"
  step "Building the packager" mvn_run -f deploy/packaging/packager/pom.xml -Dquick -DskipTests package
  touch "$PACKAGER/.stamp"
}

packager() {
  build_packager
  "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow \
    -cp "$PACKAGER/classes:$PACKAGER/lib/*" io.penstock.packager.Main "$@"
}

# Packs paths of the tree below one top folder, with fixed order, owner and times. $1: the product's name.
pack() {
  local top=$1-$VERSION file=$RELEASE/$1-$VERSION-linux-$ARCH.tar.gz
  shift
  say "Packing ${file##*/} …"
  tar -C "$TREE" -c --sort=name --owner=0 --group=0 --numeric-owner --mode=u+w,go-w,a+rX --hard-dereference \
    --mtime="$(pom_value project.build.outputTimestamp)" --transform "s|^|$top/|S" "$@" |
    "$(command -v pigz || echo gzip)" -n >"$STAGE/archive.part"
  mv "$STAGE/archive.part" "$file"
}

package_archive() {
  stage_programs
  stage_local_stack
  pack penstock LICENSE VERSION bin lib share
}

package_broker() {
  stage_broker
  pack penstock-broker LICENSE VERSION bin/nats-server lib/broker lib/runtime
}

package_images() {
  local base=(--base "$BASE")
  stage_programs
  stage_overlays
  if [ "$BASE" = scratch ]; then
    stage_system
    base=(--system "$STAGE/system")
  fi
  packager images "${base[@]}" --tree "$TREE" --architecture "$ARCH" --release "$VERSION" \
    --cache "$STAGE/layers" --into "$RELEASE/images"
}

# $1: a platform such as linux_amd64. Prints the program's path.
build_provider_for() {
  local program=$STAGE/provider/$1/terraform-provider-penstock_v$PROVIDER_VERSION
  [ "${1%_*}" != windows ] || program=$program.exe
  CGO_ENABLED=0 GOOS=${1%_*} GOARCH=${1#*_} "$GO" -C "$ROOT/terraform" build -trimpath -buildvcs=false \
    -ldflags "-s -w -X main.version=$PROVIDER_VERSION" -o "$program" . >&2 || die "the provider could not be built for $1 (see above)"
  printf '%s\n' "$program"
}

# The folder serves as a filesystem mirror, and behind a web server as a network mirror.
package_provider() {
  local mirror=$RELEASE/terraform/registry.terraform.io/penstock/penstock platform program zip archives=
  need_go
  rm -rf "$mirror"
  mkdir -p "$mirror"
  for platform in ${PLATFORMS//,/ }; do
    say "Building the Terraform provider for $platform …"
    program=$(build_provider_for "$platform")
    zip=terraform-provider-penstock_${PROVIDER_VERSION}_$platform.zip
    packager zip --into "$mirror/$zip" "$program" "$ROOT/LICENSE"
    archives+="${archives:+,}\"$platform\":{\"url\":\"$zip\",\"hashes\":[\"zh:$(sha256sum <"$mirror/$zip" | cut -d' ' -f1)\"]}"
  done
  printf '{"versions":{"%s":{}}}\n' "$PROVIDER_VERSION" >"$mirror/index.json"
  printf '{"archives":{%s}}\n' "$archives" >"$mirror/$PROVIDER_VERSION.json"
}

package_chart() {
  command -v helm >/dev/null || conda_tool kubernetes-helm=4
  step "Packing the chart" helm package "$ROOT/deploy/helm/penstock" --version "$VERSION" --app-version "$VERSION" --destination "$RELEASE"
}

package_javadoc() {
  step "Building the Javadoc" mvn_run -Dquick -DskipTests -Pjavadoc -pl libraries/claims -am package
  cp "$ROOT"/libraries/{claims,protocol}/target/penstock-*-"$VERSION"-javadoc.jar "$RELEASE"
}

write_checksums() {
  (cd "$RELEASE" && find . -type f ! -name SHA256SUMS -printf '%P\0' | LC_ALL=C sort -z | xargs -0 sha256sum) >"$STAGE/SHA256SUMS"
  mv "$STAGE/SHA256SUMS" "$RELEASE/SHA256SUMS"
}

run_package() {
  local parts=() part
  case $(uname -sm) in
    "Linux x86_64") ARCH=amd64 ;;
    "Linux aarch64") ARCH=arm64 ;;
    *) die "packages are made on Linux with x86_64 or arm64, not on $(uname -sm)." ;;
  esac
  BASE=scratch PLATFORMS=linux_$ARCH
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) package_usage; return 0 ;;
      --base=* | --platforms=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
      --base) BASE=${2:-}; [ -n "$BASE" ] || die "--base needs an image."; shift ;;
      --platforms) PLATFORMS=${2:-}; [ -n "${PLATFORMS//[, ]/}" ] || die "--platforms needs a list, such as linux_amd64,darwin_arm64."; shift ;;
      *)
        [[ " $PARTS " == *" $1 "* && $1 != *" "* ]] || die "package has no part or option \"$1\". The parts are: $PARTS."
        parts+=("$1")
        ;;
    esac
    shift
  done
  for part in ${PLATFORMS//,/ }; do
    [[ $part =~ ^[a-z]+_[a-z0-9]+$ ]] || die "\"$part\" is not a platform; write it like linux_amd64."
  done

  VERSION=$(pom_value version)
  # terraform init passes over a pre-release unless the configuration names it exactly.
  PROVIDER_VERSION=${VERSION%-SNAPSHOT}
  need_java
  umask 022
  mkdir -p "$STAGE"
  exec 6>"$STAGE/lock"
  flock -n 6 || die "another ./penstock package runs in this checkout."
  if [ ${#parts[@]} -eq 0 ]; then
    read -ra parts <<<"$PARTS"
    rm -rf "$RELEASE"
  fi
  [[ ! ${parts[*]} =~ images|bom ]] || require busybox
  rm -rf "$TREE"
  mkdir -p "$RELEASE"
  for part in "${parts[@]}"; do "package_$part"; done
  write_checksums
  say "Packages of $VERSION are in $RELEASE:"
  cut -c67- "$RELEASE/SHA256SUMS" | sed 's/^/  /' >&2
}
