#include "reports/lesson/class_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "model/base/stable_sort.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

struct Tally {
  std::size_t right = 0, given = 0;
  std::map<std::string, std::size_t> wrong;  // by answer
};
using Tallies = std::map<std::pair<std::string, std::string>, Tally>;  // by lesson and question

Tallies tallies_of(const std::vector<GradedSheet>& sheets) {
  Tallies tallies;
  for (const GradedSheet& sheet : sheets) {
    for (const GradedAnswer& answer : sheet.first) {
      Tally& tally = tallies[{sheet.lesson, answer.id}];
      if (answer.first.empty()) continue;
      ++tally.given;
      if (answer.is_right) ++tally.right;
      if (!answer.is_right) ++tally.wrong[answer.first];
    }
  }
  return tallies;
}

std::vector<std::pair<std::string, std::size_t>> by_frequency(const std::map<std::string, std::size_t>& answers) {
  std::vector<std::pair<std::string, std::size_t>> sorted(answers.begin(), answers.end());
  model::stable_sort(sorted, [](const auto& a, const auto& b) { return a.second > b.second; });
  return sorted;
}

std::size_t count_right(const GradedSheet& sheet) {
  return static_cast<std::size_t>(
      std::count_if(sheet.first.begin(), sheet.first.end(), [](const GradedAnswer& one) { return one.is_right; }));
}

bool has_first(const GradedSheet& sheet) {
  return std::any_of(sheet.first.begin(), sheet.first.end(),
                     [](const GradedAnswer& one) { return !one.first.empty(); });
}

std::string wrong_text(const Tally& tally) {
  std::string text;
  for (const auto& [answer, times] : by_frequency(tally.wrong)) {
    text +=
        (text.empty() ? "instead: " : ", ") + one_line(answer) + (times > 1 ? fmt::format(" ({} times)", times) : "");
  }
  return text;
}

}  // namespace

std::string text_of_class(const std::vector<GradedSheet>& sheets, std::size_t broken) {
  std::string out;
  std::vector<std::vector<std::string>> rows{{"name", "lesson", "first", "now", "run", "sentence"}};
  std::map<std::pair<std::string, std::string>, int> namesakes;
  for (const GradedSheet& sheet : sheets) ++namesakes[{sheet.name, sheet.lesson}];
  for (const GradedSheet& sheet : sheets) {
    std::string who = sheet.name;
    if (who.empty() || namesakes.at({sheet.name, sheet.lesson}) > 1)
      who += (who.empty() ? "(" : " (") + sheet.file + ")";
    const std::size_t of = sheet.first.size();
    rows.push_back({one_line(who), sheet.lesson, has_first(sheet) ? fmt::format("{}/{}", count_right(sheet), of) : "-",
                    fmt::format("{}/{}", sheet.now, of), one_line(sheet.run), one_line(sheet.sentence)});
  }
  out += text_of_table(rows);
  out += "\nright at first\n";
  rows.clear();
  for (const auto& [key, tally] : tallies_of(sheets)) {
    rows.push_back(
        {"  " + key.first, key.second, fmt::format("{} of {}", tally.right, tally.given), wrong_text(tally)});
  }
  out += text_of_table(rows);
  out += "\n\"proved\" covers only the stored run. Learners can edit their first answers unnoticed.\n";
  return out + fmt::format("{}, {} broken, {} not proved\n", counted(static_cast<std::int64_t>(sheets.size()), "sheet"),
                           broken, std::ranges::count(sheets, false, &GradedSheet::is_proved));
}

std::string json_of_class(const std::vector<GradedSheet>& sheets, std::size_t broken) {
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.key("sheets");
  json.begin_array();
  for (const GradedSheet& sheet : sheets) {
    json.begin_object();
    json.member("file", sheet.file);
    json.member("name", sheet.name);
    json.member("lesson", sheet.lesson);
    json.key("first");
    if (has_first(sheet)) {
      json.value(count_right(sheet));
    } else {
      json.null();
    }
    json.member("now", sheet.now);
    json.member("of", sheet.first.size());
    json.member("run", sheet.run);
    json.member("proved", sheet.is_proved);
    json.member("sentence", sheet.sentence);
    json.member("unreadable", sheet.unreadable);
    json.end_object();
  }
  json.end_array();
  json.key("questions");
  json.begin_array();
  for (const auto& [key, tally] : tallies_of(sheets)) {
    json.begin_object();
    json.member("lesson", key.first);
    json.member("id", key.second);
    json.member("right", tally.right);
    json.member("of", tally.given);
    json.key("wrong");
    json.begin_array();
    for (const auto& [answer, times] : by_frequency(tally.wrong)) {
      json.begin_object();
      json.member("answer", answer);
      json.member("times", times);
      json.end_object();
    }
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.member("broken", broken);
  json.end_object();
  return out + (out.ends_with('\n') ? "" : "\n");
}

}  // namespace reports
