// Lets mimalloc use huge pages, which spare large clusters most page faults and TLB misses. Linux distributions whose
// transparent huge pages are set to "madvise" provide them only on request. MIMALLOC_LARGE_OS_PAGES=0 overrides this.
#include <mimalloc.h>

namespace {

[[gnu::constructor]] void request_huge_pages() { mi_option_set_default(mi_option_large_os_pages, 1); }

}  // namespace
