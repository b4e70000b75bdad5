# Sourced by ./penstock: a cluster of whole processes under faults.
. "$ROOT/scripts/tools.sh"

run_chaos() {
  if [ "${1:-}" = connectors ]; then shift; . "$ROOT/scripts/connectors.sh"; chaos_connectors "$@"; return; fi
  local jar=$ROOT/data-plane/chaos/target/penstock-chaos.jar apart= server=
  need_java
  [ -x "$SERVER_DIST/nats-server" ] || build_server
  if newer "$jar" data-plane/chaos/src data-plane/chaos/pom.xml data-plane/testkit/src; then
    mvn_run -q -Dquick -DskipTests -pl data-plane/testkit,data-plane/chaos install
  fi
  case " $* " in
    *" --help "* | *" -h "* | "  ") exec "$JAVA_HOME/bin/java" -jar "$jar" "$@" ;;
    *" --server "*) ;;
    *) server="--server $SERVER_DIST/nats-server" ;;
  esac
  if [ "$1" = objects ]; then
    require kill
    need_go
    (cd "$ROOT/tests/e2e/clients/go" && "$GO" build -buildvcs=false -o "$ROOT/target/go-uploads" ./uploads)
    exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx256m -jar "$jar" "$@" $server --client "$ROOT/target/go-uploads"
  fi
  if [ "$1" = operator ]; then
    require cc kill
    if newer "$ADMIN_JAR" deploy/admin libraries; then mvn_run -q -Dquick -DskipTests -pl deploy/admin -am install; fi
    # Its nodes live for seconds and do little, so they compile only the methods that they call often.
    local lazy="-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -XX:Tier0InvokeNotifyFreqLog=7 -XX:ArchiveRelocationMode=0"
    export PENSTOCK_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 $lazy ${PENSTOCK_JAVA_OPTS:-}"
    exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx512m -jar "$jar" "$@" $server --admin "$ADMIN_JAR"
  fi
  [ "$(id -u)" = 0 ] || die "chaos needs root: it makes networks and disks for its nodes."
  install_fault_tools
  # In a mount namespace of its own: a disk that was cut must not stay mounted in somebody else's.
  exec unshare -m --propagation private "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx512m -jar "$jar" "$@" $server
}
