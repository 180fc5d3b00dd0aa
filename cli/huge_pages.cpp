#include "cli/huge_pages.h"

#include <sys/mman.h>

#include <cstdlib>
#include <memory>

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace cli {

void use_huge_pages_for([[maybe_unused]] std::size_t partitions) {
#if defined(__GLIBC__) && defined(MADV_HUGEPAGE)
  constexpr std::size_t kManyPartitions = 10'000;
  constexpr std::size_t kBytesPerPartition = 32'768;  // more than any row of docs/evidence/performance.md needs
  constexpr std::size_t kHugePage = 2'097'152;
  constexpr int kMappingsByDefault = 65'536;
  if (partitions < kManyPartitions) return;
  // glibc gives the same advice only if GLIBC_TUNABLES asks for it before the program starts. So this function grows
  // the heap by one large block, advises the kernel about the block, and leaves the block to later allocations.
  std::size_t bytes = partitions * kBytesPerPartition;
  mallopt(M_TRIM_THRESHOLD, -1);
  mallopt(M_MMAP_MAX, 0);
  const std::unique_ptr<void, decltype(&std::free)> block(std::malloc(bytes), &std::free);
  mallopt(M_MMAP_MAX, kMappingsByDefault);
  void* start = block.get();
  if (start != nullptr && std::align(kHugePage, 1, start, bytes) != nullptr) madvise(start, bytes, MADV_HUGEPAGE);
#endif
}

}  // namespace cli
