#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "scenarios/json/value_tree.h"
#include "scenarios/lab/answer.h"
#include "scenarios/lab/judged_sheet.h"
#include "scenarios/lab/lesson.h"
#include "scenarios/lab/rounds.h"
#include "scenarios/lab/sheet.h"

namespace lessons_test {

using namespace scenarios;

namespace {

std::string text_of_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  REQUIRE(file.good());
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

std::vector<std::string> lesson_files() {
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator("scenarios/lessons")) {
    if (entry.path().extension() == ".json") files.push_back(entry.path().generic_string());
  }
  std::ranges::sort(files, {}, [](const std::string& file) { return lesson_id(file.substr(file.rfind('/') + 1)); });
  return files;
}

Lesson lesson_of(const std::string& path) {
  auto result = load_lesson(path, text_of_file(path));
  REQUIRE_MESSAGE(result.ok(), text_of(result.errors.front()));
  return std::move(*result.value);
}

Value parsed(std::string_view text) {
  const Source source("value.json", text);
  Problems problems(source);
  auto value = parse_json(problems);
  REQUIRE(value.has_value());
  return std::move(*value);
}

Member answer_to(const Question& question, const Value& value) {
  Member member;
  member.key = question.id;
  member.value = value;
  return member;
}

Judgement judged(const Lesson& lesson, const std::vector<Member>& answers) {
  const Source source("sheet.json", "{}");
  Problems problems(source);
  auto judgement = judge(lesson, answers, problems);
  const auto result = problems.finish(0);
  REQUIRE_MESSAGE(result.ok(), text_of(result.errors.front()));
  return judgement;
}

std::vector<Member> key_of(const Lesson& lesson) {
  std::vector<Member> answers;
  for (const Question& question : lesson.questions) answers.push_back(answer_to(question, question.answer));
  return answers;
}

void set_seed(Lesson& lesson, std::uint64_t seed) { lesson.plan.seed = lesson.switched.seed = seed; }

// A wrong answer stands against the key in everything else.
JudgedAnswer judged_instead(const Lesson& lesson, std::size_t question, const Value& answer, Judgement& judgement) {
  std::vector<Member> answers = key_of(lesson);
  answers[question].value = answer;
  judgement = judged(lesson, answers);
  return judgement.answers[question];
}

void check_is_refuted(const JudgedAnswer& judged, const Judgement& judgement) {
  REQUIRE(judged.mark == Mark::wrong);
  using Kind = sim::Refutation::Kind;
  const sim::Refutation& by = judged.refutation;
  CHECK(by.kind != Kind::beyond_the_run);
  const bool names_nothing = by.kind == Kind::never_told || by.kind == Kind::always_so;
  CHECK((by.step == sim::Cause()) == names_nothing);
  if (by.step.is_event()) CHECK(by.step.event() <= judgement.runs[judged.run].run.events.size());
}

}  // namespace

TEST_CASE("there are fourteen lessons and thirteen topics of a course, each with its own number") {
  const std::vector<std::string> files = lesson_files();
  REQUIRE(files.size() == 27);
  std::set<std::int64_t> numbers;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const Lesson lesson = lesson_of(files[i]);
    CHECK(lesson.is_topic() == (i >= 14));
    CHECK(lesson.id() == static_cast<int>(lesson.is_topic() ? 100 + i - 14 : i + 1));
    numbers.insert(lesson.number);
    CHECK((lesson.number <= 13) == lesson.is_topic());
    CHECK_FALSE(lesson.switch_label.empty());
    for (const sim::Plan* plan : {&lesson.plan, &lesson.switched}) {
      for (const auto& producer : plan->config.producers) CHECK((!lesson.is_topic() || producer.count <= 15));
    }
    CHECK(lesson.minutes > 0);
    CHECK_FALSE(lesson.plan.title.empty());
    CHECK_FALSE(lesson.plan.story.empty());
    CHECK_FALSE(lesson.teacher.empty());
    const auto of_part = [&](int part) {
      return std::count_if(lesson.questions.begin(), lesson.questions.end(),
                           [&](const Question& question) { return question.part() == part; });
    };
    CHECK(of_part(1) >= 2);
    CHECK(of_part(1) <= 4);
    CHECK(of_part(2) >= 1);
    CHECK(of_part(2) <= 3);
  }
  CHECK(numbers.size() == files.size());
  CHECK(*numbers.begin() == 1);
  CHECK(*numbers.rbegin() == std::ssize(files));
}

