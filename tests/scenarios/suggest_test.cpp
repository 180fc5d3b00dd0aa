#include "scenarios/json/suggest.h"

#include <array>
#include <string>
#include <string_view>

#include <doctest/doctest.h>

namespace suggest_test {

using scenarios::did_you_mean;
using scenarios::did_you_mean_or_list;
using scenarios::edit_distance;
using scenarios::nearest;

TEST_CASE("The edit distance counts insertions, deletions, substitutions and swaps of neighbours") {
  CHECK(edit_distance("", "") == 0);
  CHECK(edit_distance("crash", "crash") == 0);
  CHECK(edit_distance("", "crash") == 5);
  CHECK(edit_distance("crsh", "crash") == 1);
  CHECK(edit_distance("craash", "crash") == 1);
  CHECK(edit_distance("crush", "crash") == 1);
  CHECK(edit_distance("carsh", "crash") == 1);
  CHECK(edit_distance("togehter", "together") == 1);
  CHECK(edit_distance("kitten", "sitting") == 3);
  CHECK(edit_distance("ca", "abc") == 3);  // optimal string alignment: no edit inside a swap
  CHECK(edit_distance("abc", "ca") == edit_distance("ca", "abc"));
}

TEST_CASE("A word is suggested within a distance of two, or of a third of its length") {
  constexpr auto kWords =
      std::to_array<std::string_view>({"crash", "pause", "move_controller", "zookeeper.session.timeout.ms"});
  CHECK(nearest("crsh", kWords) == "crash");
  CHECK(nearest("cra", kWords) == "crash");
  CHECK(nearest("cr", kWords).empty());
  CHECK(nearest("mov_controler", kWords) == "move_controller");
  CHECK(nearest("zookeeper.session.timeout", kWords) == "zookeeper.session.timeout.ms");
  CHECK(nearest("reboot", kWords).empty());
}

TEST_CASE("A word in other capital letters is the same word") {
  constexpr auto kWords = std::to_array<std::string_view>({"kraft", "zookeeper", "b1"});
  CHECK(nearest("ZOOKEEPER", kWords) == "zookeeper");
  CHECK(nearest("KRaft", kWords) == "kraft");
  CHECK(nearest("B1", kWords) == "b1");
}

TEST_CASE("A short word is never replaced as a whole") {
  constexpr auto kWords = std::to_array<std::string_view>({"at", "b1"});
  CHECK(nearest("x", kWords).empty());
  CHECK(nearest("xy", kWords).empty());
  CHECK(nearest("b7", kWords) == "b1");
  CHECK(nearest("", kWords).empty());
}

TEST_CASE("Of equally near words the one with the nearest letter is suggested") {
  constexpr auto kNodes = std::to_array<std::string_view>({"b1", "b2", "b3"});
  CHECK(nearest("b4", kNodes) == "b3");
  CHECK(nearest("b0", kNodes) == "b1");
}

TEST_CASE("A very long word is compared with nothing") {
  constexpr auto kWords = std::to_array<std::string_view>({"crash"});
  CHECK(nearest(std::string(1'000'000, 'c'), kWords).empty());
}

TEST_CASE("A part of a name suggests up to three that have it") {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"zombie-controller", "zombie-leader", "old-zombie", "zombie-broker", "many-prezombies"});
  CHECK(did_you_mean("zombie", kNames) == "did you mean \"zombie-controller\", \"zombie-leader\" or \"old-zombie\"?");
  CHECK(did_you_mean("leader", kNames) == "did you mean \"zombie-leader\"?");
  CHECK(did_you_mean("zo", kNames).empty());
  CHECK(did_you_mean("zombie-leder", kNames) == "did you mean \"zombie-leader\"?");
}

TEST_CASE("Hints are questions or lists") {
  constexpr auto kWords = std::to_array<std::string_view>({"crash", "pause"});
  CHECK(did_you_mean("crsh", kWords) == "did you mean \"crash\"?");
  CHECK(did_you_mean("reboot", kWords).empty());
  CHECK(did_you_mean_or_list("crsh", kWords, "known") == "did you mean \"crash\"?");
  CHECK(did_you_mean_or_list("reboot", kWords, "known") == "known: crash, pause");
  CHECK(did_you_mean_or_list("reboot", {}, "known").empty());
}

}  // namespace suggest_test
