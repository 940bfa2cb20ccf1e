name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  workflows:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: docker://rhysd/actionlint:1.7.12

  # The first two commands of the README, with conda-forge.
  platforms:
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: Ubuntu, os: ubuntu-24.04}
          - {name: Fedora, os: ubuntu-24.04, container: "fedora:latest"}
          - {name: macOS, os: macos-15}
    steps:
      - if: matrix.container
        run: dnf install -y bzip2 diffutils git make tar
      - uses: actions/checkout@v7.0.1
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v3
      - run: make demo
      - run: env -u CI make test  # tests that need Linux or Debian's packages may be skipped

  test:
    runs-on: ubuntu-latest
    container: {image: "debian:12", options: --privileged}  # real clusters run in network namespaces
    timeout-minutes: 130
    steps:
      - name: Tools that the checkout needs
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v7.0.1
        with:
          fetch-depth: 0  # tools/lint compares its exemptions with a past release
      - uses: mamba-org/setup-micromamba@v3  # Debian's toolchain is too old
      - run: micromamba create -y -p /opt/java -c conda-forge 'openjdk>=25' maven && echo /opt/java/bin >>"$GITHUB_PATH"
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/cache/restore@v5
        with:
          path: .ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - name: Test
        run: bash .ci/run
        timeout-minutes: 120  # below the limit of the job, so that the cache is still saved
        env:
          CCACHE_DIR: ${{ github.workspace }}/.ccache
          CCACHE_MAXSIZE: 2G
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: .ccache
          key: ccache-${{ github.sha }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7.0.1
        if: failure()
        with:
          name: reports
          path: build/release/reports
