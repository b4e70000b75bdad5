# shellcheck shell=bash
# Sourced by ./penstock: the suite `containers`. It runs tests/e2e/containers in the sandbox, on freshly packaged images.

PODMAN_PACKAGES=(podman runc netavark aardvark-dns catatonit iptables iproute2)

install_podman() {
  [ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "${PODMAN_PACKAGES[@]}" 2>&1 | sort -u)" = installed ] ||
    DEBIAN_FRONTEND=noninteractive step "Installing Podman" sh -c "$(system_command '' "--no-install-recommends ${PODMAN_PACKAGES[*]}")"
  conda_tool docker-cli=29 docker-compose=5
}

# Installs the libraries that docs/guide/testing.md uses, because the sandbox reaches no registry.
install_testcontainers() {
  local here=$ROOT/tests/containers python=$TOOLS/python-containers
  need_go
  step "Fetching Testcontainers for Go" "$GO" -C "$here/go" mod download
  if newer "$here/javascript/node_modules/.stamp" tests/containers/javascript/package-lock.json; then
    step "Installing Testcontainers for Node.js" npm --prefix "$here/javascript" ci --ignore-scripts --no-audit --no-fund
    touch "$here/javascript/node_modules/.stamp"
  fi
  if ! cmp -s "$here/python/requirements.txt" "$python/requirements.txt"; then
    python3 -m venv --clear "$python"
    step "Installing Testcontainers for Python" "$python/bin/python" -m pip install -r "$here/python/requirements.txt"
    cp "$here/python/requirements.txt" "$python"
  fi
  export PENSTOCK_TESTCONTAINERS_PYTHON=$python/bin/python
}

# $1: the one subject to test; default all. PENSTOCK_PACKAGED=true takes the images that are in target/release already.
test_containers() {
  if ! is_debian || [ ! -e /sys/fs/cgroup/memory/tasks ]; then
    left_out "containers needs Debian with cgroup v1 for its sandbox"
    return 0
  fi
  require node python chromium
  install_go_tools
  install_browser_driver
  install_podman
  [ "${1:-testcontainers}" != testcontainers ] || install_testcontainers
  [ "${PENSTOCK_PACKAGED:-}" = true ] || "$ROOT/penstock" package images
  cd "$ROOT/tests/e2e" || return
  PENSTOCK_VERSION=$(pom_value version) "$ROOT/tests/containers/sandbox.sh" \
    node_modules/.bin/playwright test --config containers/playwright.config.ts --output test-results/containers ${1:+"/$1.containers.ts"}
}
