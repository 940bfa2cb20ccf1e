# Where the libraries come from: the system's packages; or, for a wheel that others install, the folder that
# KRAFTSIM_LIBRARIES names. tools/wheel makes it: headers in include/, and the sources of Boost.Program_options,
# yaml-cpp, Mbed TLS and mimalloc, which are compiled here, so that no shared library is needed that a user may lack.
set(KRAFTSIM_LIBRARIES "" CACHE PATH "Headers and sources of the libraries (tools/wheel); empty: the system's")

if(KRAFTSIM_WEB)
  add_library(Threads::Threads INTERFACE IMPORTED)  # there are none
else()
  find_package(Threads REQUIRED)
endif()
if(KRAFTSIM_LIBRARIES)
  add_library(kraftsim_libraries INTERFACE)
  target_include_directories(kraftsim_libraries SYSTEM INTERFACE ${KRAFTSIM_LIBRARIES}/include)
  # fmt 9 takes newer clang's constant evaluation for an error; without it formats are checked as they are used. Boost 1.74
  # wants std::unary_function, which libc++ has for those who ask.
  target_compile_definitions(kraftsim_libraries INTERFACE
    FMT_HEADER_ONLY=1 FMT_CONSTEVAL= _LIBCPP_ENABLE_CXX17_REMOVED_UNARY_BINARY_FUNCTION)
  foreach(name Boost::headers fmt::fmt nlohmann_json::nlohmann_json)
    add_library(${name} INTERFACE IMPORTED)
    target_link_libraries(${name} INTERFACE kraftsim_libraries)
  endforeach()
  set(XXHASH_INCLUDE_DIR ${KRAFTSIM_LIBRARIES}/include)
  enable_language(C)
  file(GLOB sources ${KRAFTSIM_LIBRARIES}/mbedtls/*.c)
  add_library(kraftsim_crypto STATIC ${sources})
  target_compile_options(kraftsim_crypto PRIVATE -w)
  target_include_directories(kraftsim_crypto SYSTEM PUBLIC ${KRAFTSIM_LIBRARIES}/mbedtls/include)
  set(crypto_library kraftsim_crypto)
endif()
if(KRAFTSIM_LIBRARIES AND NOT KRAFTSIM_WEB)
  foreach(name program_options yaml_cpp)
    file(GLOB sources ${KRAFTSIM_LIBRARIES}/${name}/*.cpp)
    add_library(kraftsim_${name} STATIC ${sources})
    target_compile_options(kraftsim_${name} PRIVATE -w)
    target_link_libraries(kraftsim_${name} PUBLIC kraftsim_libraries)
  endforeach()
  add_library(Boost::program_options ALIAS kraftsim_program_options)
  target_compile_definitions(kraftsim_yaml_cpp PUBLIC YAML_CPP_STATIC_DEFINE)
  add_library(yaml-cpp ALIAS kraftsim_yaml_cpp)
endif()
if(NOT KRAFTSIM_LIBRARIES)
  set(crypto_library ${MBEDCRYPTO_LIBRARY})
endif()
