# shellcheck shell=bash
# Sourced by ./penstock: the nats CLI as the demo's tenant of the running stack.

nats_usage() {
  cat <<'TEXT'
Usage: ./penstock nats [--home DIR] ARGS...

Runs the nats CLI against the local stack, with the credentials of `./penstock up --demo`. It takes the nats on PATH, or else
compiles one into the cache. `./penstock nats help` lists the CLI's commands.

  ./penstock nats stream ls
TEXT
}

run_nats() {
  local home=${PENSTOCK_HOME:-$ROOT/.penstock} url
  case ${1:-} in
    -h | --help | "") nats_usage; return 0 ;;
    --home) home=${2:?--home needs a folder}; shift 2 ;;
  esac
  [ -e "$home/demo.creds" ] || die "$home has no demo tenant: run ./penstock up --demo first."
  # The status is not 0 while a service is down, such as a killed node.
  url=$( (stack status --home "$home" --json) | sed -n 's/^  "client" : "\(.*\)",$/\1/p') || true
  [ -n "$url" ] || die "the stack in $home has no address: run ./penstock up --demo first."
  if ! on_path nats; then
    # shellcheck source=/dev/null
    . "$ROOT/scripts/tools.sh"
    install_nats_cli
    PATH=$TOOL_BIN:$PATH
  fi
  # The user's own context or variables may name another server or login.
  unset "${!NATS_@}"
  NATS_URL=$url NATS_CREDS=$home/demo.creds exec nats --no-context "$@"
}
