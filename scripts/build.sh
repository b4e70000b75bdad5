# shellcheck shell=bash
# Sourced by ./penstock: the Java builds. `up` builds the stack, and build_all adds the tools and the tests to it.

# STACK_STAMP has the time of the last build. ALL_STAMP exists if that build includes the tools and the tests.
STACK_STAMP=$ROOT/local-stack/target/.stamp
ALL_STAMP=$ROOT/local-stack/target/.all
JAVA_FOLDERS=(libraries data-plane account-service control-plane billing deploy/admin deploy/packaging/packager local-stack)
# The modules that the stack does not use.
TOOL_MODULES=data-plane/benchmarks,data-plane/chaos,data-plane/move-in,deploy/packaging/packager
WITHOUT_TOOLS="!${TOOL_MODULES//,/,!}"

prepare_build() {
  need_space "$UP_MIB"
  require java maven node
  need_maven
  build_console
}

stack_is_stale() { newer "$STACK_STAMP" pom.xml deploy/pom.xml "${JAVA_FOLDERS[@]}" web-console/dist/.stamp; }
stack_built() { mkdir -p "$ROOT/data-plane/target" && touch "$STACK_STAMP" "$ROOT/data-plane/target/.stamp"; }
all_built() { stack_built && touch "$ALL_STAMP"; }
quick_maven() { mvn_run -T 2 -Dquick -DskipTests "$@"; }

build_stack() {
  local module
  prepare_build
  stack_is_stale || return 0
  rm -f "$STACK_STAMP" "$ALL_STAMP"
  # A tool's command rebuilds a missing jar, with the new libraries.
  for module in ${TOOL_MODULES//,/ }; do rm -rf "$ROOT/$module"/target/{classes,penstock-*.jar}; done
  step "Building the services (the first time takes some minutes)" quick_maven -DwithoutTests -pl "$WITHOUT_TOOLS" install
  stack_built
}

# Marks the build as stale after changes that matter only to tests: an edited test, a deleted source, or jars that another
# checkout has installed into Maven's repository.
expire_build() {
  local changed
  changed=$(cd "$ROOT" && find "${JAVA_FOLDERS[@]}" "${HOME:-}/.m2/repository/io/penstock" -name target -prune -o \
    \( -path '*/src/*' -o -name maven-metadata-local.xml \) -newer "$STACK_STAMP" -print -quit 2>/dev/null) || true
  [ -z "$changed" ] || rm -f "$STACK_STAMP"
}

# Maven may keep test classes that were compiled against older main classes, if a separate run replaced those.
remove_stale_test_classes() {
  [ -e "$ALL_STAMP" ] || (cd "$ROOT" && find "${JAVA_FOLDERS[@]}" -path '*/target/test-classes/*.class' -delete)
}

build_all() {
  prepare_build
  [ -e "$ALL_STAMP" ] || expire_build
  remove_stale_test_classes
  if stack_is_stale; then
    step "Building all modules (the first time takes some minutes)" quick_maven install
    all_built
  elif [ ! -e "$ALL_STAMP" ]; then
    # A lifecycle phase would package the services again, under a stack that may be running.
    step "Compiling the tests" quick_maven -pl "$WITHOUT_TOOLS" compiler:testCompile@default-testCompile
    step "Building the tools" quick_maven -pl "$TOOL_MODULES" install
    all_built
  fi
}
