// Counts runs or plays, and estimates how long the rest will take. All times are in seconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace cli {

// `wall` is the reading of a steady clock.
class ProgressTally {
 public:
  // `noun` is "run" or "play", and `verb` says what happens to their seconds. Both are literals.
  ProgressTally(std::string_view noun, std::string_view verb) : noun_(noun), verb_(verb) {}

  void expect(std::uint64_t more, double wall);
  void count(std::uint64_t runs, double wall);
  bool expects_more() const { return to_go_ > 0; }

  // Follows one run at a time, until that run leaves or falls silent.
  void reach(const void* run, double now, std::optional<double> until, double wall);
  void leave(const void* run);

  // "3 runs done, 17 to go (about 70 s), 23 of 60 s simulated". An estimate follows the count to which it applies.
  // May be empty.
  std::string text(double wall) const;

 private:
  struct Reading {
    double now = 0, wall = 0;
  };
  struct FollowedRun {
    const void* run = nullptr;
    Reading first, last;
    std::optional<double> until;
    double heard = 0;
  };

  bool is_following(double wall) const;
  std::optional<double> rest_of_run(double wall) const;

  std::string_view noun_, verb_;
  std::uint64_t done_ = 0, to_go_ = 0;
  std::uint64_t done_when_expected_ = 0;
  double expected_at_ = 0, counted_at_ = 0;
  std::optional<double> pace_;  // for each expected run
  std::optional<FollowedRun> followed_;
};

}  // namespace cli
