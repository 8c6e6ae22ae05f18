# Runs each part of .ci/run on a machine of its own. The part "recorded" needs the folder "shared", which is not published.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        parts: [unit smoke, simulation, integration, process tikv-client, guides]
    steps:
      - uses: actions/checkout@v4
        with:
          # RollingUpgradeTest builds the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      # Installing packages and creating namespaces need root.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" bash .ci/run ${{ matrix.parts }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs of ${{ matrix.parts }}
          path: target/test-logs
