# The dependencies of `make demo` and `make test` on conda-forge. tools/setup installs them into build/conda where it
# cannot use apt. For `make demo` it stops reading at the line "# Tests".
name: kraftsim
channels: [conda-forge, nodefaults]
dependencies:
  - bash
  - ccache
  - cmake>=3.25
  - cxx-compiler
  - fmt>=9
  - libarchive
  - libboost-devel
  - mbedtls
  - mimalloc
  - ninja
  - nlohmann_json>=3.11
  - pip
  # The newest Python usually lacks a package of the tests, and cannot be replaced when they are added later.
  - python>=3.11,<3.15
  - xxhash
  - yaml-cpp>=0.7
  - zlib
  # Tests
  - distributed
  - doctest
  - hypothesis
  - ipykernel
  - jsonschema
  - markdown-it-py
  - matplotlib-base
  - nbclient
  - nodejs
  - numpy
  - pandas
  - patch
  - pybind11
  - pytest
  - pytest-xdist
  - pyyaml
  - rapidcheck
  - scipy
  - xarray
