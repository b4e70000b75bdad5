# shellcheck shell=bash
# Sourced by package.sh: lays the programs out in $TREE as they are installed. Archives and images take parts of it.

# java.se and what Keycloak, Quarkus, Netty and an operator's jcmd need beyond it.
RUNTIME_MODULES=java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.dynalink,jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.localedata
RUNTIME_MODULES+=,jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.net,jdk.nio.mapmode
RUNTIME_MODULES+=,jdk.security.auth,jdk.security.jgss,jdk.unsupported,jdk.xml.dom,jdk.zipfs
# These need X11 or ALSA, which no server has.
DESKTOP_LIBRARIES=(lib{awt_xawt,jawt,jsound,splashscreen}.so)

# pg_dump refuses a server that is newer than itself, and the local stack runs this one.
POSTGRES_MAJOR=$(sed -n 's|.*<postgres-amd64.version>\([0-9]*\).*|\1|p' "$ROOT/pom.xml")

# Makes the folder $STAGE/$1 unless it was made from the same input by the same code. $2: the input; $3: the function that
# makes it, given the folder.
cached() {
  local folder=$STAGE/$1 key
  key=$({ printf '%s\n' "$2"; declare -f "$3"; } | sha256sum)
  [ "$(cat "$folder.key" 2>/dev/null)" != "$key" ] || [ ! -d "$folder" ] || return 0
  rm -rf "$folder" "$folder.key"
  "$3" "$folder"
  printf '%s\n' "$key" >"$folder.key"
}

is_linkable_jdk() {
  [ -d "$JAVA_HOME/jmods" ] || [[ $("$JAVA_HOME/bin/jlink" -J-Duser.language=en --help) == *"run-time image enabled"* ]]
}

# Copies a JDK whose jlink cannot make a runtime, such as conda-forge's, with the libraries that it brings in its environment.
copy_jdk() {
  local library files=()
  mkdir -p "$1/bin"
  cp -RL "$JAVA_HOME"/{conf,legal,lib,release} "$1"
  cp -L "$JAVA_HOME"/bin/{java,jcmd,jfr,jinfo,jmap,jps,jstack,jstat,keytool} "$1/bin"
  # No program draws text, which would need a dozen more libraries.
  (cd "$1/lib" && rm -rf src.zip ct.sym fonts libfontmanager.so "${DESKTOP_LIBRARIES[@]}")
  for library in "$1"/lib/*.so "$1"/lib/server/*.so; do files+=("$JAVA_HOME${library#"$1"}"); done
  # The JDK finds the libraries of its environment by a path relative to itself. The copy finds them in its lib.
  libraries_of "${files[@]}" | while IFS= read -r library; do
    [[ $library != "$JAVA_HOME"/* || -e $1/lib/${library##*/} || ${library##*/} == libjvm.so ]] || install "$library" "$1/lib"
  done
}

make_runtime() {
  if is_linkable_jdk; then
    step "Linking the Java runtime" "$JAVA_HOME/bin/jlink" -J-XX:TieredStopAtLevel=1 --add-modules "$RUNTIME_MODULES" \
      --no-man-pages --no-header-files --output "$1"
    (cd "$1/lib" && rm -f "${DESKTOP_LIBRARIES[@]}")
  else
    say "Copying the whole JDK as the Java runtime, because its jlink cannot make a smaller one …"
    copy_jdk "$1"
  fi
  # A replaced pod's name is missing for a moment. The JDK would remember that for 10 s, and no flag overrides this file.
  sed -i 's/^networkaddress.cache.negative.ttl=.*/networkaddress.cache.negative.ttl=1/' "$1/conf/security/java.security"
  # The JDK's own classes, ready to map: for the services, and for the broker, which has compact object headers.
  "$1/bin/java" -Xshare:dump >/dev/null
  "$1/bin/java" -XX:+UseCompactObjectHeaders -Xshare:dump >/dev/null
}

