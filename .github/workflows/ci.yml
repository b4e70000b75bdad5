name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  # A push or pull request runs the gate. A nightly or manual run has one job for each suite of scripts/tiers.txt.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites || '["gate"]' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: |
          # The suite containers and the kubelets of two parts need cgroup v1, which GitHub's runners lack.
          parts=$(sed -n 's/^prove_\([a-z]*\)() .*/deploy:\1/p' tests/deploy/*.sh | grep -vxE 'deploy:(kubernetes|zones)')
          suites=$({ ./penstock test all --list | grep -vxE 'deploy|containers'; echo "$parts"; } | jq -Rnc '[inputs]')
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.suite }}
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.plan.outputs.suites) }}
    # The tools' installation is tested on Debian 12. Fault tests need root, namespaces and loop devices.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          # Upgrade tests build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # conda-forge's JDK cannot link the packages' runtime.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - if: matrix.suite == 'gate'
        run: .ci/run
      - if: matrix.suite != 'gate'
        run: TEST_SEED=$((GITHUB_RUN_ID % 1000000)) ./penstock test "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ strategy.job-index }}-${{ github.run_attempt }}
          path: |
            target/test-logs
            tests/e2e/test-results
          retention-days: 14
