# Builds the wheels and the sdist of a release, by hand or for a tag v*. They are kept as artifacts; nothing is published.
#
# This workflow has not run yet. tools/wheel is tested on x86-64 with Python 3.11; the other combinations are not.
name: release
on:
  workflow_dispatch:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  linux:  # profile-guided, with link-time optimisation and mimalloc
    runs-on: ${{ matrix.os }}
    container: python:${{ matrix.python }}-bookworm
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
        python: ["3.11", "3.12", "3.13", "3.14"]
    steps:
      - uses: actions/checkout@v7.0.1
      - run: tools/wheel /usr/local/bin/python3
      - run: pip install dist/*.whl && kraftsim run demo && python -c "import kraftsim; print(kraftsim.run('demo').summary)"
      - uses: actions/upload-artifact@v7.0.1
        with:
          name: wheel-${{ matrix.os }}-${{ matrix.python }}
          path: dist/*.whl

  sdist:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7.0.1
      - run: pipx run build --sdist
      - uses: actions/upload-artifact@v7.0.1
        with:
          name: sdist
          path: dist/*.tar.gz

  libraries:  # headers and sources for macOS
    runs-on: ubuntu-24.04
    container: debian:12
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7.0.1
      - run: tools/wheel --libraries
      - uses: actions/upload-artifact@v7.0.1
        with:
          name: libraries
          path: build/wheel/libraries

  macos:  # a plain release build
    needs: libraries
    runs-on: macos-15
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/download-artifact@v8.0.1
        with:
          name: libraries
          path: libraries
      - uses: pypa/cibuildwheel@v4.2.0
        env:
          CIBW_BUILD: "cp311-* cp312-* cp313-* cp314-*"
          CIBW_CONFIG_SETTINGS: cmake.define.KRAFTSIM_LIBRARIES=${{ github.workspace }}/libraries
          CIBW_ENVIRONMENT_MACOS: MACOSX_DEPLOYMENT_TARGET=14.0
          CIBW_TEST_COMMAND: >-
            kraftsim run crash_leader_60s_r3 &&
            python -c "import kraftsim; print(kraftsim.run('demo').summary)"
      - uses: actions/upload-artifact@v7.0.1
        with:
          name: wheels-macos
          path: wheelhouse/*.whl