# The broker with start-up caches. They fit only the runtime that trained them, and the jar with the time that packages give it.
make_broker() {
  mkdir -p "$1/lib"
  cp -a "$SERVER_DIST"/{nats-server,train-caches} "$1"
  cp -a "$SERVER_DIST"/lib/{*.jar,native,training} "$1/lib"
  touch -d "$(pom_value project.build.outputTimestamp)" "$1"/lib/*.jar
  step "Training the broker's start-up caches" \
    env PENSTOCK_AOT=on PENSTOCK_TRAINER_JDK="$JAVA_HOME" JAVA_HOME="$STAGE/runtime" "$1/train-caches"
  rm -r "$1/train-caches" "$1/lib/training"
}

stage_broker() {
  [ ! -d "$TREE/lib/broker" ] || return 0
  build_server
  cached runtime "$RUNTIME_MODULES $(cat "$JAVA_HOME/release") $(cksum <"$JAVA_HOME/lib/security/cacerts") $(declare -f copy_jdk)" make_runtime
  mkdir -p "$TREE/bin" "$TREE/lib"
  cp -al "$STAGE/runtime" "$TREE/lib/runtime"
  cp "$ROOT/LICENSE" "$TREE"
  printf '%s\n' "$VERSION" >"$TREE/VERSION"
  cached broker "$(cat "$STAGE/runtime.key" "$SERVER_DIST/nats-server") $(pom_value project.build.outputTimestamp)" make_broker
  cp -al "$STAGE/broker" "$TREE/lib/broker"
  install "$PACKAGING/launchers/program.sh" "$TREE/bin/nats-server"
}

# $1: the folder below lib; $2: a jar. Takes the libraries that its manifest names, since lib/ may hold stale ones.
stage_jar() {
  local library libraries
  libraries=$(packager class-path "$2")
  mkdir -p "$TREE/lib/$1/lib"
  cp -a "$2" "$TREE/lib/$1"
  for library in $libraries; do cp -a "${2%/*}/$library" "$TREE/lib/$1/lib"; done
}

stage_programs() {
  local name
  [ ! -d "$TREE/lib/admin" ] || return 0
  build_all
  stage_broker
  cp -a "$ROOT/account-service/service/target/quarkus-app" "$TREE/lib/account-service"
  cp -a "$ROOT/control-plane/target/quarkus-app" "$TREE/lib/control-plane"
  cp -a "$BILLING_APP" "$TREE/lib/billing"
  stage_jar admin "$ADMIN_JAR"
  stage_jar connectors "$ROOT/data-plane/connectors/target/penstock-connectors.jar"
  stage_postgres_client
  cp -al "$STAGE/postgresql-client" "$TREE/lib/postgresql-client"
  for name in account-service control-plane billing connectors penstock-admin; do install "$PACKAGING/launchers/program.sh" "$TREE/bin/$name"; done
  mkdir -p "$TREE/share/sql"
  cp -a "$ROOT/control-plane/src/main/keycloak" "$ROOT/billing/plans.yaml" "$ROOT/deploy/sql" "$TREE/share"
  for name in control-plane billing; do cp -a "$ROOT/$name/src/main/sql/roles.sql" "$TREE/share/sql/$name-roles.sql"; done
}

stage_postgres_client() {
  POSTGRES_BIN=${PENSTOCK_POSTGRES_BIN:-/usr/lib/postgresql/$POSTGRES_MAJOR/bin}
  if [ -z "${PENSTOCK_POSTGRES_BIN:-}" ] && [ ! -x "$POSTGRES_BIN/pg_dump" ]; then
    conda_client >/dev/null ||
      die "pg_dump $POSTGRES_MAJOR is needed. Install postgresql-client-$POSTGRES_MAJOR or micromamba, or set PENSTOCK_POSTGRES_BIN."
    POSTGRES_BIN=$(conda_tool "postgresql=$POSTGRES_MAJOR" && dirname -- "$(command -v pg_dump)")
  fi
  POSTGRES_CLIENT_VERSION=$("$POSTGRES_BIN/pg_dump" --version | awk '{ print $3 }') || die "$POSTGRES_BIN has no pg_dump that runs."
  [ "${POSTGRES_CLIENT_VERSION%%[!0-9]*}" -ge "$POSTGRES_MAJOR" ] ||
    die "$POSTGRES_BIN has pg_dump $POSTGRES_CLIENT_VERSION, which cannot back up PostgreSQL $POSTGRES_MAJOR."
  cached postgresql-client "$(postgres_client_files | xargs -d '\n' cksum "$PACKAGING/launchers/postgresql-client.sh")" make_postgres_client
}

# The two programs and their libraries, except those of the C library, which must match the loader of the machine.
postgres_client_files() {
  printf '%s\n' "$POSTGRES_BIN"/pg_{dump,restore}
  libraries_of "$POSTGRES_BIN"/pg_{dump,restore} | grep -vE '/(ld-linux[^/]*|lib(c|m|dl|rt|pthread|resolv|util)\.so\.[0-9]+)$'
}

make_postgres_client() {
  local file
  mkdir -p "$1"/{bin,lib,libexec}
  while IFS= read -r file; do
    case ${file##*/} in
      pg_*) install "$file" "$1/libexec"; install "$PACKAGING/launchers/postgresql-client.sh" "$1/bin/${file##*/}" ;;
      *) install "$file" "$1/lib" ;;
    esac
  done < <(postgres_client_files)
}

make_keycloak() {
  local home=$1/keycloak-$KEYCLOAK_VERSION options
  mkdir -p "$1"
  cp -a "$ROOT/local-stack/target/keycloak/keycloak-$KEYCLOAK_VERSION" "$home"
  rm -r "$home"/bin/{client,kcadm.sh,kcreg.sh,*.bat}
  mapfile -t options <"$PACKAGING/keycloak-build-options"
  step "Building Keycloak" env JAVA_HOME="$STAGE/runtime" JAVA_OPTS="-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1" \
    "$home/bin/kc.sh" build "${options[@]}"
  rm -rf "$home/data"
}

make_postgres_server() {
  mkdir -p "$1"
  (cd "$1" && "$JAVA_HOME/bin/jar" xf "$POSTGRES_JAR" && tar -xJf ./*.txz --no-same-owner && rm -r ./*.txz META-INF)
}

# What only bin/penstock needs, and the samples. Keycloak is built and PostgreSQL unpacked here, to shorten a first start.
stage_local_stack() {
  [ ! -d "$TREE/lib/local-stack" ] || return 0
  KEYCLOAK_VERSION=$(pom_value keycloak.version)
  POSTGRES_JAR=$ROOT/local-stack/target/lib/embedded-postgres-binaries-linux-${ARCH/arm64/arm64v8}
  POSTGRES_JAR+=-$(pom_value "postgres-$ARCH.version").jar
  cached keycloak "$KEYCLOAK_VERSION $(cat "$PACKAGING/keycloak-build-options")" make_keycloak
  cached postgresql-server "$POSTGRES_JAR" make_postgres_server
  cp -al "$STAGE/keycloak" "$STAGE/postgresql-server" "$TREE/lib"
  stage_jar local-stack "$STACK_JAR"
  rm "$TREE"/lib/local-stack/lib/embedded-postgres-binaries-*
  stage_jar move-in "$ROOT/data-plane/move-in/target/penstock-move-in.jar"
  install "$PACKAGING/launchers/penstock.sh" "$TREE/bin/penstock"
  cp -a "$ROOT/deploy/systemd" "$ROOT/deploy/monitoring" "$ROOT/docs" "$TREE/share"
}
