// Makes runs of large clusters faster by asking Linux for transparent huge pages.
#pragma once

#include <cstddef>

namespace cli {

// Prepares the heap for a run with this many partitions. Such a run touches gigabytes in no particular order, so with
// small pages it spends much of its time on address translation. The function reserves only address space. It does
// nothing for a small cluster, without glibc, or if the system refuses.
void use_huge_pages_for(std::size_t partitions);

}  // namespace cli
