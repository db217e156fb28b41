name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # .ci/install-programs needs Debian's packages. Some tests need network namespaces and loop devices.
    container:
      image: debian:12
      options: --privileged --init --shm-size=8g
    steps:
      - name: Install the tools
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git procps
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build the earlier releases from their commits.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install the wrapper's Maven where all users can read it
        run: MAVEN_USER_HOME=/opt/maven ./mvnw -B -v | sed -n 's|^Maven home. \(.*\)|\1/bin|p' >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Run the checks
        run: |
          git config --global --add safe.directory '*'
          .ci/run

  smoke:
    strategy:
      fail-fast: false
      matrix:
        include:
          - system: windows-latest
            launcher: .\dist\raftctl.cmd
          - system: macos-latest
            launcher: ./dist/raftctl
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install the wrapper's Maven
        shell: bash
        run: ./mvnw -B -v | sed -n 's|^Maven home. \(.*\)|\1/bin|p' >>"$GITHUB_PATH"
      - name: Build the jar with the first run
        run: ${{ matrix.launcher }} version
      - name: Try the main commands with java -jar
        shell: bash
        run: .ci/smoke java -jar "$PWD/dist/raftctl.jar"
      - name: Try them with the launcher
        if: runner.os == 'macOS'
        run: .ci/smoke "$PWD/dist/raftctl"
