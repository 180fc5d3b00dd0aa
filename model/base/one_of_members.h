// The members of OneOf, for the one source file that instantiates it (model/base/one_of.h).
#pragma once

#include <memory>
#include <utility>

#include "model/base/one_of.h"

namespace model {

template <typename... A>
OneOf<std::variant<A...>>::OneOf() = default;
template <typename... A>
OneOf<std::variant<A...>>::OneOf(const OneOf& other) = default;
template <typename... A>
OneOf<std::variant<A...>>::OneOf(OneOf&& other) noexcept = default;
// Assignment uses the copy and the move constructor. The assignment operators of std::variant would be as many
// functions again to compile.
template <typename... A>
OneOf<std::variant<A...>>& OneOf<std::variant<A...>>::operator=(const OneOf& other) {
  OneOf copy(other);
  return *this = std::move(copy);
}
template <typename... A>
OneOf<std::variant<A...>>& OneOf<std::variant<A...>>::operator=(OneOf&& other) noexcept {
  if (this == &other) return *this;
  std::destroy_at(this);
  return *std::construct_at(this, std::move(other));
}
template <typename... A>
OneOf<std::variant<A...>>::~OneOf() = default;
template <typename... A>
void OneOf<std::variant<A...>>::append_to(Hasher& hasher) const {
  hash_append(hasher, static_cast<const Alternatives&>(*this));
}

}  // namespace model
