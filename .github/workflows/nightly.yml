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
    container: debian:12
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [sanitizers, fuzzers, assertions, mutants, installation, swarms, determinism, includes, tests]
    steps:
      - name: Install what the checkout needs
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7.0.1
      - run: git config --global --add safe.directory '*'  # the installation checks clone the checkout
      - run: make nightly PARTS=${{ matrix.part }}
      - uses: actions/upload-artifact@v7.0.1
        if: failure()
        with:
          name: ${{ matrix.part }}
          path: |
            build/swarm
            build/release/reports
            build/checked/reports
            build/fuzz/crash-*
