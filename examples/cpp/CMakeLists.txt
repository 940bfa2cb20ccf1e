# A project that runs a kraftsim scenario in a doctest case. It uses an installed kraftsim, unless KRAFTSIM_REPOSITORY
# names a git repository to build it from.
cmake_minimum_required(VERSION 4.4)
project(failover_test LANGUAGES CXX)

set(KRAFTSIM_REPOSITORY "" CACHE STRING "URL of kraftsim's git repository")
set(KRAFTSIM_TAG main CACHE STRING "Commit to build; pin it, because the results of a seed differ between versions")
if(KRAFTSIM_REPOSITORY)
  include(FetchContent)
  FetchContent_Declare(kraftsim GIT_REPOSITORY ${KRAFTSIM_REPOSITORY} GIT_TAG ${KRAFTSIM_TAG})
  FetchContent_MakeAvailable(kraftsim)
else()
  find_package(kraftsim 0.1 REQUIRED)
endif()
find_package(doctest REQUIRED)

add_executable(failover_test failover_test.cpp)
target_link_libraries(failover_test PRIVATE kraftsim::sim doctest::doctest)

enable_testing()
add_test(NAME failover COMMAND failover_test)
