# The dependencies of `make demo` and `make test` on conda-forge. tools/setup installs them into build/conda where it
# cannot use apt. For `make demo` it stops reading at the line "# Tests".
name: kraftsim
channels: [conda-forge, nodefaults]
dependencies:
  - bash
  - ccache
  - cmake>=4.4
  - fmt>=9
  - gxx>=16
  - libarchive
  - libboost-devel
  - mbedtls
  - mimalloc
  - ninja
  - nlohmann_json>=3.11
  - pip
  - python>=3.15
  - xxhash
  - yaml-cpp>=0.7
  - zlib
  # Tests
  - doctest
  - nodejs>=26
  - patch
  - rapidcheck
