# shellcheck shell=bash
# Sourced by ./penstock: shellcheck, Prettier and ESLint over the shell and TypeScript files that lint-exempt.txt does not list.

# Prints the files to check, relative to the root. Arguments: git pathspecs.
files_to_lint() {
  local file
  git -C "$ROOT" ls-files --cached --others --exclude-standard -- "$@" |
    { grep -vxFf "$ROOT/scripts/lint-exempt.txt" || true; } |
    while IFS= read -r file; do
      if [ -f "$ROOT/$file" ]; then printf '%s\n' "$file"; fi
    done
}

# $1: --check or --write.
run_prettier() {
  (cd "$ROOT" && files_to_lint '*.ts' '*.tsx' |
    xargs -r -d '\n' web-console/node_modules/.bin/prettier --log-level warn "$1")
}

suite_lint() {
  install_console_packages
  (cd "$ROOT" && files_to_lint '*.sh' | xargs -r -d '\n' shellcheck -x) || die "shellcheck found faults"
  run_prettier --check || die "not formatted: run ./penstock fmt"
  # The console's own files are linted by its `npm test`.
  (cd "$ROOT/tests" && files_to_lint 'tests/e2e/*.ts' | sed 's|^tests/||' |
    xargs -r -d '\n' ../web-console/node_modules/.bin/eslint --max-warnings 0 --config ../web-console/eslint.config.js) ||
    die "ESLint found faults in the journeys"
  say "Shell and TypeScript files pass."
}
