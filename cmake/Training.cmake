# Profile-guided optimisation (PGO). A build with KRAFTSIM_TRAINING=record writes a profile while tools/train runs it, and
# a build with KRAFTSIM_TRAINING=apply uses that profile together with link-time optimisation. Only code that links the
# target kraftsim_training is affected, so the second build reuses the other objects of the first.
set(KRAFTSIM_PROFILE ${PROJECT_BINARY_DIR}/training CACHE PATH "Directory of the PGO profile; clang reads default.profdata")
add_library(kraftsim_training INTERFACE)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(record -fprofile-generate=${KRAFTSIM_PROFILE})
  # Code that the training did not reach is compiled as if there had been no training.
  set(apply -fprofile-use=${KRAFTSIM_PROFILE} -fprofile-partial-training -Wno-missing-profile -flto=auto)
  set(apply_link -flto=auto)
else()
  # The profile identifies local functions by the file's name alone, so it fits a build in another directory.
  set(names "SHELL:-mllvm -static-func-full-module-prefix=false")
  set(record -fprofile-generate=${KRAFTSIM_PROFILE})
  set(apply -fprofile-use=${KRAFTSIM_PROFILE}/default.profdata -flto=thin)
  set(apply_link -flto=thin)
endif()

if(KRAFTSIM_TRAINING STREQUAL "record")
  target_compile_options(kraftsim_training INTERFACE ${record} ${names})
  add_link_options(${record})
elseif(KRAFTSIM_TRAINING STREQUAL "apply")
  target_compile_options(kraftsim_training INTERFACE ${apply} ${names})
  add_link_options(${apply_link})
elseif(KRAFTSIM_TRAINING)
  message(FATAL_ERROR "KRAFTSIM_TRAINING: expected 'record', 'apply' or an empty value, found '${KRAFTSIM_TRAINING}'")
endif()