TEST_CASE("every lesson passes its own key, whatever the seed") {
  for (const std::string& file : lesson_files()) {
    Lesson lesson = lesson_of(file);
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      set_seed(lesson, seed);
      const Judgement judgement = judged(lesson, key_of(lesson));
      for (const JudgedAnswer& judged : judgement.answers) {
        CAPTURE(file);
        CAPTURE(seed);
        CAPTURE(judged.question->id);
        CHECK(judged.mark == Mark::right);
      }
    }
  }
}

TEST_CASE("every wrong answer of every lesson is refuted, whatever the seed" * doctest::test_suite("long")) {
  for (const std::string& file : lesson_files()) {
    Lesson lesson = lesson_of(file);
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      set_seed(lesson, seed);
      for (std::size_t i = 0; i < lesson.questions.size(); ++i) {
        const Question& question = lesson.questions[i];
        for (const WrongAnswer& wrong : question.wrong) {
          CAPTURE(file);
          CAPTURE(seed);
          CAPTURE(question.id);
          CAPTURE(json_of(wrong.answer));
          Judgement judgement;
          const JudgedAnswer judged = judged_instead(lesson, i, wrong.answer, judgement);
          check_is_refuted(judged, judgement);
          CHECK(judged.known == &wrong);
          CHECK(count_right(judgement) == lesson.questions.size() - 1);
        }
      }
    }
  }
}

TEST_CASE("of the choices of a question exactly one is right") {
  for (const std::string& file : lesson_files()) {
    const Lesson lesson = lesson_of(file);
    for (std::size_t i = 0; i < lesson.questions.size(); ++i) {
      for (const Choice& choice : lesson.questions[i].choices) {
        CAPTURE(file);
        CAPTURE(lesson.questions[i].id);
        CAPTURE(choice.word);
        Value word;
        word.kind = Value::Kind::string;
        word.text = choice.word;
        Judgement judgement;
        const JudgedAnswer judged = judged_instead(lesson, i, word, judgement);
        CHECK((judged.mark == Mark::right) == same_value(word, lesson.questions[i].answer));
      }
    }
  }
}

namespace {

// Every name that can fill the hole of the row's key: who holds a copy or can be the controller, or nobody.
std::vector<std::string> names_for(const std::string& key, const Question& question, const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  std::vector<std::string> names;
  if (key == "controller") {
    for (const model::NodeId voter : config.voters) names.push_back(config.name_of(voter));
    for (std::size_t i = 1; i <= config.brokers.size() && !config.is_kraft(); ++i) {
      names.push_back("b" + std::to_string(i));
    }
  } else if (key.starts_with("leader(")) {
    const auto at = std::find_if(config.partitions.begin(), config.partitions.end(), [&](const auto& partition) {
      const auto id = static_cast<std::uint16_t>(&partition - config.partitions.data());
      return key == "leader(" + config.name_of(model::PartitionId(id)) + ")";
    });
    REQUIRE_MESSAGE(at != config.partitions.end(), question.id);
    const auto id = model::partition_id(at - config.partitions.begin());
    for (const model::NodeId replica : config.topic_of(id).assignment[static_cast<std::size_t>(at->number)]) {
      names.push_back(config.name_of(replica));
    }
  } else if (key.starts_with("role(")) {
    return {"leader", "follower", "none"};
  } else {
    return {};
  }
  names.push_back("none");
  return names;
}

Value word_of(const std::string& text) {
  Value word;
  word.kind = Value::Kind::string;
  word.text = text;
  return word;
}

Lesson first_lesson() { return lesson_of(lesson_files().front()); }

}  // namespace

TEST_CASE("whoever names somebody else is told which belief is behind it") {
  std::size_t asked = 0;
  for (const std::string& file : lesson_files()) {
    const Lesson lesson = lesson_of(file);
    for (const Question& question : lesson.questions) {
      if (!question.change.is(Value::Kind::null) || question.predict.items.empty()) continue;
      const std::string& key = question.predict.items.front().members.back().key;
      for (const std::string& name : names_for(key, question, question.part() == 1 ? lesson.plan : lesson.switched)) {
        CAPTURE(file);
        CAPTURE(question.id);
        CAPTURE(name);
        const Value word = word_of(name);
        const bool is_known = std::any_of(question.wrong.begin(), question.wrong.end(),
                                          [&](const WrongAnswer& wrong) { return is_mistake(question, word, wrong); });
        CHECK(is_known != same_value(word, question.answer));
        ++asked;
      }
    }
  }
  CHECK(asked > 30);
}

