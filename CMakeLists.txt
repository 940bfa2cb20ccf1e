# kraftsim: a deterministic simulator of Kafka's control plane. `make help` lists what people run; CMakePresets.json
# holds the builds. cmake/modules.json declares the dependencies between modules.
cmake_minimum_required(VERSION 3.25)

# Assertions and results never depend on NDEBUG, so no build type defines it.
set(CMAKE_CXX_FLAGS_RELEASE "-O2" CACHE STRING "Flags of the build type Release")
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Build type")
endif()

project(kraftsim VERSION 0.1.0 LANGUAGES CXX DESCRIPTION "Deterministic simulator of Kafka's control plane")

if(DEFINED SKBUILD)
  set(in_wheel ON)
else()
  set(in_wheel OFF)
endif()
if(PROJECT_IS_TOP_LEVEL AND NOT in_wheel)
  set(develop ON)
else()
  set(develop OFF)
endif()
option(KRAFTSIM_UNITY "Compile the files of a module together" ON)
set(KRAFTSIM_UNITY_FILES 12 CACHE STRING "So many at a time; 0: all of several modules, the quickest from nothing")
option(KRAFTSIM_TESTS "Build the doctest programs" ${develop})
option(KRAFTSIM_PYTHON "Build the Python module" ${in_wheel})
option(KRAFTSIM_BENCH "Build bench/ (Google Benchmark)" OFF)
option(KRAFTSIM_MIMALLOC "Programs allocate with mimalloc: a seventh faster" OFF)
option(KRAFTSIM_WEB "Build the program of the web page and nothing else (tools/web)" OFF)
option(KRAFTSIM_FUZZ "Build tests/fuzz/ (libFuzzer; clang only)" OFF)
set(KRAFTSIM_TRAINING "" CACHE STRING "'record' what runs do, or 'apply' what was recorded (g++ only; tools/trained)")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(NOT KRAFTSIM_WEB)
  set(CMAKE_POSITION_INDEPENDENT_CODE ON)  # every library ends up in the Python module as well
endif()
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

if(KRAFTSIM_WEB)
  add_compile_options(-w)  # other builds warn
  # A page has no threads, and its C++ library no mutex, which Boost.Math includes all the same.
  add_compile_definitions(BOOST_DISABLE_THREADS BOOST_SMART_PTR_DETAIL_LIGHTWEIGHT_MUTEX_HPP_INCLUDED)
else()
  # Nobody replaces one of our functions at load time, so position-independent code may inline them all the same.
  add_compile_options(-fno-semantic-interposition)
endif()
# A fused multiply-add rounds differently; without contraction, -O0 and -O3 and both compilers agree.
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror=switch -ffp-contract=off)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
  # False alarms: on `"text" + std::string` (GCC bug 105651); on the same and on fmt, when a program is linked.
  # -Wstringop-overread takes the heap branch of Boost's small_vector for a read from its inline buffer.
  add_compile_options(-Wno-restrict -Wno-stringop-overread)
  add_link_options(-Wno-stringop-overflow)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wno-deprecated-declarations)  # of libstdc++ 12 in itself: clang sees the use, GCC does not
endif()

