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

  test:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    steps:
      - name: Tools that the checkout needs
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7.0.1
        with:
          fetch-depth: 0  # tools/lint compares its exemptions with a past release
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/cache@v5
        with:
          path: .ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - name: Test
        run: bash .ci/run
        env:
          CCACHE_DIR: ${{ github.workspace }}/.ccache
      - uses: actions/upload-artifact@v7.0.1
        if: failure()
        with:
          name: reports
          path: build/release/reports
