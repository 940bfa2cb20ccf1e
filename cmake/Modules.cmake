# Turns modules into libraries. modules.json lists the modules and what each may include, which tools/tidy.py enforces.
# Sources are found by globbing, so adding a file needs no edit here.

# "core/raft" -> kraftsim_core_raft
function(kraftsim_target_names out)
  list(TRANSFORM ARGN REPLACE "/" "_")
  list(TRANSFORM ARGN PREPEND kraftsim_)
  set(${out} ${ARGN} PARENT_SCOPE)
endfunction()

# kraftsim_link(<program> <module>...)
function(kraftsim_link program)
  kraftsim_target_names(targets ${ARGN})
  target_link_libraries(${program} PRIVATE ${targets})
endfunction()

# kraftsim_together(<target> <n>): its files are compiled n at a time (0: all), unless KRAFTSIM_UNITY is off.
function(kraftsim_together target files)
  if(KRAFTSIM_UNITY)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${files})
  endif()
endfunction()

# Every .cpp below the folder, except main.cpp, those below `except` and those that an earlier call returned.
function(kraftsim_sources out folder except)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "/main\\.cpp$|^${except}/")
  get_property(taken GLOBAL PROPERTY kraftsim_taken_sources)
  list(REMOVE_ITEM sources ${taken})
  set_property(GLOBAL APPEND PROPERTY kraftsim_taken_sources ${sources})
  if(KRAFTSIM_WEB)
    list(FILTER sources EXCLUDE REGEX "/machine/")  # sim/web/main.cpp replaces these
  endif()
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

# kraftsim_library(<name> LIBS <target>...)
#
# Defines the static library kraftsim_<name>, to which kraftsim_modules() adds the code. A project that includes kraftsim
# builds only the libraries that it links.
function(kraftsim_library name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "LIBS")
  add_library(kraftsim_${name} STATIC)
  target_link_libraries(kraftsim_${name} PUBLIC ${ARG_LIBS})
  set_target_properties(kraftsim_${name} PROPERTIES LINKER_LANGUAGE CXX EXPORT_NAME ${name})
endfunction()

# g++ compiles a quarter faster with -Og than with -O1. Clang does not.
set(kraftsim_cold_options $<$<CONFIG:Release>:$<IF:$<CXX_COMPILER_ID:GNU>,-Og,-O1>> ${KRAFTSIM_COLD_FLAGS})

# kraftsim_objects(<target> <library> <files per unit> <source>...)
function(kraftsim_objects objects library files)
  add_library(${objects} OBJECT ${ARGN})
  kraftsim_together(${objects} ${files})
  target_sources(${library} PRIVATE $<TARGET_OBJECTS:${objects}>)
  get_target_property(dependencies ${library} LINK_LIBRARIES)
  target_link_libraries(${objects} PRIVATE ${dependencies})
endfunction()

# kraftsim_modules(<group> IN <library> [HOT | WARM | COLD] MODULES <module>... [EXCEPT <nested module>])
#
# Compiles these modules together into the library, and makes each module's target an alias of it. Release builds
# optimise by how often the code runs: HOT for every event, COLD once per command, and otherwise once per run. WARM code
# has a small share of each event: it is compiled as HOT only with profile-guided optimisation.
function(kraftsim_modules group)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "HOT;WARM;COLD" "IN;EXCEPT" "MODULES")
  set(objects kraftsim_group_${group})
  set(library kraftsim_${ARG_IN})
  set(sources)
  foreach(module IN LISTS ARG_MODULES)
    kraftsim_sources(module_sources ${module} "${ARG_EXCEPT}")
    list(APPEND sources ${module_sources})
    kraftsim_target_names(alias ${module})
    add_library(${alias} ALIAS ${library})
  endforeach()

  set(edited ${sources})
  list(FILTER edited INCLUDE REGEX "^${KRAFTSIM_EDITED_MODULE}/")
  if(edited)
    list(REMOVE_ITEM sources ${edited})
    kraftsim_objects(${objects}_edited ${library} 2 ${edited})
    target_compile_options(${objects}_edited PRIVATE -O0)
  endif()
  if(NOT sources)
    return()
  endif()

  kraftsim_objects(${objects} ${library} ${KRAFTSIM_UNITY_FILES} ${sources})
  if(ARG_HOT OR (ARG_WARM AND KRAFTSIM_TRAINING))
    target_link_libraries(${objects} PRIVATE kraftsim_training)
    target_sources(kraftsim_hot_objects INTERFACE $<TARGET_OBJECTS:${objects}>)
  elseif(ARG_COLD)
    target_compile_options(${objects} PRIVATE ${kraftsim_cold_options})
  else()
    target_compile_options(${objects} PRIVATE $<$<CONFIG:Release>:-O1>)
    target_sources(kraftsim_per_run_objects INTERFACE $<TARGET_OBJECTS:${objects}>)
  endif()
endfunction()

# Of several copies of a template or an inline function, the linker keeps the first. A program that links this target has
# the fully optimised copies before those of the libraries.
add_library(kraftsim_hot_objects INTERFACE)
add_library(kraftsim_per_run_objects INTERFACE)
target_link_libraries(kraftsim_hot_objects INTERFACE kraftsim_per_run_objects)
