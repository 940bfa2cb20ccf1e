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
else
  KRAFTSIM_INTERPRETER=$(python3 -c 'import sys; print(sys._base_executable)' 2>/dev/null || echo python3) # not a shim
fi
export KRAFTSIM_INTERPRETER
