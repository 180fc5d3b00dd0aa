#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "reports/page/watched_run.h"
#include "reports/scene/log_cells.h"
#include "scenarios/loader.h"
#include "tests/support/golden.h"
#include "tests/support/json.h"

namespace scene_test {

using model::Offset;
using reports::scene::LogCopy;
using reports::scene::RecordFates;
using tests::Json;

namespace {

constexpr model::NodeId kProducer{4};

// b2 leads, sleeps through an election, and acknowledges records when it wakes up.
std::string slow_zombie(const std::string& more_faults = "") {
  return R"({"cluster": {"brokers": 3, "topics": {"t": {"partitions": [[2, 3, 1]]}},
                         "config": {"zookeeper.session.timeout.ms": 6000, "replica.lag.time.max.ms": 10000}},
             "clients": [{"producer": "p1", "topic": "t", "acks": 1, "rate": "0.5/s", "start": "1s", "count": 15},
                         {"producer": "p2", "topic": "t", "acks": 1, "rate": "0.5/s", "start": "20s", "count": 6},
                         {"consumer": "reader", "topic": "t", "props": {"auto.offset.reset": "earliest"}}],
             "until": "40s", "faults": [{"at": "10s", "pause": "b2", "for": "20s"})" +
         more_faults + "]}";
}

// Reads the data as the page does.
class Shown {
 public:
  explicit Shown(const scenarios::Result<sim::Plan>& loaded, const std::vector<sim::Time>& times = {}) {
    REQUIRE(loaded.ok());
    data_ = Json::parse(reports::watched_run(*loaded.value, {"", false, times}).data);
  }

