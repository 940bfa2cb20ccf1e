# Two targets that replace operator new with mimalloc where it is available, and are empty otherwise: kraftsim_allocator
# for programs, and kraftsim_module_allocator for the Python module.
add_library(kraftsim_allocator INTERFACE)
add_library(kraftsim_module_allocator INTERFACE)

if(KRAFTSIM_MIMALLOC AND EXISTS "${KRAFTSIM_LIBRARIES}/mimalloc" AND NOT APPLE)
  # Compiled as C++, so that a failed allocation throws std::bad_alloc. malloc itself is not replaced.
  set(source ${PROJECT_BINARY_DIR}/generated/mimalloc.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include <static.c>\n#include <mimalloc-new-delete.h>\n")
  add_library(kraftsim_mimalloc OBJECT ${source} cmake/huge_pages.cpp)
  target_include_directories(kraftsim_mimalloc PRIVATE ${KRAFTSIM_LIBRARIES}/mimalloc)
  target_compile_definitions(kraftsim_mimalloc PRIVATE NDEBUG)
  # As in its own build; otherwise each allocation in the Python module calls __tls_get_addr.
  target_compile_options(kraftsim_mimalloc PRIVATE -w -ftls-model=initial-exec)
  target_sources(kraftsim_allocator INTERFACE $<TARGET_OBJECTS:kraftsim_mimalloc>)
elseif(KRAFTSIM_MIMALLOC AND TARGET mimalloc)
  target_link_libraries(kraftsim_allocator INTERFACE mimalloc)
  if(NOT APPLE)  # conda-forge's library does not replace operator new by itself
    set(source ${PROJECT_BINARY_DIR}/generated/mimalloc_new.cpp)
    file(CONFIGURE OUTPUT ${source} CONTENT "#include <mimalloc-new-delete.h>\n")
    add_library(kraftsim_operator_new OBJECT ${source} cmake/huge_pages.cpp)
    target_link_libraries(kraftsim_operator_new PRIVATE mimalloc)
    target_sources(kraftsim_allocator INTERFACE $<TARGET_OBJECTS:kraftsim_operator_new>)
  endif()
elseif(KRAFTSIM_MIMALLOC AND KRAFTSIM_COMMAND AND NOT KRAFTSIM_LIBRARIES)
  message(STATUS "mimalloc (libmimalloc-dev) was not found, so the command will be slower")
endif()

# A shared C++ library that Python has already loaded keeps the system's allocator, and could not free the module's strings.
if(KRAFTSIM_MODULE_MIMALLOC)
  if(NOT TARGET kraftsim_mimalloc)
    message(FATAL_ERROR "KRAFTSIM_MODULE_MIMALLOC requires the sources of mimalloc in KRAFTSIM_LIBRARIES")
  endif()
  target_link_libraries(kraftsim_module_allocator INTERFACE kraftsim_allocator)
  # For the same reason, the module must not share pybind11's internal tables with other modules.
  target_compile_definitions(kraftsim_module_allocator INTERFACE PYBIND11_COMPILER_TYPE="_kraftsim")
endif()
