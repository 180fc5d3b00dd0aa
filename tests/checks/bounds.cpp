// Shows that SmallVec and FixedVec refuse a wrong index in a build with _GLIBCXX_ASSERTIONS. This is a program of its
// own, because the other tests are compiled without the checks. It speaks TAP.
#include <array>
#include <cstdio>

#include "model/base/small_vec.h"

namespace {

struct Refused {};

using Small = model::SmallVec<int, 4>;
using Fixed = model::FixedVec<int, 4>;

struct Access {
  const char* name = "";
  bool is_wrong = false;
  void (*make)(Small& one, Fixed& fixed_one) = nullptr;  // both hold one element
};

constexpr auto kAccesses = std::to_array<Access>({
    {"the last element of both is within bounds", false, [](Small& s, Fixed& f) { s[0] = s.back() + f[0] + f.back(); }},
    {"SmallVec refuses an index between size and capacity", true, [](Small& s, Fixed&) { s[1] = 0; }},
    {"FixedVec refuses an index between size and capacity", true, [](Small&, Fixed& f) { f[1] = 0; }},
    {"an empty SmallVec has no front", true, [](Small& s, Fixed&) { s[0] = Small().front(); }},
    {"an empty SmallVec has no back", true, [](Small& s, Fixed&) { s[0] = Small().back(); }},
    {"an empty FixedVec has no front", true, [](Small& s, Fixed&) { s[0] = Fixed().front(); }},
    {"an empty FixedVec has no back", true, [](Small& s, Fixed&) { s[0] = Fixed().back(); }},
    {"an empty SmallVec refuses pop_back", true, [](Small&, Fixed&) { Small().pop_back(); }},
    {"SmallVec refuses to erase its end", true, [](Small& s, Fixed&) { s.erase(s.end()); }},
    {"SmallVec refuses to erase beyond its end", true, [](Small& s, Fixed&) { s.erase(s.begin(), s.end() + 1); }},
    {"FixedVec refuses to erase its end", true, [](Small&, Fixed& f) { f.erase(f.end()); }},
});

bool is_refused(const Access& access) {
  Small one{1};
  Fixed fixed_one{1};
  try {
    access.make(one, fixed_one);
  } catch (const Refused&) {
    return true;
  }
  return false;
}

}  // namespace

// The model's own definition would end the program.
void model::ensure_failed(const char* /*condition*/, const char* /*file*/, int /*line*/) { throw Refused{}; }

int main() {
  std::printf("1..%zu\n", kAccesses.size());
  int number = 0;
  for (const Access& access : kAccesses) {
    std::printf("%s %d - %s\n", is_refused(access) == access.is_wrong ? "ok" : "not ok", ++number, access.name);
  }
}
