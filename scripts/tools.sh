# Sourced by ./penstock: what the tests and measurements drive, installed by the ordinary package clients into a cache.

NATS_SERVER_VERSION=v2.15.4
NATS_CLI_VERSION=v0.5.0
NSC_VERSION=v2.16.0
STRIPE_MOCK_VERSION=v0.208.0
STATICCHECK_VERSION=v0.8.2
ACTIONLINT_VERSION=v1.7.12
TOOL_BIN=$TOOLS/bin

need_go() { require go; GO=$(command -v go); }

# The reference server and the CLI, at the versions the tests compare with.
install_go_tools() {
  mkdir -p "$TOOL_BIN"
  export PATH=$TOOL_BIN:$PATH
  install_nats_cli
  "$TOOL_BIN/nats-server" -v 2>/dev/null | grep -q "$NATS_SERVER_VERSION" && return 0
  need_go
  GOBIN=$TOOL_BIN step "Compiling nats-server $NATS_SERVER_VERSION (some minutes, once)" "$GO" install "github.com/nats-io/nats-server/v2@$NATS_SERVER_VERSION"
}

install_nats_cli() {
  "$TOOL_BIN/nats" --version 2>/dev/null | grep -q "$NATS_CLI_VERSION" && return 0
  need_go
  GOBIN=$TOOL_BIN step "Compiling the nats CLI $NATS_CLI_VERSION (some minutes, once)" "$GO" install "github.com/nats-io/natscli/nats@$NATS_CLI_VERSION"
}

install_nsc() {
  need_go
  "$GO" version -m "$TOOL_BIN/nsc" 2>/dev/null | grep "nsc/v2.$NSC_VERSION" >/dev/null && return 0
  GOBIN=$TOOL_BIN step "Installing nsc $NSC_VERSION" "$GO" install "github.com/nats-io/nsc/v2@$NSC_VERSION"
}

# Stripe's own mock of its API, which checks that our requests are well formed.
install_stripe_mock() {
  install_go_tools
  need_go
  "$GO" version -m "$TOOL_BIN/stripe-mock" 2>/dev/null | grep "stripe-mock.$STRIPE_MOCK_VERSION" >/dev/null && return 0
  GOBIN=$TOOL_BIN step "Installing stripe-mock $STRIPE_MOCK_VERSION" "$GO" install "github.com/stripe/stripe-mock@$STRIPE_MOCK_VERSION"
}

pom_version() { sed -n "s|.*<$1.version>\(.*\)</.*|\1|p" "$ROOT/pom.xml"; }

# Sets KAFKA_LIB to the jars of a Kafka broker and its client, in the user's cache.
install_kafka() {
  local version
  version=$(pom_version kafka)
  KAFKA_LIB=$TOOLS/kafka
  [ "$(cat "$KAFKA_LIB/.version" 2>/dev/null)" != "$version" ] || return 0
  rm -rf "$KAFKA_LIB"
  say "Installing Apache Kafka $version …"
  mvn_run -q -f data-plane/testkit/kafka/pom.xml -Dkafka.version="$version" -Dslf4j.version="$(pom_version slf4j)" \
    "org.apache.maven.plugins:maven-dependency-plugin:$(pom_version dependency-plugin):copy-dependencies" \
    -DoutputDirectory="$KAFKA_LIB" >&2 || die "Kafka could not be installed"
  echo "$version" >"$KAFKA_LIB/.version"
}

install_browser() { require chromium; }

install_fault_tools() { require $(fault_tools); }

install_browser_driver() {
  local e2e=$ROOT/tests/e2e
  newer "$e2e/node_modules/.stamp" tests/e2e/package-lock.json || return 0
  step "Installing the browser driver and the JavaScript client" npm --prefix "$e2e" ci --no-audit --no-fund
  touch "$e2e/node_modules/.stamp"
}

# Client libraries of the end-to-end tests: JavaScript beside the browser driver, Python in an environment of its own.
install_clients() {
  require node python
  local e2e=$ROOT/tests/e2e
  install_browser_driver
  PENSTOCK_PYTHON=$TOOLS/python/bin/python
  if ! [ -x "$PENSTOCK_PYTHON" ] || ! cmp -s "$e2e/requirements.txt" "$TOOLS/python/requirements.txt"; then
    say "Installing the Python client …"
    python3 -m venv "$TOOLS/python" >&2 && "$PENSTOCK_PYTHON" -m pip install -q -r "$e2e/requirements.txt" >&2 ||
      die "the Python client could not be installed; python3 with venv is needed"
    cp "$e2e/requirements.txt" "$TOOLS/python"
  fi
  export PENSTOCK_PYTHON
}

# Sets TERRAFORM to one that knows actions and list resources.
install_terraform() {
  # The tests start Terraform thousands of times, and a run ends before it needs to collect garbage.
  export CHECKPOINT_DISABLE=1 TF_CLI_CONFIG_FILE= GOGC=400
  require terraform
  TERRAFORM=$(command -v terraform)
  export TERRAFORM
}

# Sets TERRAFORM_1_11 to the oldest Terraform that knows write-only attributes.
install_old_terraform() {
  while read -r TERRAFORM_1_11; do
    case $(CHECKPOINT_DISABLE=1 "$TERRAFORM_1_11" version 2>/dev/null) in "Terraform v1.11."*) return 0 ;; esac
  done < <(type -aP terraform)
  conda_install "$TOOLS/conda-terraform-1.11" terraform=1.11
  TERRAFORM_1_11=$TOOLS/conda-terraform-1.11/bin/terraform
}

# The linter of the provider.
install_staticcheck() {
  need_go
  "$TOOL_BIN/staticcheck" -version 2>/dev/null | grep -q "${STATICCHECK_VERSION#v}" && return 0
  GOBIN=$TOOL_BIN step "Installing staticcheck $STATICCHECK_VERSION" "$GO" install "honnef.co/go/tools/cmd/staticcheck@$STATICCHECK_VERSION"
}

install_actionlint() {
  need_go
  [[ $("$TOOL_BIN/actionlint" -version 2>/dev/null) != "$ACTIONLINT_VERSION"$'\n'* ]] || return 0
  GOBIN=$TOOL_BIN step "Installing actionlint $ACTIONLINT_VERSION" "$GO" install "github.com/rhysd/actionlint/cmd/actionlint@$ACTIONLINT_VERSION"
}

install_tools() {
  prepare_suites lint provider wire faults e2e connectors
  install_stripe_mock
  say "Tools are in $TOOL_BIN; add it to PATH to use them."
}