find_program(KRAFTSIM_CCACHE ccache)
if(KRAFTSIM_CCACHE AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${KRAFTSIM_CCACHE})
endif()
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)  # an assertion names its file the same everywhere
if(KRAFTSIM_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
if(KRAFTSIM_TRAINING STREQUAL "record")
  set(training -fprofile-generate=${PROJECT_BINARY_DIR}/training)
elseif(KRAFTSIM_TRAINING STREQUAL "apply")
  # What the training did not come to is compiled as if there had been none.
  set(training -fprofile-use=${PROJECT_BINARY_DIR}/training -fprofile-partial-training -Wno-missing-profile)
elseif(KRAFTSIM_TRAINING)
  message(FATAL_ERROR "KRAFTSIM_TRAINING is '${KRAFTSIM_TRAINING}'; it is 'record', 'apply' or empty")
endif()
add_compile_options(${training})
add_link_options(${training})

if(KRAFTSIM_MIMALLOC)
  find_package(mimalloc REQUIRED)
  link_libraries(mimalloc)  # it stands in for malloc and operator new wherever it is linked
endif()

include(cmake/Libraries.cmake)
include(cmake/Modules.cmake)
include(cmake/Tests.cmake)
include(cmake/Version.cmake)
include(cmake/SimulatorId.cmake)
include(cmake/BuiltIn.cmake)
include(cmake/Messages.cmake)
if(NOT KRAFTSIM_WEB)
  include(cmake/KafkaHost.cmake)
  set(engine_libraries kraftsim_kafka_host Threads::Threads)
endif()

# ---- Modules, grouped as they are compiled together -----------------------------------------------------------------
add_library(kraftsim_headers INTERFACE)
target_link_libraries(kraftsim_headers INTERFACE Boost::headers fmt::fmt nlohmann_json::nlohmann_json)
target_include_directories(kraftsim_headers SYSTEM INTERFACE ${XXHASH_INCLUDE_DIR})

kraftsim_modules(protocol MODULES core/protocol LIBS kraftsim_messages kraftsim_core_base)
kraftsim_modules(kraft MODULES core/base core/records core/raft core/metadata core/node sim/engine sim/world sim/cluster
                 sim/data sim/external sim/kraft LIBS kraftsim_crypto ${engine_libraries})
kraftsim_modules(models MODULES sim/zookeeper sim/migration sim/check sim/stats sim/measure)
kraftsim_modules(analysis COLD MODULES sim/support sim/scenario sim/run sim/swarm sim/explain sim/experiment sim/assess
                 sim/report
                 LIBS Threads::Threads kraftsim_built_in kraftsim_version kraftsim_simulator_id)
set_source_files_properties(sim/report/build.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

if(KRAFTSIM_WEB)
  kraftsim_modules(web MODULES sim/web)
  include(cmake/Web.cmake)
  return()
endif()

# The command: every verb is in the module's library, so that tests can link it; main.cpp alone makes it a program.
set(KRAFTSIM_BIN ${PROJECT_BINARY_DIR}/sim/cli/kraftsim)
kraftsim_modules(ops COLD MODULES sim/output sim/ops sim/ops/config sim/ops/storage sim/ops/quorum sim/ops/import
                 sim/ops/migration sim/ops/calibrate LIBS yaml-cpp)
kraftsim_modules(cli COLD MODULES sim/cli LIBS Boost::program_options)
add_executable(kraftsim sim/cli/main.cpp)
target_link_libraries(kraftsim PRIVATE kraftsim_sim_cli)
set_target_properties(kraftsim PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim/cli)
if(in_wheel)
  install(TARGETS kraftsim DESTINATION ${SKBUILD_SCRIPTS_DIR})  # pip puts it where commands are
else()
  install(TARGETS kraftsim)
endif()

# ---- Tests: one program per folder ----------------------------------------------------------------------------------
if(KRAFTSIM_TESTS)
  enable_testing()
  kraftsim_modules(web MODULES sim/web)
  find_package(doctest 2.4 REQUIRED)
  find_package(rapidcheck REQUIRED)
  add_library(kraftsim_test_main STATIC tests/support/doctest_main.cpp)
  target_link_libraries(kraftsim_test_main PUBLIC doctest::doctest)
endif()
kraftsim_tests(core/base LABELS unit property)
kraftsim_tests(core/protocol LABELS unit MODULES core/protocol core/base)
kraftsim_tests(core/records LABELS unit property)
kraftsim_tests(core/raft LABELS unit property)
kraftsim_tests(core/metadata LABELS unit property)
kraftsim_tests(core/node LABELS unit)
kraftsim_tests(sim/support LABELS unit MODULES sim/scenario)
kraftsim_tests(sim/stats LABELS unit)
kraftsim_tests(sim/engine LABELS unit property)
kraftsim_tests(sim/world LABELS unit property)
kraftsim_tests(sim/cluster LABELS unit)
kraftsim_tests(sim/data LABELS unit property)
kraftsim_tests(sim/kraft LABELS unit MODULES sim/check)
kraftsim_tests(sim/zookeeper LABELS unit)
kraftsim_tests(sim/migration LABELS unit MODULES sim/run)
kraftsim_tests(sim/check LABELS unit)
kraftsim_tests(sim/measure LABELS unit)
kraftsim_tests(sim/scenario LABELS unit MODULES sim/run)
kraftsim_tests(sim/run LABELS unit MODULES sim/swarm)
kraftsim_tests(sim/swarm LABELS unit)
kraftsim_tests(sim/explain LABELS unit MODULES sim/report)
kraftsim_tests(sim/experiment LABELS unit MODULES sim/report)
kraftsim_tests(sim/properties LABELS property MODULES sim/swarm TIMEOUT 600)
kraftsim_tests(sim/report LABELS unit)
kraftsim_tests(fault LABELS fault MODULES sim/run EACH_CASE)
kraftsim_tests(sim/ops LABELS unit MODULES sim/ops/import sim/ops/migration sim/ops/calibrate)
if(KRAFTSIM_TESTS)
  kraftsim_programs(tests/sim/ops/probes PREFIX probe LIBS kraftsim_sim_ops_config)
endif()
kraftsim_tests(sim/web LABELS unit)
if(KRAFTSIM_TESTS)
  foreach(name IN ITEMS kafka_metadata zookeeper_data)
    file(ARCHIVE_EXTRACT INPUT ${PROJECT_SOURCE_DIR}/tests/interop/${name}.tar.xz
         DESTINATION ${PROJECT_BINARY_DIR}/kafka_metadata)
  endforeach()
endif()
kraftsim_tests(interop LABELS interop MODULES sim/ops/import sim/ops/migration sim/run
               DEFINE KRAFTSIM_REAL_FILES="${PROJECT_BINARY_DIR}/kafka_metadata")
if(KRAFTSIM_TESTS)
  add_executable(interop_controller tests/interop/controller/main.cpp tests/interop/controller/disk.cpp
                 tests/interop/controller/network.cpp)
  kraftsim_link(interop_controller core/node)
  target_link_libraries(interop_controller PRIVATE Threads::Threads)
  foreach(name IN ITEMS kafka_reads_ours mixed_quorum storage planned_migration remedies migration_remedies)
    add_test(NAME interop/${name} COMMAND ${Python_EXECUTABLE} tests/interop/${name}.py WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_tests_properties(interop/${name} PROPERTIES LABELS interop TIMEOUT 600 SKIP_RETURN_CODE 77 RESOURCE_LOCK kafka_ports
      ENVIRONMENT "KRAFTSIM_BIN=${KRAFTSIM_BIN};KRAFTSIM_CONTROLLER=$<TARGET_FILE:interop_controller>")
  endforeach()
endif()
if(KRAFTSIM_TESTS)  # run by tests/sim/external/test_differential.py
  file(GLOB differential_sources CONFIGURE_DEPENDS tests/differential/*.cpp)
  add_executable(controller_differential ${differential_sources})
  kraftsim_together(controller_differential 0)
  target_compile_options(controller_differential PRIVATE $<$<CONFIG:Release>:-O0>)
  kraftsim_link(controller_differential sim/scenario)
endif()
kraftsim_tests(determinism LABELS determinism MODULES sim/report TIMEOUT 600)

# ---- Python, benchmarks, fuzzing ------------------------------------------------------------------------------------
if(KRAFTSIM_PYTHON)
  include(cmake/Python.cmake)
endif()
if(KRAFTSIM_BENCH)
  find_package(benchmark 1.7 REQUIRED)
  kraftsim_programs(bench PREFIX bench LIBS kraftsim_sim_report benchmark::benchmark benchmark::benchmark_main)
endif()
if(KRAFTSIM_FUZZ)
  kraftsim_programs(tests/fuzz PREFIX fuzz LIBS kraftsim_sim_ops_import kraftsim_sim_ops_calibrate kraftsim_sim_run
                    OPTIONS -fsanitize=fuzzer)
endif()