TEST_CASE("an answer may be written as people write it") {
  const Lesson six = lesson_of("scenarios/lessons/06-who-is-the-controller.json");
  const Lesson eleven = lesson_of("scenarios/lessons/11-reading-from-a-follower.json");
  const auto mark_of = [](const Lesson& lesson, std::string_view id, std::string_view text) {
    const auto at = std::find_if(lesson.questions.begin(), lesson.questions.end(),
                                 [id](const Question& question) { return question.id == id; });
    Judgement judgement;
    return judged_instead(lesson, static_cast<std::size_t>(at - lesson.questions.begin()), parsed(text), judgement)
        .mark;
  };
  CHECK(mark_of(six, "1b", "true") == Mark::right);
  CHECK(mark_of(six, "1b", "\"yes\"") == Mark::right);
  CHECK(mark_of(six, "1b", "\"no\"") == Mark::wrong);
  CHECK(mark_of(eleven, "1a", "false") == Mark::right);
  CHECK(mark_of(eleven, "1a", "true") == Mark::wrong);
  CHECK(mark_of(first_lesson(), "1a", "\"50\"") == Mark::right);
  CHECK(mark_of(first_lesson(), "1a", "\"49\"") == Mark::wrong);
}

TEST_CASE("a natural wrong answer is judged, and its belief is recognised") {
  const Lesson five = lesson_of("scenarios/lessons/05-the-price-of-an-unclean-election.json");
  Judgement judgement;
  for (const char* text : {"[]", R"("none")", R"(["Nobody"])"}) {
    CAPTURE(text);
    const JudgedAnswer empty_isr = judged_instead(five, 5, parsed(text), judgement);
    CHECK(empty_isr.mark == Mark::wrong);
    CHECK(empty_isr.known == &five.questions[5].wrong.back());
  }
  CHECK(judged_instead(five, 5, parsed(R"("B2")"), judgement).mark == Mark::right);
  CHECK(judged_instead(five, 5, parsed(R"("b3, b2")"), judgement).known == &five.questions[5].wrong[1]);
  CHECK(judged_instead(five, 5, parsed(R"(["b1", "p1"])"), judgement).mark == Mark::wrong);
  CHECK(judged_instead(five, 4, parsed("[]"), judgement).mark == Mark::right);
  CHECK(judged_instead(five, 4, parsed(R"("no leader")"), judgement).mark == Mark::right);
  CHECK(judged_instead(five, 1, parsed(R"(["b3"])"), judgement).mark == Mark::right);
  CHECK(judged_instead(five, 1, parsed(R"("zookeeper")"), judgement).mark == Mark::wrong);
  CHECK(judged_instead(five, 2, parsed(R"("Yes ")"), judgement).mark == Mark::right);
  const Lesson ten = lesson_of("scenarios/lessons/10-the-other-quorum.json");
  CHECK(judged_instead(ten, 0, parsed(R"("b1")"), judgement).mark == Mark::wrong);
}

TEST_CASE("an answer that cannot be read is reported, and all other answers are judged") {
  const Lesson lesson = first_lesson();
  std::vector<Member> answers = key_of(lesson);
  answers.front().value = parsed(R"("many")");
  const Source source("sheet.json", "{}");
  Problems problems(source);
  const Judgement judgement = judge(lesson, answers, problems);
  CHECK(problems.finish(0).errors.size() == 1);
  CHECK(judgement.answers.front().mark == Mark::unreadable);
  CHECK(count_right(judgement) == lesson.questions.size() - 1);
}

TEST_CASE("no curtain shows the proof of a question that is still open, whatever the seed") {
  for (const std::string& file : lesson_files()) {
    Lesson lesson = lesson_of(file);
    for (const int variant : {0, 1, 2, 3}) {
      set_seed(lesson, 1 + static_cast<std::uint64_t>(variant / 2));
      const Judgement key = judged_key(lesson, 1 + variant % 2);
      RunPoint shown;
      for (const Round& round : rounds_of(key)) {
        CHECK(shown <= round.curtain);
        for (const Question* question : round.questions) {
          CAPTURE(file);
          CAPTURE(question->id);
          const JudgedAnswer& answer = *std::ranges::find(key.answers, question, &JudgedAnswer::question);
          CHECK(round.curtain < proof_of(key.runs.front(), answer));
          const sim::Refutation evidence = evidence_of(key.runs.front(), answer.rows_begin);
          // Only a lesson's own "curtain" may show a state that then stays as it is.
          const bool may_be_shown = !evidence.fact && (question->curtain || evidence.at <= sim::Time{0});
          if (evidence.step == sim::Cause() || may_be_shown) continue;
          CHECK(round.curtain.steps <= key.runs.front().run.order(evidence.step));
        }
        shown = std::max(shown, std::ranges::max(round.proofs));
      }
    }
  }
}

