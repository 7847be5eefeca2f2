name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # .ci/run installs Debian's packages as root. --init reaps the processes that tests kill.
    container:
      image: node:24-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          # A test builds an earlier release from the history.
          fetch-depth: 0
      - run: .ci/run