  const Json& data() const { return data_; }
  const Json& moments() const { return data_["moments"]; }
  std::size_t key() const { return data_["key"].index(); }
  // The last moment at or before that time.
  std::size_t at(std::int64_t ms) const {
    const auto is_past = [&](const Json& moment) { return moment["t"].integer() <= ms * 1'000; };
    return static_cast<std::size_t>(std::count_if(moments().begin(), moments().end(), is_past)) - 1;
  }
  // The first line that contains these words.
  std::int64_t time_of(const std::string& words) const {
    for (const Json& line : data_["story"]) {
      if (line["what"].text().find(words) != std::string::npos) return line["t"].integer();
    }
    FAIL("no line says " << words);
    return 0;
  }

  Json frame(std::size_t moment) const { return on(data_["scene"]["frames"], moment); }
  Json server(std::size_t node, std::size_t moment) const { return on(data_["scene"]["servers"][node], moment); }
  Json board(std::size_t moment) const { return on(data_["scene"]["boards"][frame(moment)["board"].index()], moment); }
  Json row(std::size_t i, std::size_t moment) const { return board(moment)["rows"][i]; }

  std::string text(std::size_t moment) const {
    Json whole = board(moment);
    std::string out = moments()[moment].dump() + "\n  " + frame(moment).dump() + "\n";
    for (const Json& one : whole["rows"]) {
      out += "  " + one.dump() + "\n    " + server(one["node"].index(), moment).dump() + "\n";
    }
    whole.erase("rows");
    return out + "  " + whole.dump() + "\n";
  }

 private:
  Json part(const Json& number) const { return resolved(worded(data_["scene"]["parts"][number.index()])); }
  static std::string english(const Json& label) {
    if (label.is<std::string>()) return label.text();
    std::string words = label["kind"].text();
    if (!label.contains("values")) return words;
    for (const Json& value : label["values"]) words.replace(words.find("{}"), 2, english(value));
    return words;
  }
  Json worded(Json held) const {
    if (held.contains("says")) return english(data_["scene"]["parts"][held["says"].index()]);
    if (auto* items = std::get_if<Json::Items>(&held.value)) {
      for (Json& item : *items) item = worded(item);
    } else if (auto* members = std::get_if<Json::Members>(&held.value)) {
      for (auto& member : *members) member.second = worded(member.second);
    }
    return held;
  }
  Json resolved(Json held) const {
    for (const char* name : {"spans", "epochs", "edges", "links"}) {
      if (held.contains(name)) held.at(name) = part(held[name]);
    }
    for (const char* name : {"rows", "ghosts"}) {
      if (!held.contains(name)) continue;
      Json::Items items;
      for (const Json& item : held[name]) items.push_back(item.is<std::int64_t>() ? part(item) : resolved(item));
      held.at(name) = items;
    }
    return held;
  }
  Json on(const Json& track, std::size_t moment) const {
    std::size_t i = 0;
    while (i + 2 < track.size() && track[i + 2].index() <= moment) i += 2;
    return part(track[i + 1]);
  }

  Json data_;
};

Shown shown_text(const std::string& text, const std::vector<sim::Time>& times = {}) {
  return Shown(scenarios::load_scenario("test.json", text), times);
}
Shown library(const std::string& name) {
  return Shown(scenarios::load_scenario_file("scenarios/library/" + name + ".json"));
}

model::Log log_of(const std::vector<std::int32_t>& values, model::LeaderEpoch epoch = 0) {
  model::Log log;
  for (const std::int32_t value : values) {
    model::append(log,
                  {.base_offset = log.end(), .count = 1, .epoch = epoch, .first_value = value, .producer = kProducer});
  }
  return log;
}

}  // namespace

TEST_CASE("the scene of a zombie leader and of a refused vote is as the golden file has it") {
  const Shown zombie = shown_text(slow_zombie());
  const Shown vote = library("quorum-shorter-log");
  std::string text;
  for (const std::size_t moment : {zombie.at(14'000), zombie.at(31'000), zombie.at(40'000)}) {
    text += zombie.text(moment);
  }
  const std::string last = vote.text(vote.key());
  tests::check_golden("scene.txt", text + last.substr(last.find('\n') + 1));
}

TEST_CASE("each line has one moment, every other moment has a sentence, and time never goes back") {
  for (const char* name : {"zombie-controller", "quorum-leader-cut-off", "power-loss-all"}) {
    CAPTURE(name);
    const Shown shown = library(name);
    const Json& story = shown.data()["story"];
    std::size_t lines = 0;
    std::int64_t t = INT64_MIN, row = 0;
    for (const Json& moment : shown.moments()) {
      CHECK(std::exchange(t, moment["t"].integer()) <= moment["t"].integer());
      CHECK(std::exchange(row, moment["row"].integer()) <= moment["row"].integer());
      if (moment["line"] == -1) {
        CHECK(moment["says"].text().ends_with('.'));
        continue;
      }
      CHECK(moment["line"] == lines);
      CHECK(moment["t"] == story[lines++]["t"]);
    }
    CHECK(lines == story.size());
    CHECK(t == shown.data()["until"].integer());
    CHECK(shown.moments().size() < lines + 500);
  }
}

TEST_CASE("a slow run has a moment for each step of a record, and one at each time that the caller asks for") {
  const Shown shown = shown_text(slow_zombie(), {sim::Time{12'345'678}});
  std::vector<std::string> said;
  for (const Json& moment : shown.moments()) {
    const Json* says = moment.find("says");
    if (says != nullptr && says->text().find("record C") != std::string::npos) said.push_back(says->text());
  }
  std::sort(said.begin(), said.end());
  CHECK(said ==
        std::vector<std::string>{"The consumer reader reads record C from b2.", "b1 copies record C from b2.",
                                 "b2 appends record C to its log.",
                                 "b2 commits record C, which all 3 replicas have: its high watermark moves to 3.",
                                 "b3 copies record C from b2.", "p1 gets the acknowledgement of record C."});
  CHECK(shown.moments()[shown.at(12'346)]["t"] == 12'345'678);
}

TEST_CASE("the moment before a fault does not show the fault, and the fault's own moment does") {
  const Shown shown = shown_text(slow_zombie());
  const std::size_t before = shown.at(9'999) + 1;
  CHECK(shown.moments()[before]["t"] == 10'000'000);
  CHECK(shown.row(0, before)["look"] == "leader");
  CHECK(shown.moments()[before + 1]["line"] != -1);
  CHECK(shown.row(0, before + 1)["look"] == "paused");
}

TEST_CASE("a later fault leaves the earlier moments and their pictures as they were") {
  const Shown one = shown_text(slow_zombie());
  const Shown two = shown_text(slow_zombie(R"(, {"at": "25s", "crash": "b3"})"));
  REQUIRE(one.at(24'999) == two.at(24'999));
  for (std::size_t moment = 0; moment <= one.at(24'999); ++moment) CHECK(one.text(moment) == two.text(moment));
  CHECK(one.text(one.at(26'000)) != two.text(two.at(26'000)));
}

TEST_CASE("a ring is due when its timer ends the session, even if ZooKeeper's clock is slow") {
  for (const char* more : {"", R"(, {"at": "2s", "clock_rate": "zookeeper", "rate": "50%"})"}) {
    const Shown shown = shown_text(slow_zombie(more));
    const Json ring = shown.server(2, shown.at(12'000))["ring"];
    CHECK(ring["urgent"] == true);
    CHECK(ring["due"] == shown.time_of("session of b2 expired"));
    CHECK_FALSE(shown.server(3, shown.at(9'000))["ring"].contains("urgent"));
  }
}

TEST_CASE("records count as lost only from the moment of their loss, which is the key moment") {
  const Shown shown = shown_text(slow_zombie());
  CHECK(shown.moments()[shown.key()]["t"] == shown.time_of("lacks 10 acknowledged"));
  CHECK(shown.row(0, shown.key())["note"]["text"] == "10 acknowledged records lost");
  CHECK(shown.row(0, shown.at(31'000))["note"]["text"] == "acknowledged, but only on b2");
  CHECK_FALSE(shown.board(shown.at(31'000)).contains("losses"));
}

TEST_CASE("a heal of one link leaves the other links of a cut in the picture") {
  const Shown shown = shown_text(slow_zombie(
      R"(, {"at": "2s", "cut": [["b1"], ["b2", "b3"]]}, {"at": "4s", "heal": [["b3"], ["b1"]]},
           {"at": "6s", "heal": [["b1"], ["b2"]]})"));
  CHECK(shown.frame(shown.at(3'000))["links"][0]["text"] == "Cut between b1 and b2 + b3");
  REQUIRE(shown.frame(shown.at(5'000))["links"].size() == 1);
  CHECK(shown.frame(shown.at(5'000))["links"][0]["text"] == "Cut between b1 and b2");
  CHECK(shown.frame(shown.at(7'000))["links"].empty());
}

TEST_CASE("a client that has crashed is down, and one that has never run is not started") {
  const Shown shown = shown_text(slow_zombie(R"(, {"at": "4s", "crash": "p1"})"));
  const Json clients = shown.row(0, shown.at(5'000))["clients"];
  CHECK(clients[1]["status"] == "down, 2 acknowledged");
  CHECK(clients[2]["status"] == "not started");
}

TEST_CASE("the key moment of a run without a loss shows its zombie or its duplicates") {
  const Shown zombie = library("zombie-controller");
  CHECK(zombie.server(1, zombie.key())["badge"] == "zombie controller");
  CHECK(zombie.server(1, zombie.key())["look"] == "plain");
  const Shown twice = library("request-timeout-duplicates");
  CHECK(twice.row(0, twice.key())["note"]["text"] == "2 duplicates");
}

TEST_CASE("the key moment of an idempotent producer's retries says that they added no duplicate") {
  const Shown shown = library("idempotence");
  CHECK(shown.moments()[shown.key()]["says"].text().ends_with("but added no duplicate."));
  const Shown undisturbed = library("short-pause");
  CHECK(undisturbed.moments()[undisturbed.at(1'000'000)]["says"].text().find("Retries") == std::string::npos);
}

TEST_CASE("the key moment of a refused write with acks=0 shows the write, the closed connection and the old leader") {
  const Shown shown = library("acks-0-learns-of-leader");
  CHECK(shown.moments()[shown.key()]["says"].text().starts_with("b2 cannot append record N4, so it closes"));
  const Json messages = shown.frame(shown.key())["messages"];
  CHECK(messages[0]["text"] == "Produce record N4");
  CHECK(messages[1]["text"] == "Connection closed");
  CHECK(shown.row(0, shown.key())["role"] == "does not lead");
  CHECK(shown.row(0, shown.key())["clients"][0]["setting"] == "acks=0");
  CHECK(shown.board(shown.at(11'000))["rows"].size() == 1);
}

TEST_CASE("a run in which nothing goes wrong is shown at a read, or else at a commit") {
  const auto key_sentence = [](const std::string& path) {
    const Shown shown(scenarios::load_scenario_file("scenarios/" + path + ".json"));
    return shown.moments()[shown.key()]["says"].text();
  };
  CHECK(key_sentence("lessons/01-a-log-and-its-leader").ends_with("only replica and waits for no other broker."));
  CHECK(key_sentence("library/tokyo-without-client-rack").ends_with("from b1, in another rack."));
  CHECK(key_sentence("lessons/02-the-fetch-loop") ==
        "b1 commits record A, which all 3 replicas have: its high watermark moves to 1. "
        "A write with acks=all waits for this.");
}

TEST_CASE("a commit counts only the replicas that have the record") {
  const Shown shown = shown_text(slow_zombie());
  const auto is_said = [&](const std::string& words) {
    return std::any_of(shown.moments().begin(), shown.moments().end(), [&](const Json& moment) {
      return moment.contains("says") && moment["says"].text().starts_with(words);
    });
  };
  CHECK(is_said("b3 commits record M, which 2 of 3 replicas have"));
}

TEST_CASE("the key moment is neither the trigger of a fault, nor a planned handover, nor an unexpected side effect") {
  const auto key_sentence = [](const std::string& name) {
    const Shown shown = library(name);
    return shown.data()["story"][shown.moments()[shown.key()]["line"].index()]["sentence"].text();
  };
  CHECK(key_sentence("reassign-controller-dies").starts_with("The partition is now assigned"));
  CHECK(key_sentence("two-writers-of-an-isr").starts_with("b2 cannot change the ISR"));
}

TEST_CASE("an expected repair of diverged logs is the key moment, and names the epoch that the leader lacks") {
  const Shown shown = library("logs-part-and-meet");
  CHECK(shown.moments()[shown.key()]["t"] == shown.time_of("truncates 50"));
  CHECK(shown.moments()[shown.key()]["remark"] == "The logs had diverged: b2 has no leader epoch 2.");
  CHECK(shown.row(0, shown.key())["epochs"][1]["text"] == "leader epoch 2");
  // An unclean leader lacks an epoch too, but its own records are later ones. The loss stays the point.
  const Shown unclean = library("all-isr-die-unclean");
  CHECK(unclean.moments()[unclean.key()]["t"] == unclean.time_of("lacks 300 acknowledged"));
}

TEST_CASE("a commit beside a zombie is the key moment only if the scenario expects the zombie's end") {
  const Shown shown = library("quorum-leader-cut-off");
  CHECK(shown.moments()[shown.key()]["says"].text().ends_with(
      "so c3 commits it. c1 still believes that it leads, but cannot commit without a majority."));
  CHECK(shown.row(0, shown.key())["look"] == "zombie");
  const Shown other = library("quorum-minority-writes");
  CHECK(other.row(0, other.key())["note"]["text"] == "8 records truncated");
}

TEST_CASE("a new leader shows the acknowledged record that its high watermark hides, until it commits the record") {
  const Shown shown = library("stale-high-watermark");
  CHECK(shown.moments()[shown.key()]["says"].text().ends_with(
      "Its high watermark is still 122, so consumers cannot read the acknowledged record S5 yet."));
  CHECK(shown.row(1, shown.key())["note"]["text"] == "acknowledged, but not readable yet");
  const std::size_t commit = shown.at(14'999) - 1;  // the follower learns the high watermark after that
  CHECK(shown.moments()[commit]["says"].text().ends_with("its high watermark moves to 123."));
  CHECK_FALSE(shown.row(1, commit).contains("note"));
}

TEST_CASE("a line about a broker is shown with a log that has records") {
  const Shown shown = library("zombie-controller");
  CHECK(shown.data()["scene"]["partitions"][shown.frame(shown.key())["board"].index()] == "t-1");
}

TEST_CASE("a broker that one step fences and unfences is fenced in the picture of the first line") {
  const Shown shown = library("only-controller-sleeps");
  CHECK(shown.server(1, shown.key())["sessionNote"] == "fenced");
  CHECK_FALSE(shown.server(1, shown.at(29'000)).contains("sessionNote"));
}

TEST_CASE("a short log has a column for each record, and a long one keeps its edges in few columns") {
  using reports::scene::fold_columns;
  CHECK(fold_columns({}, {}) == std::vector<Offset>{0});
  for (Offset end = 1; end <= 16; ++end) CHECK(std::ssize(fold_columns({end, end / 2}, {})) == end + 1);
  const std::vector<Offset> edges = fold_columns({450, 99'000, 100'000}, {70'000});
  CHECK(edges.size() <= 17);
  for (const Offset edge : {450, 451, 70'000, 99'000, 99'999, 100'000}) {
    CHECK(std::binary_search(edges.begin(), edges.end(), edge));
  }
}

TEST_CASE("truncated records stay as a ghost until the log has the same records again") {
  RecordFates fates;
  fates.acknowledged.add(kProducer, 0, 3);
  LogCopy copy;
  copy.follow(log_of({0, 1, 2, 3}));
  copy.cut(1, reports::scene::Label("truncated"), fates);
  REQUIRE(copy.ghosts().size() == 1);
  CHECK(copy.ghosts()[0].acknowledged == 2);
  SUBCASE("the same records") {
    copy.follow(log_of({0, 1}));
    copy.review(fates);
    CHECK(copy.ghosts().at(0).records.from() == 2);
    copy.follow(log_of({0, 1, 2, 3}));
    copy.review(fates);
    CHECK(copy.ghosts().empty());
    CHECK(copy.twice().count() == 0);
  }
  SUBCASE("other records") {
    copy.follow(log_of({0, 7, 8, 7}, 1));
    fates.lost.add(kProducer, 1, 2);
    ++fates.losses;
    copy.review(fates);
    CHECK(copy.ghosts().at(0).records.lost.count() == 2);
    CHECK(copy.records().lost.count() == 0);
    CHECK(copy.twice().count() == 1);
  }
}

}  // namespace scene_test
