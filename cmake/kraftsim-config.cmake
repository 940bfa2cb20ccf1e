# Read by find_package(kraftsim). Defines kraftsim::core and kraftsim::sim.
include(CMakeFindDependencyMacro)
find_dependency(Boost CONFIG)
find_dependency(fmt)
find_dependency(nlohmann_json)
find_dependency(Threads)
include(${CMAKE_CURRENT_LIST_DIR}/kraftsim-targets.cmake)
