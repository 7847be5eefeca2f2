name: Weekly

on:
  schedule:
    # Mondays. GitHub may delay or drop a run at a full hour.
    - cron: "17 0 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  newest:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # .ci/install installs Debian's packages as root. --init reaps the processes that tests kill.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          # The job runs versions that we have not reviewed.
          persist-credentials: false
      # The command asks git for the files, and the folder belongs to the runner's user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/install
      - run: npm run test:newest
        env:
          TODOKE_TEST_POSTGRES: real

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm test
      # A first run must leave the clone as it was.
      - run: git status --short && test -z "$(git status --short)"