TEST_CASE("questions share a round if the proof of one would answer the other") {
  const auto rounds_in = [](const char* name) {
    const Lesson lesson = lesson_of(std::string("scenarios/lessons/") + name + ".json");
    std::string text;
    for (const Round& round : rounds_of(judged_key(lesson, 1))) {
      text += "|" + std::to_string(round.curtain.at.us / 1'000'000) + " s:";
      for (const Question* question : round.questions) text += " " + question->id;
    }
    return text;
  };
  CHECK(rounds_in("02-the-fetch-loop") == "|0 s: 1a 1b 1c 1d");
  CHECK(rounds_in("07-a-leader-that-was-asleep") == "|10 s: 1a 1b|30 s: 1c|30 s: 1d");
  CHECK(rounds_in("101-noticing-a-dead-broker") == "|6 s: 1a|20 s: 1b");
}

TEST_CASE("a number near a known mistake is the same mistake") {
  const Lesson lesson = first_lesson();
  for (const char* text : {"20", "21", "22", "{\"at_least\": 18, \"at_most\": 24}"}) {
    CAPTURE(text);
    Judgement judgement;
    const JudgedAnswer judged = judged_instead(lesson, 1, parsed(text), judgement);
    CHECK(judged.mark == Mark::wrong);
    CHECK(judged.known == &lesson.questions[1].wrong.front());
  }
  Judgement judgement;
  CHECK(judged_instead(lesson, 1, parsed("45"), judgement).known == nullptr);
}

TEST_CASE("what no run can refute is no prediction") {
  for (const std::string& file : lesson_files()) {
    const Lesson lesson = lesson_of(file);
    for (std::size_t i = 0; i < lesson.questions.size(); ++i) {
      if (form_of(lesson.questions[i]) != "a number") continue;
      for (const char* text :
           {"{\"at_least\": 0}", "\">= 0\"", "\"<= 1000000000\"", "{\"at_least\": 0, \"at_most\": 900}"}) {
        CAPTURE(file);
        CAPTURE(lesson.questions[i].id);
        CAPTURE(text);
        Judgement judgement;
        CHECK(judged_instead(lesson, i, parsed(text), judgement).mark == Mark::too_wide);
        CHECK(count_right(judgement) == lesson.questions.size() - 1);
      }
    }
  }
  // A range that leaves out each mistake says something.
  Judgement judgement;
  CHECK(judged_instead(first_lesson(), 1, parsed("{\"at_least\": 45}"), judgement).mark == Mark::right);
}

TEST_CASE("part 2 is judged when all of part 1 is answered, right or wrong") {
  const Lesson lesson = lesson_of(lesson_files().front());
  std::vector<Member> answers = key_of(lesson);
  answers.erase(answers.begin());
  const Judgement waiting = judged(lesson, answers);
  CHECK(waiting.answers.front().mark == Mark::open);
  CHECK(waiting.answers.back().mark == Mark::waiting);
  CHECK(std::none_of(waiting.runs.begin(), waiting.runs.end(), [](const JudgedRun& run) { return run.name == "2"; }));
  answers.insert(answers.begin(), answer_to(lesson.questions.front(), lesson.questions.front().wrong.front().answer));
  CHECK(judged(lesson, answers).answers.back().mark == Mark::right);
}

namespace {

// "3:9 unknown-node" for each mistake of a sheet of lesson 5.
std::vector<std::string> mistakes_in(std::string_view text) {
  const Lesson lesson = lesson_of("scenarios/lessons/05-the-price-of-an-unclean-election.json");
  const Source source("sheet.json", text);
  Problems problems(source);
  const auto root = parse_json(problems);
  if (root) {
    const Sheet sheet = read_sheet(*root, problems);
    check_questions(sheet, lesson, problems);
    judge(lesson, sheet.answers, problems);
    judge(lesson, sheet.checked.first, problems);
  }
  std::vector<std::string> places;
  for (const Problem& problem : problems.finish(0).errors) {
    places.push_back(std::to_string(problem.line) + ":" + std::to_string(problem.column) + " " + problem.code);
  }
  return places;
}

std::string merged(std::string_view target, std::string_view patch) {
  Value value = parsed(target);
  merge_patch(value, parsed(patch));
  return json_of(value);
}

}  // namespace

