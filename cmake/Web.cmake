# kraftsim.wasm: the simulator for a web page. tools/web puts into KRAFTSIM_LIBRARIES what it is made of.

# The sweep of the command. The other searches and the results files need threads, files or zlib.
set(search sweep_search sweep_header precision results_file detail/upgrade detail/format1)
list(TRANSFORM search REPLACE ".+" "sim/analysis/search/\\0.cpp")
kraftsim_objects(kraftsim_group_sweep kraftsim_web 0 ${search} sim/report/search/sweep_report.cpp)
target_compile_options(kraftsim_group_sweep PRIVATE ${kraftsim_cold_options})

# The C++ library, since Debian's for WebAssembly knows no exceptions.
set(llvm ${KRAFTSIM_LIBRARIES}/llvm)
if(NOT EXISTS ${llvm})
  return()  # `tools/web --check` needs no program
endif()
enable_language(C)
set(sources)
foreach(name IN ITEMS
    algorithm any call_once charconv chrono error_category exception filesystem/filesystem_error filesystem/path functional
    hash ios ios.instantiations iostream locale memory memory_resource new_handler new_helpers optional ostream random
    regex ryu/d2fixed ryu/d2s ryu/f2s stdexcept string system_error typeinfo valarray variant vector verbose_abort)
  list(APPEND sources ${llvm}/libcxx/src/${name}.cpp)
endforeach()
foreach(name IN ITEMS
    abort_message cxa_aux_runtime cxa_default_handlers cxa_demangle cxa_exception cxa_exception_storage cxa_guard
    cxa_handlers cxa_personality cxa_vector cxa_virtual fallback_malloc private_typeinfo stdlib_exception
    stdlib_new_delete stdlib_stdexcept stdlib_typeinfo)
  list(APPEND sources ${llvm}/libcxxabi/src/${name}.cpp)
endforeach()
add_library(kraftsim_cxx STATIC ${sources} ${llvm}/libunwind/src/Unwind-wasm.c)
set_target_properties(kraftsim_cxx PROPERTIES CXX_STANDARD 23)
target_compile_options(kraftsim_cxx PRIVATE -w)
target_compile_definitions(kraftsim_cxx PRIVATE _LIBCPP_BUILDING_LIBRARY _LIBCXXABI_BUILDING_LIBRARY
                           LIBCXX_BUILDING_LIBCXXABI _LIBCXXABI_HAS_NO_THREADS _LIBUNWIND_HIDE_SYMBOLS NDEBUG)
target_include_directories(kraftsim_cxx PRIVATE ${llvm}/libcxx/src ${llvm}/libcxxabi/include ${llvm}/libunwind/include)

add_executable(kraftsim_wasm sim/web/main.cpp)
target_link_libraries(kraftsim_wasm PRIVATE kraftsim_sim_web kraftsim_cxx)
set_target_properties(kraftsim_wasm PROPERTIES OUTPUT_NAME kraftsim SUFFIX .wasm)
# Without --strip-all it is ten times as large; the stack is a browser's usual one.
target_link_options(kraftsim_wasm PRIVATE -mexec-model=reactor -nostdlib++ -fuse-ld=/usr/bin/wasm-ld-19
                    -Wl,--strip-all -Wl,-z,stack-size=1048576)
