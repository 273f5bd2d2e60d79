# ./check --merge on both Debian releases, and one job for each suite. bin/check-workflow checks this file.
name: check

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash # with pipefail

jobs:
  gate:
    name: merge tier on Debian ${{ matrix.debian }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        debian: ["12", "13"]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # tests build earlier releases from their commits
          persist-credentials: false
      - uses: ./.github/actions/build-tools
      - name: Install a portable JDK, because Debian 12 has none
        if: matrix.debian == '12'
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - name: Run the gate, the slow tests and the smoke scenarios
        env:
          DEBIAN: ${{ matrix.debian }}
        run: sudo --preserve-env=CI,JAVA_HOME ./check --merge --bare "$DEBIAN"
      - name: Make the reports readable
        if: ${{ !cancelled() }}
        run: sudo chown -R "$USER" .
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: gate-${{ matrix.debian }}
          path: target/bare-*/

  list:
    name: list the suites
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - id: list
        run: |
          suites=$(./check --list --names | jq --raw-input --null-input --compact-output '[inputs]')
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  suite:
    name: suite ${{ matrix.suite }} on Debian ${{ matrix.debian }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
        debian: ["13"]
        exclude:
          - { suite: verdicts, debian: "13" }
        include: # only a package with a portable JDK can be tested in a cluster of both releases
          - { suite: package.lab, debian: "12" }
          - { suite: update, debian: "12" }
          - { suite: hosts, debian: "12" }
          - { suite: verdicts, debian: "12" }
          # The releases differ in nftables and in the kernel.
          - { suite: firewall.host, debian: "12" }
          - { suite: firewall.kernel, debian: "12" }
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/build-tools
      - name: Install a portable JDK, because Debian 12 has none
        if: matrix.debian == '12'
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - name: Run the suite
        env:
          DEBIAN: ${{ matrix.debian }}
          SUITE: ${{ matrix.suite }}
        run: sudo --preserve-env=CI,JAVA_HOME ./check --bare "$DEBIAN" --suite "$SUITE"
      - name: Make the reports readable
        if: ${{ !cancelled() }}
        run: sudo chown -R "$USER" .
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: suite-${{ matrix.suite }}-${{ matrix.debian }}
          path: target/bare-*/
