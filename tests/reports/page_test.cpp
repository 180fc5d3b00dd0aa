#include "reports/page/page.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "reports/page/page_asset.h"
#include "reports/page/page_trace.h"
#include "reports/state/page_columns.h"
#include "scenarios/loader.h"
#include "sim/why/slice.h"
#include "tests/support/json.h"
#include "tests/support/sim/sizes.h"

namespace page_test {

using tests::Json;

namespace {

sim::Plan library(const std::string& name) {
  auto loaded = scenarios::load_scenario_file("scenarios/library/" + name + ".json");
  REQUIRE(loaded.ok());
  return *loaded.value;
}

// Between two texts of which the first one comes once.
std::string between(const std::string& text, const std::string& before, const std::string& after) {
  const std::size_t from = text.find(before);
  REQUIRE(from != std::string::npos);
  CHECK(text.find(before, from + 1) == std::string::npos);
  const std::size_t begin = from + before.size();
  return text.substr(begin, text.find(after, begin) - begin);
}

Json data_of(const std::string& html) {
  return Json::parse(between(html, "<script type=\"application/json\" id=\"run\">", "</script>"));
}

// A column that holds differences, summed up.
std::vector<std::int64_t> summed(const Json& steps) {
  std::vector<std::int64_t> values;
  std::int64_t value = 0;
  for (const Json& step : steps) values.push_back(value += step.integer());
  return values;
}

// Returns the fingerprint of a run that the trace has observed.
std::uint64_t watch(const sim::Plan& plan, reports::PageTrace& trace) {
  sim::World world(plan, &trace);
  trace.begin(world);
  world.run();
  trace.finish();
  return world.fingerprint();
}

}  // namespace

TEST_CASE("the page of a run carries its data as JSON, every event of it") {
  const sim::Plan plan = library("zombie-controller");
  const reports::Page page = reports::page_of(plan, "fencepost run zombie-controller.json --seed 1");
  const Json data = data_of(page.html);
  CHECK(data["version"] == 1);
  CHECK(data["title"] == plan.title);
  CHECK(data["seed"] == std::to_string(plan.seed));
  CHECK(data["events"] == page.outcome.events);
  const Json& rows = data["rows"];
  const std::size_t count = rows["t"].size();
  for (const char* column : {"kind", "node", "peer", "what", "via", "back", "shape"}) {
    INFO(column);
    CHECK(rows[column].size() == count);
  }
  const auto faults = std::count_if(rows["kind"].begin(), rows["kind"].end(),
                                    [](const Json& kind) { return kind.integer() >= reports::PageTrace::kFault; });
  CHECK(count - static_cast<std::size_t>(faults) == page.outcome.events);
  CHECK(data["faults"].size() == static_cast<std::size_t>(faults));
  const std::vector<std::int64_t> at = summed(rows["t"]);
  CHECK(std::is_sorted(at.begin(), at.end()));
  CHECK(at.front() >= plan.begins.us);
  CHECK(at.back() <= plan.until.us);
  // Facts are those of the run but for what its judge adds.
  CHECK(data["facts"]["what"].size() == page.outcome.facts.size());
  CHECK(!data["story"].empty());
}

TEST_CASE("the state on a page is what the run ended with") {
  const sim::Plan plan = library("zombie-controller");
  const Json data = data_of(reports::page_of(plan, "").html);
  std::map<std::size_t, std::int64_t> last;
  const auto rows = summed(data["state"]["row"]);
  CHECK(std::is_sorted(rows.begin(), rows.end()));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    last[data["state"]["field"][i].index()] = data["state"]["value"][i].integer();
  }
  const auto ends_with = [&](std::size_t node, std::int32_t partition, const std::string& name) {
    for (std::size_t f = 0; f < data["fields"].size(); ++f) {
      const Json& field = data["fields"][f];
      if (field[0] != node || field[1] != partition || field[2] != name) continue;
      return field[3] == true ? data["texts"][static_cast<std::size_t>(last.at(f))].text() : std::to_string(last.at(f));
    }
    return std::string("no such field");
  };
  const std::size_t cluster = data["nodes"].size();
  CHECK(ends_with(cluster, -1, "controller") == "b3");
  CHECK(ends_with(cluster, 1, "leader") == "b2");
  CHECK(ends_with(cluster, 1, "isr") == "b2 b3 b1");
  CHECK(ends_with(2, 1, "role") == "leader");
  CHECK(ends_with(1, 1, "role") == "follower");
  CHECK(ends_with(1, -1, "acts as controller") == "no");
  CHECK(ends_with(1, -1, "process") == "running");
  CHECK(ends_with(4, -1, "records acknowledged") == "1180");
}