TEST_CASE("the mistakes of a sheet are told at their places, all at once") {
  CHECK(mistakes_in(R"({
    "lesson": "5", "name": 7,
    "1a": ["b2", "b9"],
    "1b": 4,
    "1c": "perhaps",
    "1d": null, "1e": "no",
    "sentence": ["x"]
  })") == std::vector<std::string>{"2:28 wrong-type", "3:18 unknown-node", "4:11 wrong-type", "5:11 bad-value",
                                   "6:17 unknown-key", "7:17 wrong-type"});
  CHECK(mistakes_in(R"({"name": ""})") == std::vector<std::string>{"1:1 missing-key"});
  CHECK(mistakes_in(R"({"lesson": "5", "cluster": {}})") == std::vector<std::string>{"1:17 unknown-key"});
  CHECK(mistakes_in(R"([1])") == std::vector<std::string>{"1:1 wrong-type"});
  CHECK(mistakes_in(R"({"lesson": "5", "checked": {"runs": {}, "first": {"9z": 1, "1a": 3}}})") ==
        std::vector<std::string>{"1:28 missing-key", "1:51 unknown-key", "1:66 wrong-type"});
  CHECK(mistakes_in(R"({"lesson": "5", "2a": "b3", "1a": null})").empty());
}

TEST_CASE("what a check finds is written into the sheet, and the rest of it stays byte for byte") {
  const std::string text = "{\n  // kept\n  \"lesson\": \"5\",\n  \"1b\": \"b3\" // kept too\n}\n";
  const Source source("sheet.json", text);
  Problems problems(source);
  const Sheet sheet = read_sheet(parse_json(problems).value(), problems);
  Checked checked;
  checked.version = "1.0";
  checked.runs = {{"1", "00ff"}};
  checked.first = checked.last = sheet.answers;
  const std::string once = with_checked(text, sheet, checked);
  CHECK(once.starts_with(text.substr(0, text.find(" // kept too"))));
  CHECK(once.ends_with(" // kept too\n}\n"));
  const Source again_source("sheet.json", once);
  Problems again_problems(again_source);
  const Sheet again = read_sheet(parse_json(again_problems).value(), again_problems);
  CHECK(again_problems.finish(0).errors.empty());
  CHECK(again.checked.version == "1.0");
  CHECK(again.checked.runs == checked.runs);
  REQUIRE(again.checked.first.size() == 1);
  CHECK(again.checked.first.front().value.text == "b3");
  CHECK(with_checked(once, again, checked) == once);
}

TEST_CASE("a patch changes members, adds them and takes them away") {
  // The examples of RFC 7396 that have a meaning for a scenario.
  CHECK(merged(R"({"a": "b"})", R"({"a": "c"})") == R"({"a": "c"})");
  CHECK(merged(R"({"a": "b"})", R"({"b": "c"})") == R"({"a": "b", "b": "c"})");
  CHECK(merged(R"({"a": "b"})", R"({"a": null})") == "{}");
  CHECK(merged(R"({"a": "b", "b": "c"})", R"({"a": null})") == R"({"b": "c"})");
  CHECK(merged(R"({"a": ["b"]})", R"({"a": "c"})") == R"({"a": "c"})");
  CHECK(merged(R"({"a": {"b": "c"}})", R"({"a": {"b": "d", "c": null}})") == R"({"a": {"b": "d"}})");
  CHECK(merged(R"({"a": [{"b": "c"}]})", R"({"a": [1]})") == R"({"a": [1]})");
  CHECK(merged(R"(["a", "b"])", R"({"a": {"bb": {"ccc": null}}})") == R"({"a": {"bb": {}}})");
  CHECK(merged(R"({"e": null})", R"({"a": 1})") == R"({"e": null, "a": 1})");
}

TEST_CASE("an answer fills every hole and keeps its own place") {
  Value rows = parsed(R"([{"at": "1s", "x": "?"}, {"y": ["?", "b"]}])");
  CHECK(count_holes(rows) == 2);
  const Value answer = parsed("   [1, 2]");
  move_to(rows, answer);
  fill_holes(rows, answer);
  CHECK(json_of(rows) == R"([{"at": "1s", "x": [1, 2]}, {"y": [[1, 2], "b"]}])");
  CHECK(rows.at.column == 4);
  CHECK(rows.items[0].find("at")->at.column == 4);
  CHECK(rows.items[0].find("x")->items[1].at.column == 8);
}

}  // namespace lessons_test
