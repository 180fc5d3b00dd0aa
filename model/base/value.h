// A value type names its fields once. Hashing, printing, comparing and JSON use that list. A type whose list lacks a
// member does not compile.
#pragma once

#include <array>
#include <bit>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

// Names every data member of an aggregate, in order. The names become JSON keys and trace keys. with_fields(f) returns
// f(members...). A tuple of the members would be one more type for each aggregate in every source file, which took half
// of the compile time of these headers.
#define FIELDS(...)                                           \
  template <typename Visit>                                   \
  constexpr decltype(auto) with_fields(Visit&& visit) const { \
    return visit(__VA_ARGS__);                                \
  }                                                           \
  static constexpr std::string_view kFieldNames = #__VA_ARGS__

// An aggregate without members.
#define NO_FIELDS() FIELDS()

namespace model {

namespace detail {
struct AnyField {
  template <typename T>
  operator T() const;  // NOLINT: converts to whatever member is initialised
};

template <typename T, std::size_t... I>
constexpr bool accepts_initialisers(std::index_sequence<I...>) {
  return requires { T{((void)I, AnyField{})...}; };
}

template <typename T, std::size_t N = 0>
constexpr std::size_t count_members() {
  if constexpr (accepts_initialisers<T>(std::make_index_sequence<N + 1>{})) {
    return count_members<T, N + 1>();
  } else {
    return N;
  }
}

struct CountFields {
  template <typename... T>
  constexpr std::integral_constant<std::size_t, sizeof...(T)> operator()(const T&...) const {
    return {};
  }
};
}  // namespace detail

template <typename T>
concept HasFields = requires {
  T::kFieldNames;
};

template <HasFields T>
inline constexpr std::size_t kFieldCount = decltype(std::declval<const T&>().with_fields(detail::CountFields{}))::value;

// How many members an aggregate has. If it extends another struct, it names that one with `using Extends = Base;`, and
// its FIELDS(...) lists the members of both.
template <HasFields T>
constexpr std::size_t count_members() {
  if constexpr (requires { typename T::Extends; }) {
    return detail::count_members<T>() - 1 + kFieldCount<typename T::Extends>;  // one initialiser stands for the base
  } else {
    return detail::count_members<T>();
  }
}

// Fails to compile when FIELDS(...) lists fewer members than the aggregate has.
template <HasFields T>
constexpr void require_every_member_is_listed() {
  if constexpr (std::is_aggregate_v<T>) {
    static_assert(kFieldCount<T> == count_members<T>(), "FIELDS(...) must list every member");
  }
}

// 64-bit running hash. The same bytes give the same value on every compiler and build type.
class Hasher {
 public:
  void add(std::uint64_t word) {
    state_ = (state_ ^ word) * 0x9e3779b97f4a7c15ULL;
    state_ ^= state_ >> 32;
  }
  std::uint64_t value() const {
    std::uint64_t x = state_;
    x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9ULL;
    x = (x ^ (x >> 27)) * 0x94d049bb133111ebULL;
    return x ^ (x >> 31);
  }

 private:
  std::uint64_t state_ = 0x243f6a8885a308d3ULL;
};

template <typename T>
  requires std::integral<T> || std::is_enum_v<T>
void hash_append(Hasher& hasher, T value) { hasher.add(static_cast<std::uint64_t>(value)); }

inline void hash_append(Hasher& hasher, std::string_view text) {
  hasher.add(text.size());
  std::uint64_t word = 0;
  std::size_t used = 0;
  for (const char c : text) {
    word = (word << 8) | static_cast<unsigned char>(c);
    if (++used == 8) {
      hasher.add(word);
      word = 0;
      used = 0;
    }
  }
  if (used != 0) hasher.add(word);
}
inline void hash_append(Hasher& hasher, const std::string& text) { hash_append(hasher, std::string_view(text)); }
inline void hash_append(Hasher&, std::monostate) {}

template <HasFields T>
void hash_append(Hasher& hasher, const T& value);
template <typename T>
void hash_append(Hasher& hasher, const std::vector<T>& values);
template <typename T>
void hash_append(Hasher& hasher, const std::optional<T>& value);
template <typename... T>
void hash_append(Hasher& hasher, const std::variant<T...>& value);
template <typename T, std::size_t N>
void hash_append(Hasher& hasher, const std::array<T, N>& values);

template <HasFields T>
void hash_append(Hasher& hasher, const T& value) {
  require_every_member_is_listed<T>();
  value.with_fields([&](const auto&... field) { (hash_append(hasher, field), ...); });
}
template <typename T>
void hash_append(Hasher& hasher, const std::vector<T>& values) {
  hasher.add(values.size());
  for (const auto& value : values) hash_append(hasher, value);
}
template <typename T>
void hash_append(Hasher& hasher, const std::optional<T>& value) {
  hasher.add(value.has_value() ? 1 : 0);
  if (value) hash_append(hasher, *value);
}
template <typename... T>
void hash_append(Hasher& hasher, const std::variant<T...>& value) {
  hasher.add(value.index());
  std::visit([&](const auto& held) { hash_append(hasher, held); }, value);
}
template <typename T, std::size_t N>
void hash_append(Hasher& hasher, const std::array<T, N>& values) {
  for (const auto& value : values) hash_append(hasher, value);
}

template <typename T>
std::uint64_t hash_of(const T& value) {
  Hasher hasher;
  hash_append(hasher, value);
  return hasher.value();
}

// The names of T's fields as written in FIELDS(...).
template <HasFields T>
constexpr std::array<std::string_view, kFieldCount<T>> split_field_names() {
  std::array<std::string_view, kFieldCount<T>> names;
  std::string_view rest = T::kFieldNames;
  for (std::string_view& name : names) {
    while (rest.front() == ' ') rest.remove_prefix(1);
    name = rest.substr(0, rest.find(','));
    rest.remove_prefix(name.size() < rest.size() ? name.size() + 1 : name.size());
  }
  return names;
}
template <HasFields T>
inline constexpr std::array<std::string_view, kFieldCount<T>> kNamesOfFields = split_field_names<T>();

// A field of such a type is the simulator's own bookkeeping. It is hashed, but never shown to a user.
template <typename T>
concept IsInternal = T::kIsInternal;

namespace detail {
template <typename Visit, typename Member>
void visit_shown(Visit& visit, [[maybe_unused]] std::string_view name, const Member& member) {
  if constexpr (!IsInternal<Member>) visit(name, member);
}
}  // namespace detail

// Calls visit(name, member) for every field that is not internal, in order.
template <HasFields T, typename Visit>
void for_each_field(const T& value, Visit&& visit) {
  require_every_member_is_listed<T>();
  value.with_fields([&](const auto&... member) {
    [[maybe_unused]] const std::string_view* name = kNamesOfFields<T>.data();
    (detail::visit_shown(visit, *name++, member), ...);
  });
}

// Overload set for std::visit.
template <typename... F>
struct overloaded : F... {
  using F::operator()...;
};
template <typename... F>
overloaded(F...) -> overloaded<F...>;

}  // namespace model
