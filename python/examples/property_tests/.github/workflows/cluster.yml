# Simulates the cluster. Each commit is tested with 1,000 seeds derived from its hash, sharded across four jobs.
name: cluster
on: [push, pull_request]

# kraftsim is not on PyPI. Pin its source, because results for a seed differ between versions:
# git+https://HOST/PATH@COMMIT, or the URL of a wheel, which needs no compiler.
env:
  KRAFTSIM_SOURCE: ""

jobs:
  simulate:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/setup-python@v7.0.0
        with:
          python-version: "3.12"
      - run: >-
          sudo apt-get update && sudo apt-get install -y
          g++ libboost-dev libboost-program-options-dev nlohmann-json3-dev libfmt-dev libxxhash-dev
          libyaml-cpp-dev zlib1g-dev libarchive-dev libmbedtls-dev libmimalloc-dev
      - run: pip install "kraftsim[test] @ ${KRAFTSIM_SOURCE:?fill in KRAFTSIM_SOURCE at the top of this CI file}"
      - uses: actions/cache/restore@v5  # lets Hypothesis retry earlier failures first
        with:
          path: .hypothesis
          key: hypothesis-${{ matrix.part }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: hypothesis-${{ matrix.part }}-
      # Hypothesis's CI profile would generate the same examples in every run.
      - run: >-
          pytest --kraftsim-seeds commit:1000 --kraftsim-shard ${{ matrix.part }}/4
          --hypothesis-profile default --junitxml report.xml
      - uses: actions/cache/save@v5  # actions/cache would save only after a job without failures
        if: always()
        with:
          path: .hypothesis
          key: hypothesis-${{ matrix.part }}-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7.0.1  # a shrunk scenario and a report for each failure
        if: failure()
        with:
          name: kraftsim-${{ matrix.part }}
          path: .kraftsim
          include-hidden-files: true
