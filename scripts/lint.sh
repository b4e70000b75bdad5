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
    xargs -r -d '\n' web-console/scripts/tool.sh prettier --log-level warn "$1")
}

# Each language's formatter, linter and type checker over docs/examples, the journeys' clients and the applications.
lint_examples() (
  local console=$ROOT/web-console e2e=$ROOT/tests/e2e module
  local scripts=(python "$e2e"/clients/{worker,failover}.py "$e2e/applications/python")
  install_clients
  install_staticcheck
  "$PENSTOCK_PYTHON" -m pip install -q --disable-pip-version-check ruff==0.17.9 mypy==2.5.0 || die "ruff and mypy could not be installed"
  export GOGC=400
  cd "$ROOT/docs/examples" || exit
  for module in go "$e2e/clients/go" "$e2e/applications/go"; do
    (cd "$module" && ! "$("$GO" env GOROOT)/bin/gofmt" -l . | grep . && "$GO" vet ./... && "$TOOL_BIN/staticcheck" ./...) ||
      die "gofmt, go vet or staticcheck found faults in $module"
  done
  ("$PENSTOCK_PYTHON" -m ruff format -q --no-cache --diff "${scripts[@]}" &&
    "$PENSTOCK_PYTHON" -m ruff check -q --no-cache --target-version py315 "${scripts[@]}" &&
    "$PENSTOCK_PYTHON" -m mypy --strict --cache-dir /dev/null python "$e2e/clients/failover.py" "$e2e/applications/python") || die "ruff or mypy found faults in the examples"
  ("$console/node_modules/.bin/prettier" --log-level warn --check javascript/*.mjs browser/*.{mjs,html} "$e2e"/applications/*.mjs &&
    "$console/node_modules/.bin/eslint" --max-warnings 0 --config "$console/eslint.config.js" --rule 'no-console: off' javascript browser &&
    "$console/node_modules/typescript-native/bin/tsc" --checkers 1 -p "$e2e/tsconfig.examples.json") || die "Prettier, ESLint or tsc found faults in the examples"
  # The suite applications compiles without the checks, and Maven would keep those classes.
  rm -rf "$e2e/applications/java/target"
  for module in "$ROOT/docs/examples/java" "$e2e/applications/java"; do
    mvn_run -q -f "$module/pom.xml" compile || die "the formatter, javac or Error Prone found faults in $module"
  done
  # The release archive takes docs/ as it is.
  rm -r java/target
)

suite_console-lint() { (cd "$ROOT/web-console" && npm run api:check && npm run typecheck && npm run lint); }

suite_lint() {
  install_console_packages
  (cd "$ROOT" && files_to_lint '*.sh' | xargs -r -d '\n' shellcheck -x) || die "shellcheck found faults"
  install_actionlint
  (cd "$ROOT" && "$TOOL_BIN/actionlint" .github/workflows/*.yml) || die "actionlint found faults"
  run_prettier --check || die "not formatted: run ./penstock fmt"
  # The console's own files are linted by console-lint.
  (cd "$ROOT/tests" && files_to_lint 'tests/e2e/*.ts' 'tests/e2e/applications/*.mjs' | sed 's|^tests/||' |
    xargs -r -d '\n' ../web-console/scripts/tool.sh eslint --max-warnings 0 --config ../web-console/eslint.config.js) ||
    die "ESLint found faults in the journeys"
  (cd "$ROOT/tests/e2e" && ../../web-console/node_modules/typescript-native/bin/tsc -p .) || die "tsc found faults in the journeys"
  provider_gates
  lint_examples
  say "Shell files, the workflow, TypeScript files, the provider and the examples pass."
}
