// std::bad_alloc is not used, because unwinding allocates too: the destructor of a JSON document would abort.
#include "sim/cli/out_of_memory.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <new>

#include "sim/cli/exit_code.hpp"

// mimalloc's operator new ignores the new handler. The symbol is null in builds without mimalloc.
// Apple's linker rejects a weak symbol that no library defines.
extern "C" [[gnu::weak]] void mi_register_error(void (*handler)(int error, void* argument), void* argument);

namespace kraftsim::cli {
namespace {

[[noreturn]] void report_out_of_memory() {
  std::fputs("kraftsim: out of memory; reduce the size of the cluster or --jobs, or raise the memory limit\n", stderr);
  std::_Exit(kOutOfMemory);
}

[[maybe_unused]] void on_mimalloc_error(int error, void* /*argument*/) {
  if (error == ENOMEM) report_out_of_memory();
}

}  // namespace

void exit_when_out_of_memory() {
  std::set_new_handler(report_out_of_memory);
#ifndef __APPLE__
  if (mi_register_error != nullptr) mi_register_error(on_mimalloc_error, nullptr);
#endif
}

}  // namespace kraftsim::cli