TEST_CASE("a page calls a change what the rest of the program does not call routine") {
  for (const char* name : {"zombie-controller", "quorum-leader-paused", "tokyo-follower-cut-off"}) {
    const reports::Page page = reports::page_of(library(name), "");
    const Json data = data_of(page.html);
    const std::string notable = data["facts"]["notable"].text(), level = data["rows"]["level"].text();
    REQUIRE(notable.size() == page.outcome.facts.size());
    REQUIRE(level.size() == data["rows"]["t"].size());
    const std::vector<std::int64_t> rows = summed(data["facts"]["row"]);
    std::set<std::size_t> changed;
    for (std::size_t i = 0; i < notable.size(); ++i) {
      const model::Fact& fact = page.outcome.facts[i].fact;
      const bool is_notable = !sim::is_routine(fact) && !sim::cuts_nothing(fact);
      REQUIRE((notable[i] == '1') == is_notable);
      if (is_notable && rows[i] >= 0) changed.insert(static_cast<std::size_t>(rows[i]));
    }
    CHECK(changed.size() > 10);
    CHECK(changed.size() < level.size() / 10);
    constexpr std::int64_t kStarted = 4;  // a process that starts is a change, whatever it tells
    for (std::size_t i = 0; i < level.size(); ++i) {
      const std::int64_t kind = data["rows"]["kind"][i].integer();
      REQUIRE((level[i] == '0') == (changed.contains(i) || kind == kStarted || kind >= reports::PageTrace::kFault));
    }
  }
}

TEST_CASE("rows of a page point back at what they began with") {
  const Json data = data_of(reports::page_of(library("zombie-controller"), "").html);
  const Json& rows = data["rows"];
  const auto at = summed(rows["t"]);
  std::size_t answers = 0;
  for (std::size_t i = 0; i < at.size(); ++i) {
    const auto back = rows["back"][i].index();
    REQUIRE(back <= i);
    const bool is_message = rows["kind"][i] == 0;
    if (!is_message) continue;
    // A message was sent by its peer, before it arrived.
    REQUIRE(back > 0);
    CHECK(rows["node"][i - back] == rows["peer"][i]);
    CHECK(at[i - back] < at[i]);
    ++answers;
  }
  CHECK(answers > 1'000);
  // The end of the pause points at its beginning.
  const Json& faults = data["faults"];
  const std::size_t begin = faults[faults.size() - 2]["row"].index(), end = faults[faults.size() - 1]["row"].index();
  CHECK(faults[faults.size() - 1]["undo"] == true);
  CHECK(rows["back"][end] == end - begin);
}

TEST_CASE("a page knows where its story was told, and what led there") {
  for (const char* name : {"zombie-controller", "quorum-leader-paused"}) {
    const Json data = data_of(reports::page_of(library(name), "").html);
    const std::vector<std::int64_t> at = summed(data["rows"]["t"]);
    std::map<std::int64_t, Json> causes;
    for (const Json& one : data["causes"]) causes[one["row"].integer()] = one["steps"];
    std::size_t told = 0;
    for (const Json& line : data["story"]) {
      if (!line.contains("row")) continue;
      CHECK(at[line["row"].index()] == line["t"]);
      ++told;
    }
    CHECK(told > 3);
    // Somebody else takes over because of the pause, which began and has not ended.
    const Json& pause = data["faults"][data["faults"].size() - 2];
    const auto takes_over = std::find_if(data["story"].begin(), data["story"].end(), [](const Json& line) {
      return line["t"].integer() > 0 && line.contains("row") && line["what"].text().find("(was ") != std::string::npos;
    });
    REQUIRE(takes_over != data["story"].end());
    const Json steps = causes.at((*takes_over)["row"].integer());
    CHECK(steps.items().back()["row"] == (*takes_over)["row"]);
    CHECK(std::any_of(steps.begin(), steps.end(), [&](const Json& step) { return step["row"] == pause["row"]; }));
    for (std::size_t i = 1; i < steps.size(); ++i) CHECK(steps[i - 1]["row"].integer() < steps[i]["row"].integer());
  }
}

TEST_CASE("a page is the same bytes each time, and looking does not change the run") {
  for (const char* name : {"zombie-controller", "quorum-leader-paused"}) {
    const sim::Plan plan = library(name);
    const reports::Page page = reports::page_of(plan, "again");
    CHECK(page.html == reports::page_of(plan, "again").html);
    reports::PageTrace trace(plan);
    CHECK(watch(plan, trace) == sim::run(plan, {}).fingerprint);
    CHECK(page.outcome.fingerprint == sim::run(plan, {}).fingerprint);
  }
}

TEST_CASE("a page asks nobody for anything and runs only what it was made with") {
  const reports::Page page = reports::page_of(library("leader-crash"), "");
  const reports::PageAsset asset = reports::page_asset();
  const std::string policy = between(page.html, "http-equiv=\"Content-Security-Policy\" content=\"", "\"");
  CHECK(policy == "default-src 'none'; script-src '" + std::string(asset.script_hash) + "'; style-src '" +
                      std::string(asset.style_hash) + "'; img-src data:; base-uri 'none'; form-action 'none'");
  CHECK(asset.script_hash.starts_with("sha256-"));
  for (const char* load : {"src=\"http", "href=\"http", "@import", "url(", "fetch(", "XMLHttpRequest", "WebSocket",
                           "import(", "eval(", "new Function"}) {
    INFO(load);
    CHECK(page.html.find(load) == std::string::npos);
  }
  CHECK(asset.script.find("The MIT License") != std::string_view::npos);
}

TEST_CASE("no text of a scenario becomes markup of its page") {
  sim::Plan plan = library("leader-crash");
  plan.title = "</script><script>alert(1)</script><!-- \"'& \xff";
  plan.story = "</style></div><b>";
  const std::string html = reports::page_of(plan, "run '</script>'").html;
  CHECK(html.find("alert(1)</script>") == std::string::npos);
  CHECK(html.find("<b>") == std::string::npos);
  CHECK(html.find("<!--") == std::string::npos);
  const Json data = data_of(html);
  CHECK(data["title"] == "</script><script>alert(1)</script><!-- \"'& \xef\xbf\xbd");
  CHECK(data["repeat"] == "run '</script>'");
}

TEST_CASE("who reads without scripts reads the story") {
  const std::string html = reports::page_of(library("zombie-controller"), "").html;
  const std::string text = between(html, "<div id=\"page\">", "</div>");
  CHECK(text.find("<h1>A paused controller comes back as a zombie</h1>") != std::string::npos);
  CHECK(text.find("<li>10.000 s FAULT: pause b1 (controller, leader of t-1) for 25 s</li>") != std::string::npos);
}

TEST_CASE("a long column is written in the Base64 VLQ of source maps") {
  CHECK(reports::base64_vlq({0, 1, -1, 15, 16, -16, 123}) == "ACDegBhB2H");
  CHECK(reports::base64_vlq({INT64_MIN}) == "hgggggggggggQ");
}

TEST_CASE("texts with the same shape share it") {
  reports::TextTable shapes;
  reports::ShapeColumn column(shapes);
  column.add(R"({"partition":"t-0","offset":123})");
  column.add(R"({"partition":"t-0","offset":-7})");
  column.add(R"({"name":"a\"1","ms":0.25})");
  CHECK(shapes.texts() ==
        std::vector<std::string>{R"({"partition":"t-0","offset":#})", R"({"name":"a\"1","ms":0.25})"});
  CHECK(column.shapes() == std::vector<std::int64_t>{0, 0, 1});
  CHECK(column.numbers() == std::vector<std::int64_t>{123, -7});
}

