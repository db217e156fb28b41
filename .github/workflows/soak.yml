name: Soak

on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    strategy:
      fail-fast: false
      matrix:
        part: [mutants, models, new-seeds, simulation, in-process, end-to-end]
    runs-on: ubuntu-latest
    timeout-minutes: 360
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
      - name: Run the part, which prints the command that replays a failure
        run: |
          git config --global --add safe.directory '*'
          .ci/soak ${{ matrix.part }}
