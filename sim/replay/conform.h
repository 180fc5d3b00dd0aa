// Many seeds of one recording: how many reproduce it, which one comes closest, and what makes it rare. The same
// recording and options give the same answer, however many threads work on it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/replay/client_judge.h"
#include "sim/replay/judge.h"
#include "sim/replay/outcome_judge.h"
#include "sim/replay/prediction.h"
#include "sim/replay/recording.h"
#include "sim/replay/replay.h"

namespace sim {

struct ConformOptions {
  std::uint64_t seeds = 200;  // 1, 2, ...
  int jobs = 1;
  std::optional<std::uint64_t> shown;  // keep this seed's run instead of the best one's
};

enum class ConformStatus : std::uint8_t { reproduced, refuted, not_supported };
std::string_view name_of(ConformStatus status);

// Per mille of the seeds. If fewer reproduce a recording, the result names the race that makes it rare.
inline constexpr std::int64_t kCommonShare = 50;

// A harm that every seed of a rehearsal's script predicts, and that neither the recording nor any run with the recorded
// outcome has. The timing of the play has removed the harm, so those runs do not confirm the prediction.
struct UntestedHarm {
  RehearsedHarm harm{};
  std::uint64_t seeds = 0;  // of the replay that still have the harm
};

// How many seeds have the outcome of the recording, whatever their timing. The outcome agrees if any seed has it and no
// harm is untested. It is rare if their share is below kCommonShare.
struct OutcomeAgreement {
  std::uint64_t seeds = 0;
  std::int64_t share = 0;  // per mille; at least 1 if there is a seed
  // The closest seed has the fewest differences, then the latest first one, then the smallest time difference.
  std::uint64_t closest_seed = 0;
  OutcomeComparison closest;
  std::vector<Handful> handfuls{};          // of the recording
  std::vector<std::string> not_compared{};  // what the recording does not show
  std::optional<UntestedHarm> untested{};   // set only if `seeds` is not 0
  bool agrees() const { return seeds > 0 && !untested; }
  bool is_rare() const { return agrees() && share < kCommonShare; }
};

struct Conformance {
  ConformStatus status = ConformStatus::not_supported;
  std::string reason;  // of not_supported
  std::uint64_t seeds_tried = 0;
  std::uint64_t reproducing = 0;  // seeds
  std::int64_t share = 0;         // of them, per mille; at least 1 if there is one
  std::optional<std::string> race;
  std::optional<std::string> first_difference;  // of the shown seed
  Judgement judgement;                          // of the shown seed: the best one, unless another was asked for
  Simulated simulated;                          // of the shown seed, with its facts
  bool has_run = false;                         // false: there is no shown run
  OutcomeAgreement outcome;
};

// The lowest seed that reproduces; else the one whose story agrees longest, then with the fewest facts at another
// time, then the lowest. Index into `judgements`, which holds at least one.
std::size_t best_of(const std::vector<Judgement>& judgements);

// Tries the seeds in their order, and stops at the first one that reproduces the recording. Returns the first
// difference of the closest run if none does. The recording must be supported, and have observations.
std::optional<std::string> refutation_of(const Recording& recording, std::uint64_t seeds);

Conformance conform(const Recording& recording, const ConformOptions& options);

}  // namespace sim
