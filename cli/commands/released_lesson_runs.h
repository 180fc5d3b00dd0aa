// The fingerprints that the lessons' runs had in release 0.2.0 and in commit a12ec77. The model has changed since, and
// `lab grade` must not call a sheet of those releases invented.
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
    // commit a12ec77
    {"01-a-log-and-its-leader", "1", "395dcf09a6363a12"},
    {"01-a-log-and-its-leader", "2", "15746a15482a6403"},
    {"02-the-fetch-loop", "1", "144d1517bca827dc"},
    {"02-the-fetch-loop", "2", "4e498dc3e4a21956"},
    {"03-in-sync-is-about-time", "1", "2369fcf7beac5891"},
    {"03-in-sync-is-about-time", "2", "f83656308a44784d"},
    {"04-acks-and-min-insync", "1", "48276c196859cdab"},
    {"04-acks-and-min-insync", "2", "67c76960ba6ce055"},
    {"05-the-price-of-an-unclean-election", "1", "78c957e97ae89654"},
    {"05-the-price-of-an-unclean-election", "2", "7a5c44fcc1fc3a74"},
    {"06-who-is-the-controller", "1", "199a6b2c3d9a4e57"},
    {"06-who-is-the-controller", "2", "67c66694a0312a9b"},
    {"07-a-leader-that-was-asleep", "1", "ba1ccbe9e2e54a9b"},
    {"07-a-leader-that-was-asleep", "2", "108ac6285976b2c5"},
    {"08-why-leader-epochs-exist", "1", "1dd5e81e4f47e2ed"},
    {"08-why-leader-epochs-exist", "2", "6d5cae2c774698c1"},
    {"09-two-logs-that-part", "1", "114780a332af1b82"},
    {"09-two-logs-that-part", "2", "1ec106a8047a14cc"},
    {"10-the-other-quorum", "1", "691736ef452dcac5"},
    {"10-the-other-quorum", "2", "58511a3799f777d4"},
    {"101-noticing-a-dead-broker", "1", "d9d64d843c97f131"},
    {"101-noticing-a-dead-broker", "2", "9183ee3b4805e4ed"},
    {"102-electing-the-controller", "1", "d16a0d5ed052ecc8"},
    {"102-electing-the-controller", "2", "ca576873913e44cf"},
    {"103-when-the-leader-dies", "1", "9728c4a6c3584806"},
    {"103-when-the-leader-dies", "2", "413fb14c4d09fef9"},
    {"104-two-controllers", "1", "92b6a4dbb1f713b3"},
    {"104-two-controllers", "2", "45cf9be02cf6dbee"},
    {"105-failover-with-kraft", "1", "36b3136065a73447"},
    {"105-failover-with-kraft", "2", "8731bade01fde2f7"},
    {"106-voting-in-kraft", "1", "9669fb503cc42300"},
    {"106-voting-in-kraft", "2", "bffda554668f79c8"},
    {"107-staying-in-sync", "1", "46ec16a5123b57b9"},
    {"107-staying-in-sync", "2", "4cc58e42bdbdb34d"},
    {"108-outside-the-isr", "1", "8c387b5e4065d669"},
    {"108-outside-the-isr", "2", "bfa91cb52ca7cfa4"},
    {"109-reading-nearby", "1", "4e850d0e496862da"},
    {"109-reading-nearby", "2", "41a85f93331ae6e5"},
    {"11-reading-from-a-follower", "1", "74a0374022180176"},
    {"11-reading-from-a-follower", "2", "b4177efdccdc5824"},
    {"110-acknowledged-and-lost", "1", "396fc079a1cccdc4"},
    {"110-acknowledged-and-lost", "2", "aede74123b328d22"},
    {"12-design-an-outage", "1a", "c55327d8f11e84cd"},
    {"12-design-an-outage", "1b", "adbe03b7b5445ed7"},
    {"12-design-an-outage", "2a", "266d8782ed9eaeaf"},
    {"13-one-vote-in-an-epoch", "1", "0ff744d4d8b75fb7"},
    {"13-one-vote-in-an-epoch", "2", "9d0fdeab963c9bef"},
    {"14-a-controller-whose-time-is-over", "1", "eafff17e9a8e0a7f"},
    {"14-a-controller-whose-time-is-over", "2", "7844aa42302a9e90"},
});

inline bool is_released(const ReleasedLessonRun& run) {
  return std::find(kReleasedLessonRuns.begin(), kReleasedLessonRuns.end(), run) != kReleasedLessonRuns.end();
}

}  // namespace cli
