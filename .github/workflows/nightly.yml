name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-latest
    container: {image: "debian:12", options: --privileged}  # real clusters run in network namespaces
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [sanitizers, fuzzers, assertions, mutants, installation, swarms, determinism, includes, macos, web, tests]
    steps:
      - name: Install what the checkout needs
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7.0.1
        with:
          fetch-depth: 0  # the examples of earlier releases come from their commits
      - run: git config --global --add safe.directory '*'  # the installation checks clone the checkout
      - run: make nightly PARTS=${{ matrix.part }}
      - uses: actions/upload-artifact@v7.0.1
        if: failure()
        with:
          name: ${{ matrix.part }}
          path: |
            build/release-check
            build/swarm
            build/release/reports
            build/checked/reports
            build/fuzz/crash-*

  newest-toolchains:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        compiler: [g++, clang++]
    env:
      CXX: ${{ matrix.compiler }}
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: mamba-org/setup-micromamba@v3
      - run: micromamba create --yes --prefix "$PWD/build/conda" --channel conda-forge gxx clangxx
      - run: make test
