#include "scenarios/lab/sheet.h"

#include <algorithm>
#include <array>

#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"

namespace scenarios {
namespace {

constexpr auto kSheetKeys = std::to_array<std::string_view>({"lesson", "name", "sentence", "checked", kNoteKey});
constexpr auto kCheckedKeys = std::to_array<std::string_view>({"first", "last", "runs", "version"});

bool is_sheet_key(std::string_view key) {
  return std::find(kSheetKeys.begin(), kSheetKeys.end(), key) != kSheetKeys.end();
}

const Value* find_object(const Value& object, std::string_view key, Problems& problems) {
  const Value* value = object.find(key);
  if (value != nullptr && value->is_object()) return value;
  if (value == nullptr) {
    problems.error("missing-key", object.at, object.at.offset + 1, "\"checked\" has no \"" + std::string(key) + "\"",
                   "delete \"checked\" to start again");
  } else {
    problems.error("wrong-type", *value, "\"" + std::string(key) + "\" is an object, not " + describe(*value));
  }
  return nullptr;
}

Checked read_checked(const Value& value, Problems& problems) {
  Checked checked;
  if (!value.is_object()) {
    problems.error("wrong-type", value, "\"checked\" is an object, not " + describe(value), "delete it to start again");
    return checked;
  }
  check_keys(value, kCheckedKeys, "\"checked\"", problems);
  if (const Value* version = value.find("version")) {
    checked.version = read_text(*version, "\"version\"", problems).value_or("");
  }
  if (const Value* runs = find_object(value, "runs", problems)) {
    for (const Member& member : runs->members) {
      checked.runs.emplace_back(member.key, read_text(member.value, "a fingerprint", problems).value_or(""));
    }
  }
  if (const Value* first = find_object(value, "first", problems)) checked.first = first->members;
  if (const Value* last = find_object(value, "last", problems)) checked.last = last->members;
  return checked;
}

std::string json_of(const std::vector<Member>& answers) {
  std::string text;
  for (const Member& member : answers) {
    text += (text.empty() ? "\n      " : ",\n      ") + json_string(member.key) + ": " + json_of(member.value);
  }
  return text.empty() ? "{}" : "{" + text + "\n    }";
}

std::string json_of(const Checked& checked) {
  std::string runs;
  for (const auto& [name, fingerprint] : checked.runs) {
    runs += (runs.empty() ? "\"" : ", \"") + name + "\": \"" + fingerprint + "\"";
  }
  return "{\n    \"version\": \"" + checked.version + "\",\n    \"runs\": {" + runs +
         "},\n    \"first\": " + json_of(checked.first) + ",\n    \"last\": " + json_of(checked.last) + "\n  }";
}

}  // namespace

Sheet read_sheet(const Value& root, Problems& problems) {
  Sheet sheet;
  if (!root.is_object()) {
    problems.error("wrong-type", root, "a sheet is an object, not " + describe(root));
    return sheet;
  }
  if (root.find("cluster") != nullptr) {
    problems.error_at_key("unknown-key", *root.find_member("cluster"), "this is a scenario, not the sheet of a lesson",
                          "fencepost lab start N writes one");
    return sheet;
  }
  const Value* lesson = root.find("lesson");
  if (lesson == nullptr) {
    problems.error("missing-key", root.at, root.at.offset + 1, "the sheet does not name its lesson",
                   "add \"lesson\": \"1\"");
  } else {
    sheet.lesson = read_text(*lesson, "\"lesson\"", problems).value_or("");
    sheet.lesson_value = *lesson;
  }
  if (const Value* name = root.find("name")) sheet.name = read_text(*name, "\"name\"", problems).value_or("");
  if (const Value* sentence = root.find("sentence")) {
    sheet.sentence = read_text(*sentence, "\"sentence\"", problems).value_or("");
  }
  sheet.checked_begin = sheet.checked_end = root.at.offset + 1;
  for (const Member& member : root.members) {
    if (!is_sheet_key(member.key)) sheet.answers.push_back(member);
    if (!sheet.has_checked) sheet.checked_begin = sheet.checked_end = member.value.end;
    if (member.key != "checked") continue;
    sheet.has_checked = true;
    sheet.checked_begin = member.value.at.offset;
    sheet.checked = read_checked(member.value, problems);
  }
  return sheet;
}

void check_questions(const Sheet& sheet, const Lesson& lesson, Problems& problems) {
  std::vector<std::string_view> known;
  for (const Question& question : lesson.questions) known.push_back(question.id);
  const auto is_known = [&](const Member& member) {
    return std::find(known.begin(), known.end(), member.key) != known.end();
  };
  std::vector<std::string_view> words = known;
  words.insert(words.end(), kSheetKeys.begin(), kSheetKeys.end() - 2);
  for (const Member& member : sheet.answers) {
    if (is_known(member)) continue;
    problems.error_at_key("unknown-key", member, "\"" + member.key + "\" is not a question of lesson " + lesson.name,
                          did_you_mean_or_list(member.key, words, "known"));
  }
  for (const auto* answers : {&sheet.checked.first, &sheet.checked.last}) {
    for (const Member& member : *answers) {
      if (is_known(member)) continue;
      problems.error_at_key("unknown-key", member, "\"" + member.key + "\" is not a question of lesson " + lesson.name,
                            "delete \"checked\" to start again");
    }
  }
}

std::string with_checked(std::string_view text, const Sheet& sheet, const Checked& checked) {
  std::string out(text.substr(0, sheet.checked_begin));
  if (!sheet.has_checked) out += ",\n\n  // Written by \"fencepost lab check\".\n  \"checked\": ";
  out += json_of(checked);
  return out + std::string(text.substr(sheet.checked_end));
}

std::string text_of_sheet(const Lesson& lesson, const Sheet& sheet) {
  std::string text = "{\n  \"lesson\": " + json_string(lesson.name) + ",\n";
  for (const Question& question : lesson.questions) {
    const Value* answer = find_answer(sheet.answers, question.id);
    text += "  " + json_string(question.id) + ": " + (answer == nullptr ? "null" : json_of(*answer)) + ",\n";
  }
  return text + "  \"name\": " + json_string(sheet.name) + ",\n  \"sentence\": " + json_string(sheet.sentence) +
         ",\n  \"checked\": " + json_of(sheet.checked) + "\n}\n";
}

const Value* find_answer(const std::vector<Member>& answers, std::string_view id) {
  const auto at = std::find_if(answers.begin(), answers.end(), [&](const Member& one) { return one.key == id; });
  return at == answers.end() || at->value.is(Value::Kind::null) ? nullptr : &at->value;
}

}  // namespace scenarios
