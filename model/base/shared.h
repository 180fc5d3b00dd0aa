// A value that its copies share until one of them changes it. It behaves as a value: no holder sees what another one
// does. Large states that many processes have in common take memory and time once.
#pragma once

#include <memory>
#include <utility>

namespace model {

template <typename T>
class Shared {
 public:
  Shared() = default;  // holds nothing
  explicit Shared(T value) : held_(std::make_shared<const T>(std::move(value))) {}

  bool is_empty() const { return held_ == nullptr; }
  const T& operator*() const { return *held_; }
  const T* operator->() const { return held_.get(); }
  // The same in memory, hence equal.
  bool is_one_with(const Shared& other) const { return held_ == other.held_; }

  // The value, to be changed for this holder alone: it is copied first if others hold it too.
  T& own() {
    if (held_.use_count() != 1) held_ = std::make_shared<const T>(*held_);
    return const_cast<T&>(*held_);
  }

 private:
  std::shared_ptr<const T> held_;
};

}  // namespace model
