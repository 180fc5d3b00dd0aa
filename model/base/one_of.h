// A std::variant of many alternatives, compiled once.
//
// Code that copies, moves, destroys or hashes a std::variant needs a table with a function for each alternative. The
// compiler makes that table again for every source file. For sixty facts and forty messages this took half of the time
// of a build. The members declared here are compiled in one source file, which includes model/base/one_of_members.h and
// says `template class OneOf<Fact::Alternatives>;`. All functions of <variant> accept a OneOf, since std::variant is
// its base.
#pragma once

#include <array>
#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>

#include "model/base/value.h"

namespace model {

template <typename Variant>
class OneOf;

template <typename... A>
class OneOf<std::variant<A...>> : public std::variant<A...> {
 public:
  using Alternatives = std::variant<A...>;
  static constexpr std::size_t kSize = sizeof...(A);

  OneOf();
  template <typename T>
    requires(std::is_same_v<std::remove_cvref_t<T>, A> || ...)
  OneOf(T&& held)  // NOLINT: converts, as a variant does
      : Alternatives(std::in_place_type<std::remove_cvref_t<T>>, std::forward<T>(held)) {}
  OneOf(const OneOf& other);
  OneOf(OneOf&& other) noexcept;
  OneOf& operator=(const OneOf& other);
  OneOf& operator=(OneOf&& other) noexcept;
  ~OneOf();

  void append_to(Hasher& hasher) const;
  // False: the destructor would do nothing, and a container may spare the call.
  bool needs_destructor() const { return kNeedsDestructor[this->index()]; }

 private:
  static constexpr std::array<bool, kSize> kNeedsDestructor{!std::is_trivially_destructible_v<A>...};
};

// Calls visit(held) if `value` holds one of Some, and returns whether it does. The compiler can inline this, while
// std::visit calls through a table.
template <typename... Some, typename Visit, typename Value>
[[gnu::always_inline]] inline bool visit_some(Visit&& visit, Value& value) {
  return ((std::holds_alternative<Some>(value) && (visit(*std::get_if<Some>(&value)), true)) || ...);
}

template <typename... A>
void hash_append(Hasher& hasher, const OneOf<std::variant<A...>>& value) {
  value.append_to(hasher);
}

}  // namespace model
