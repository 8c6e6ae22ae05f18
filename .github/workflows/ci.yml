# Runs README's two commands as an ordinary user, and .ci/run. The part "recorded" needs the folder "shared", which is not
# published, so its tests are skipped here.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.system || 'ubuntu-24.04' }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: readme
            command: scripts/playground --stores 4 --workload tidb --detach && scripts/test && scripts/pdctl tso now
          # The launchers run with the system's Bash 3.2.
          - name: macos
            system: macos-15
            command: >-
              brew install bash && scripts/playground --stores 4 --workload tidb --detach && scripts/test &&
              /bin/bash scripts/pd-node --version && tar -xzf "$(scripts/package --pdctl)" &&
              /bin/bash pdctl-*/bin/pdctl doctor
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs of ${{ matrix.name }}
          path: target/test-logs

  part:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [unit, smoke, simulation, integration, process, tikv-client, recorded, guides]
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
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" bash .ci/run ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs of ${{ matrix.part }}
          path: target/test-logs
