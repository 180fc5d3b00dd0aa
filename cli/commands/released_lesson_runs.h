// The fingerprints that the lessons' runs had in release 0.2.0. The model has changed since, and `lab grade` must not
// call a sheet of that release invented.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace cli {

struct ReleasedLessonRun {
  std::string_view lesson, run, fingerprint;
  bool operator==(const ReleasedLessonRun&) const = default;
};

// A question that changes the scenario has a run for each answer. Only the run of the lesson's own answer is listed.
inline constexpr auto kReleasedLessonRuns = std::to_array<ReleasedLessonRun>({
    {"01-a-log-and-its-leader", "1", "1cbeea43c6a18130"},
    {"01-a-log-and-its-leader", "2", "1003f2714b15362f"},
    {"02-the-fetch-loop", "1", "96d6092a0426291b"},
    {"02-the-fetch-loop", "2", "623cf86ac6d96c74"},
    {"03-in-sync-is-about-time", "1", "528bcbcf64b3bb29"},
    {"03-in-sync-is-about-time", "2", "028a22f5e4e2e1db"},
    {"04-acks-and-min-insync", "1", "1a9cf616699d1582"},
    {"04-acks-and-min-insync", "2", "f691befd7c6b5db5"},
    {"05-the-price-of-an-unclean-election", "1", "48e148faa0aa3641"},
    {"05-the-price-of-an-unclean-election", "2", "9f04e3d719ed05e9"},
    {"06-who-is-the-controller", "1", "94e0c47f22b6f566"},
    {"06-who-is-the-controller", "2", "042e7ab5c4515671"},
    {"07-a-leader-that-was-asleep", "1", "4f466a2bdd3eb96d"},
    {"07-a-leader-that-was-asleep", "2", "fd0cad1a8ddea54e"},
    {"08-why-leader-epochs-exist", "1", "176bc14a2021b221"},
    {"08-why-leader-epochs-exist", "2", "370612865bd384f8"},
    {"09-two-logs-that-part", "1", "322014428efae8d6"},
    {"09-two-logs-that-part", "2", "99ebef79fbd9083b"},
    {"10-the-other-quorum", "1", "e5c29bbfb16e4a0c"},
    {"10-the-other-quorum", "2", "261b74f87e41f862"},
    {"11-reading-from-a-follower", "1", "fb5901693c069fdf"},
    {"11-reading-from-a-follower", "2", "67a0031c95dbe177"},
    {"12-design-an-outage", "1a", "55e00e40e50fb7b5"},
    {"12-design-an-outage", "1b", "c01332300bd13b46"},
    {"12-design-an-outage", "2a", "8e13cd5cb6eb753a"},
    {"13-one-vote-in-an-epoch", "1", "a20188792cc954f5"},
    {"13-one-vote-in-an-epoch", "2", "a39f53fa30ef9ead"},
    {"14-a-controller-whose-time-is-over", "1", "c3508b533f24cbf1"},
    {"14-a-controller-whose-time-is-over", "2", "d519e4ea11a41eb2"},
});

inline bool is_released(const ReleasedLessonRun& run) {
  return std::find(kReleasedLessonRuns.begin(), kReleasedLessonRuns.end(), run) != kReleasedLessonRuns.end();
}

}  // namespace cli
