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
        part: [sanitizers, fuzzers, mutants, swarms, determinism, includes, tests]
    steps:
      - name: Install what the checkout needs
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
      - run: make nightly PARTS=${{ matrix.part }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: ${{ matrix.part }}
          path: |
            build/swarm
            build/ci/reports
            build/fuzz/crash-*
