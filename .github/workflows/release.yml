# Runs the release check once a week, each part on a machine of its own. The parts "recorded" and "real" need files and
# programs that these machines lack, so a maintainer runs them before a release.
name: Release check

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        parts: [simulation, integration, process, guides, fuzz, search, soak]
    steps:
      - uses: actions/checkout@v4
        with:
          # RollingUpgradeTest builds the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      # Installing packages and creating namespaces need root.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" bash .ci/install
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" scripts/test --release ${{ matrix.parts }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs of ${{ matrix.parts }}
          path: |
            target/test-logs
            target/bench-soak/*/*/log.txt
