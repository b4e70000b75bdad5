# shellcheck shell=bash
# Sourced by ./penstock: moves an account of a running nats-server into the service.

MOVE_IN_JAR=$ROOT/data-plane/move-in/target/penstock-move-in.jar

build_move_in() {
  need_java
  if newer "$MOVE_IN_JAR" data-plane/move-in/src/main data-plane/move-in/pom.xml libraries/protocol/src/main; then
    need_maven
    step "Building the move-in command" mvn_run -Dquick -DskipTests -pl data-plane/move-in -am install
  fi
}

run_move_in() {
  build_move_in
  exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$MOVE_IN_JAR" "$@"
}
