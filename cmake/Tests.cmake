# Test programs, benchmarks and fuzz targets: one folder, one program. Sources are found by globbing.

set(kraftsim_test_options $<$<CONFIG:Release>:-O0> ${KRAFTSIM_COLD_FLAGS})  # half to compile; what it tests is optimised

# kraftsim_tests(<dir> [LABELS <label>...] [MODULES <module>...] [DEFINE <macro>...] [TIMEOUT <seconds>] [EACH_CASE])
#
# tests/<dir>/*.cpp become the doctest program test_<dir>, linked with the library of the module of the same name unless
# MODULES says otherwise, and one ctest test, or with EACH_CASE one per TEST_CASE. It runs in the repository's root.
function(kraftsim_tests dir)
  if(NOT KRAFTSIM_TESTS)
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 ARG "EACH_CASE" "TIMEOUT" "LABELS;MODULES;DEFINE")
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
  add_executable(${name} ${sources})
  kraftsim_together(${name} 0)
  target_compile_options(${name} PRIVATE ${kraftsim_test_options})
  target_compile_definitions(${name} PRIVATE ${ARG_DEFINE})
  kraftsim_link(${name} ${ARG_MODULES})
  target_link_libraries(${name} PRIVATE kraftsim_test_main rapidcheck kraftsim_allocator)
  set(names ${dir})
  if(ARG_EACH_CASE)
    set(names)
    foreach(source IN LISTS tests)
      file(STRINGS ${source} cases REGEX "^TEST_CASE\\(")
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
      foreach(case IN LISTS cases)
        string(REGEX REPLACE "^TEST_CASE\\(\"(.*)\"\\).*" "\\1" case "${case}")
        add_test(NAME "${dir}/${case}" COMMAND ${name} "-tc=${case}" WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
        list(APPEND names "${dir}/${case}")
      endforeach()
    endforeach()
  else()
    add_test(NAME ${dir} COMMAND ${name} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  endif()
  set_tests_properties(${names} PROPERTIES
    LABELS "${ARG_LABELS}"
    TIMEOUT ${ARG_TIMEOUT}
    ENVIRONMENT "KRAFTSIM_BIN=${KRAFTSIM_BIN}")
endfunction()

# kraftsim_programs(<folder> PREFIX <prefix> [LIBS <target>...] [OPTIONS <flag>...])
#
# One program per .cpp of a folder: benchmarks and fuzz targets.
function(kraftsim_programs folder)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "PREFIX" "LIBS;OPTIONS")
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  foreach(source IN LISTS sources)
    get_filename_component(name ${source} NAME_WE)
    set(name ${ARG_PREFIX}_${name})
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE ${ARG_LIBS} kraftsim_allocator)
    target_link_options(${name} PRIVATE ${ARG_OPTIONS})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/${folder})
  endforeach()
endfunction()
