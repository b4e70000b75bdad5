# shellcheck shell=bash
# Sourced by ./penstock: the manual's site, and its suites.

manual_help() {
  cat <<'EOF'
Usage: ./penstock manual [--serve]
Builds the manual's site into target/manual. A broken link or anchor fails the build.
  --serve       then serve it on 127.0.0.1:4173 until Ctrl C
  MANUAL_BASE   the path below which the site is published, such as /penstock; the root by default
EOF
}

install_manual_packages() {
  need_node
  newer "$ROOT/manual/node_modules/.stamp" manual/package-lock.json || return 0
  step "Installing the manual's site generator" npm --prefix "$ROOT/manual" ci --no-audit --no-fund
  touch "$ROOT/manual/node_modules/.stamp"
}

run_manual() {
  case $* in
    '' | --serve) ;;
    -h | --help) manual_help; return ;;
    *) say "penstock: manual does not take \"$*\"; see ./penstock manual --help"; exit 2 ;;
  esac
  install_manual_packages
  step "Building the manual's site" npm --prefix "$ROOT/manual" run build
  [ $# -eq 0 ] || exec npm --prefix "$ROOT/manual" run --silent serve
  say "The site is in $ROOT/target/manual. ./penstock manual --serve shows it."
}

suite_manual() (
  cd "$ROOT/manual" &&
    npx playwright test --project=pages &&
    ../web-console/node_modules/typescript-native/bin/tsc --checkers 1 -p . &&
    ../web-console/scripts/tool.sh eslint --max-warnings 0 --config ../web-console/eslint.config.js src test ./*.ts .vitepress/{config.ts,theme}
)

# A site that works below a path also works at the root.
suite_manual-browser() (cd "$ROOT/manual" && export MANUAL_BASE=/penstock && npm run build && npx playwright test --project=browser)
