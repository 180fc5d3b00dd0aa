// Runs are independent of each other: they are spread over threads.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <exception>
#include <thread>
#include <vector>

namespace sim {

// Calls work(0) on this thread and work(1) to work(count - 1) on others, and waits for all. An exception
// is thrown again on this thread.
template <typename Work>
void on_threads(std::size_t count, const Work& work) {
#ifdef __wasi__
  // The playground's WebAssembly module has no threads.
  for (std::size_t i = 0; i < std::max<std::size_t>(count, 1); ++i) work(i);
#else
  std::vector<std::exception_ptr> failures(std::max<std::size_t>(count, 1));
  const auto guarded = [&](std::size_t i) {
    try {
      work(i);
    } catch (...) {
      failures[i] = std::current_exception();
    }
  };
  std::vector<std::thread> threads;
  for (std::size_t i = 1; i < count; ++i) threads.emplace_back(guarded, i);
  guarded(0);
  for (std::thread& thread : threads) thread.join();
  for (const std::exception_ptr& failure : failures) {
    if (failure) std::rethrow_exception(failure);
  }
#endif
}

// Calls work(i) for each i below `count`, on at most `jobs` threads.
template <typename Work>
void for_each_on_threads(std::size_t count, int jobs, const Work& work) {
  std::atomic<std::size_t> next{0};
  on_threads(std::min(count, static_cast<std::size_t>(jobs)), [&](std::size_t) {
    for (std::size_t i = next++; i < count; i = next++) work(i);
  });
}

}  // namespace sim
