# Test programs, benchmarks and fuzz targets. Sources are found by globbing.

set(kraftsim_test_options $<$<CONFIG:Release>:-O0> ${KRAFTSIM_COLD_FLAGS})  # half to compile; what it tests is optimised

# kraftsim_test_program(<name> <source>...): a program that only tests run, compiled as one translation unit.
function(kraftsim_test_program name)
  add_executable(${name} ${ARGN})
  kraftsim_together(${name} 0)
  target_compile_options(${name} PRIVATE ${kraftsim_test_options})
  target_link_libraries(${name} PRIVATE kraftsim_allocator)
endfunction()

# Each translation unit spends seconds on headers before its first test, so builds of whole groups also compile the tests
# of several folders together. Builds for editing have one program per folder.
if(KRAFTSIM_UNITY AND KRAFTSIM_UNITY_FILES EQUAL 0 AND NOT KRAFTSIM_EDITED_MODULE)
  set(kraftsim_merge_tests ON)
endif()

# kraftsim_tests(<dir> IN <group> [LABELS <label>...] [MODULES <module>...] [DEFINE <macro>...] [TIMEOUT <seconds>]
#                [EACH_CASE])
#
# tests/<dir>/*.cpp are doctest cases, linked with the library of the module of the same name unless MODULES says
# otherwise. The command test_<dir> runs them: it is their program, or a script that selects them in the program of their
# group. They are one ctest test, or with EACH_CASE one per TEST_CASE, and run in the repository's root. `make test`
# leaves those with the label `long` to the long tier.
function(kraftsim_tests dir)
  if(NOT KRAFTSIM_TESTS)
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 ARG "EACH_CASE" "IN;TIMEOUT" "LABELS;MODULES;DEFINE")
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${dir}/*.cpp)
  set(tests ${sources})
  list(FILTER tests INCLUDE REGEX "_test\\.cpp$")
  if(NOT tests)
    return()
  endif()
  if(NOT ARG_MODULES)
    set(ARG_MODULES ${dir})
  endif()
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 300)
  endif()
  string(REPLACE "/" "_" name "test_${dir}")
  set(command ${PROJECT_BINARY_DIR}/${name})
  set(program ${name})
  if(kraftsim_merge_tests)
    set(program tests_${ARG_IN})
    file(WRITE ${command} "#!/bin/sh\nexec \"$(dirname \"$0\")/${program}\" '--source-file=*tests/${dir}/*' \"$@\"\n")
    file(CHMOD ${command} PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
    add_custom_target(${name})
    add_dependencies(${name} ${program})
  endif()
  if(NOT TARGET ${program})
    kraftsim_test_program(${program})
    target_link_libraries(${program} PRIVATE kraftsim_test_main rapidcheck)
  endif()
  target_sources(${program} PRIVATE ${sources})
  target_compile_definitions(${program} PRIVATE ${ARG_DEFINE})
  kraftsim_link(${program} ${ARG_MODULES})
  set(names ${dir})
  if(ARG_EACH_CASE)
    set(names)
    foreach(source IN LISTS tests)
      file(STRINGS ${source} cases REGEX "^TEST_CASE\\(")
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
      foreach(case IN LISTS cases)
        string(REGEX REPLACE "^TEST_CASE\\(\"(.*)\"\\).*" "\\1" case "${case}")
        string(REPLACE "," "?" filter "${case}")  # a comma separates doctest's filters
        add_test(NAME "${dir}/${case}" COMMAND ${command} "-tc=${filter}" WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
        list(APPEND names "${dir}/${case}")
      endforeach()
    endforeach()
  else()
    add_test(NAME ${dir} COMMAND ${command} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  endif()
  set_tests_properties(${names} PROPERTIES
    LABELS "${ARG_LABELS}"
    TIMEOUT ${ARG_TIMEOUT}
    FAIL_REGULAR_EXPRESSION "test cases: +0 "  # the filter selects nothing
    ENVIRONMENT "KRAFTSIM_BIN=${KRAFTSIM_BIN}")
endfunction()

# kraftsim_programs(<folder> PREFIX <prefix> [LIBS <target>...] [OPTIONS <flag>...])
#
# One program per .cpp of a folder: benchmarks, probes and fuzz targets. OPTIONS apply to compiling and linking.
function(kraftsim_programs folder)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "PREFIX" "LIBS;OPTIONS")
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  foreach(source IN LISTS sources)
    get_filename_component(name ${source} NAME_WE)
    set(name ${ARG_PREFIX}_${name})
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE ${ARG_LIBS} kraftsim_allocator)
    target_compile_options(${name} PRIVATE ${ARG_OPTIONS})
    target_link_options(${name} PRIVATE ${ARG_OPTIONS})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/${folder})
  endforeach()
endfunction()
