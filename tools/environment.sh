# shellcheck shell=bash
# Sourced by the scripts that build and test, before they change directory. Selects the toolchain: the conda environment
# if it exists, otherwise the system's. Works with Bash 3.2, which macOS ships.
conda_prefix=${KRAFTSIM_CONDA:-$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/build/conda}
conda_prefix=${conda_prefix/#\~\//${HOME:-}/} # make and zsh pass a tilde on
if [[ $conda_prefix != /* ]]; then export KRAFTSIM_CONDA=$PWD/$conda_prefix && conda_prefix=$KRAFTSIM_CONDA; fi

if [[ -x $conda_prefix/bin/python3 ]]; then
  [[ $PATH == "$conda_prefix/bin:"* ]] || export PATH=$conda_prefix/bin:$PATH
  if [[ ${BASH_VERSINFO[0]} -lt 4 && -x $conda_prefix/bin/bash ]]; then exec "$conda_prefix/bin/bash" "$0" "$@"; fi
  export CMAKE_PREFIX_PATH=$conda_prefix
  if [[ -x $conda_prefix/bin/g++ ]]; then export CXX=${CXX:-g++}; else export CXX=${CXX:-clang++}; fi
  KRAFTSIM_INTERPRETER=$conda_prefix/bin/python3
elif command -v dpkg-query >/dev/null; then
  KRAFTSIM_INTERPRETER=/usr/bin/python3 # the only one that sees the packages of apt
else
  KRAFTSIM_INTERPRETER=$(command -v python3 || echo python3)
fi
export KRAFTSIM_INTERPRETER