TEST_CASE("of a long message a page keeps what the one before of its shape did not say") {
  reports::TextTable shapes;
  reports::ShapeColumn column(shapes);
  column.add("[1,2,3,4,5,6,7,8,0]");
  column.add("[1,2,30,4,5,6,7,8,90]");
  column.add("[1,2,30,4,5,6,7,8,90]");
  CHECK(column.shapes() == std::vector<std::int64_t>{0, 0, 0});
  const std::vector<std::int64_t> first{8, 0, 1, 0, 2, 0, 3, 0, 4, 0, 5, 0, 6, 0, 7, 0, 8};
  std::vector<std::int64_t> all = first;
  all.insert(all.end(), {2, 2, 30, 5, 90});
  all.push_back(0);
  CHECK(column.numbers() == all);
}

TEST_CASE("what a page holds, and what is looked up for it, grows with the events, however many partitions there are") {
  struct Cost {
    std::size_t numbers = 0, texts = 0;
  };
  const auto per_event = [](int partitions) -> Cost {
    const sim::Plan plan = tests::quiet_plan(partitions, 20);
    reports::PageTrace trace(plan);
    watch(plan, trace);
    const std::size_t events = trace.rows().at_us.size();
    return {trace.row_details().numbers().size() / events, trace.texts().looked_up() / events};
  };
  const Cost few = per_event(8), many = per_event(512);
  CHECK(few.numbers > 0);
  CHECK(few.texts > 0);
  CHECK(many.numbers < 4 * few.numbers);
  CHECK(many.texts < 4 * few.texts);
}

}  // namespace page_test
