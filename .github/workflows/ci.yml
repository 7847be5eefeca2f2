name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v5
      - run: npm run check

  test:
    strategy:
      fail-fast: false
      matrix:
        # The parts of packages/tools/src/tests/parts.ts.
        part: [quick, system, long, lab, postgres, browser, deploy, released, rehearsals]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # .ci/run installs Debian's packages as root. --init reaps the processes that tests kill.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          # A test builds an earlier release from the history.
          fetch-depth: 0
      # The folder belongs to the runner's user, and git runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.part }}

  # One result for a branch rule to require. GitHub counts a skipped job as passed, so it always runs.
  ci:
    needs: [check, test]
    if: always()
    runs-on: ubuntu-latest
    steps:
      - run: test "${{ needs.check.result }} ${{ needs.test.result }}" = "success success"
