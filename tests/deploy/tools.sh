# shellcheck shell=bash
# Sourced by ./penstock: installs and runs what the parts of the suite `deploy` share.

# Installs a Debian package unless its command exists. $1: the command; $2: the package.
debian_tool() {
  if command -v "$1" >/dev/null; then return 0; fi
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    die "no $1 found. Install it (Debian: apt-get install $2)."
  fi
  say "Installing $2 …"
  { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "$2"; } >&2
}

# Runs tests/e2e/deploy/$1.proof.ts, which starts what it needs. Further arguments go to Playwright.
playwright_proof() {
  local name=$1
  shift
  install_go_tools
  install_browser
  install_clients
  (cd "$ROOT/tests/e2e" &&
    node_modules/.bin/playwright test --config deploy/playwright.config.ts --output "test-results/$name" "/$name.proof.ts" "$@")
}
