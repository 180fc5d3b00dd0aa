#include "reports/lesson/lesson_page.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/lesson/glossary.h"
#include "reports/run/settings.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/world.h"

namespace reports {
namespace {

constexpr std::size_t kSheetColumns = 100;

// Lines that stand as they are, on the page or behind "//".
class Sheet {
 public:
  explicit Sheet(bool is_json) : is_json_(is_json) {}

  void box(int number, std::string_view name) {
    blank();
    line(fmt::format("{}  {}", number, name));
  }
  // `head` stands before the text, whose further lines are as far in.
  void words(std::string_view head, std::string_view text) {
    std::string wrapped = "    " + std::string(head);
    append_wrapped(wrapped, text, wrapped.size(), kSheetColumns - margin().size());
    lines(wrapped);
  }
  void lines(std::string_view text) {
    for (std::size_t begin = 0; begin < text.size();) {
      const std::size_t end = std::min(text.find('\n', begin), text.size());
      line(text.substr(begin, end - begin));
      begin = end + 1;
    }
  }
  void line(std::string_view text) {
    std::string whole = margin() + one_line(text);
    whole.erase(whole.find_last_not_of(' ') + 1);
    out_ += whole + "\n";
  }
  void blank() { out_ += "\n"; }
  // What a learner fills in: a member of the object, or a line to write on.
  void fill_in(std::string_view key, std::string_view json, bool is_last = false) {
    if (is_json_) {
      out_ += fmt::format("  \"{}\": {}{}\n", key, json, is_last ? "" : ",");
    } else {
      out_ += fmt::format("    {}: {:_>60}\n", key, "");
    }
  }
  void json(std::string_view text) {
    if (is_json_) out_ += text;
  }
  std::string text() const { return out_; }

 private:
  std::string margin() const { return is_json_ ? "  // " : ""; }

  bool is_json_;
  std::string out_;
};

std::string role_text(const model::PartitionState* state, const model::Replicas& replicas, model::NodeId broker) {
  if (!replicas.contains(broker)) return "";
  if (state == nullptr) return "replica";
  if (state->leader == broker) return "LEADER";
  return state->isr.contains(broker) ? "follower" : "out of isr";
}

void append_row(std::string& out, const std::vector<std::string>& cells, std::size_t first, std::size_t width) {
  std::string line = padded(cells.front(), first);
  for (std::size_t i = 1; i < cells.size(); ++i) line += padded(cells[i], width);
  line.erase(line.find_last_not_of(' ') + 1);
  out += line + "\n";
}

void add_question(Sheet& sheet, const PageQuestion& question) {
  sheet.words(question.id + "  ", question.ask);
  sheet.words("    ", "Answer: " + question.form);
  sheet.fill_in(question.id, "null");
}

void add_terms(Sheet& sheet, const LessonPage& page) {
  std::string text = fmt::format("{} {} {} {}", page.title, page.story, page.goal, page.switch_ask);
  if (!page.plan->config.producers.empty()) text += " acks";  // the table of the cluster names this setting
  for (const auto* part : {&page.questions, &page.switched}) {
    for (const PageQuestion& question : *part) text += " " + question.ask;
  }
  sheet.blank();
  sheet.line("TERMS");
  for (const Term& term : glossary()) {
    if (is_used_in(term, text)) sheet.words("", fmt::format("{}: {}", term.name, term.meaning));
  }
}

std::string render(const LessonPage& page, bool is_json) {
  Sheet sheet(is_json);
  std::string name;
  append_json_string(name, page.name);
  sheet.json(fmt::format("{{\n  \"lesson\": {},\n\n", name));
  sheet.line(fmt::format("LESSON{}: {} ({} minutes)", page.number == 0 ? "" : fmt::format(" {}", page.number),
                         page.title, page.minutes));
  sheet.box(1, "STORY");
  sheet.words("", page.story);
  sheet.words("", "Goal: " + page.goal);
  sheet.line("    The cluster at 0 s, before any fault:");
  std::string picture;
  for (const char c : cluster_picture(*page.plan, kSheetColumns - 10))
    picture += c == '\n' ? std::string("\n    ") : std::string(1, c);
  sheet.lines("    " + picture);
  sheet.box(2, "PREDICT, before anything runs (the terms are explained at the end)");
  for (const PageQuestion& question : page.questions) add_question(sheet, question);
  sheet.box(3, "RUN");
  for (const std::string& command : page.commands) sheet.line("    " + command);
  sheet.box(4, "REFUTE: for each wrong prediction the event that contradicts it, and what it shows");
  sheet.line(fmt::format("    event {:_>10}  {:_>60}", "", ""));
  sheet.line(fmt::format("    event {:_>10}  {:_>60}", "", ""));
  sheet.box(5, "MOVE ONE SWITCH, and predict again");
  sheet.words("", page.switch_ask);
  for (const PageQuestion& question : page.switched) add_question(sheet, question);
  sheet.box(6, "HAND IN: your name, and one sentence on what you believed before and believe now");
  sheet.fill_in("name", "\"\"");
  sheet.fill_in("sentence", "\"\"", true);
  add_terms(sheet, page);
  sheet.json("}\n");
  return sheet.text();
}

}  // namespace

std::string cluster_picture(const sim::Plan& plan, std::size_t columns) {
  const model::ClusterConfig& config = plan.config;
  sim::World world(plan);
  world.run_until(sim::Time{0});
  std::vector<std::string> names{""};
  for (std::size_t i = 1; i <= config.brokers.size(); ++i) names.push_back("b" + std::to_string(i));
  std::vector<std::vector<std::string>> rows{names};
  for (std::size_t p = 0; p < config.partitions.size(); ++p) {
    const auto partition = model::partition_id(p);
    std::vector<std::string> row{config.name_of(partition)};
    for (std::size_t i = 1; i <= config.brokers.size(); ++i) {
      row.push_back(role_text(world.partition_state(partition), world.assignment(partition), model::node_id(i)));
    }
    rows.push_back(std::move(row));
  }
  if (!config.racks.empty()) {
    std::vector<std::string> row{"rack"};
    row.insert(row.end(), config.racks.begin(), config.racks.end());
    rows.push_back(std::move(row));
  }
  std::size_t first = 0, width = 0;
  for (const auto& row : rows) {
    first = std::max(first, width_of(row.front()) + 3);
    for (std::size_t i = 1; i < row.size(); ++i) width = std::max(width, width_of(row[i]) + 2);
  }
  std::string out;
  for (const auto& row : rows) append_row(out, row, first, width);
  const model::NodeId controller = world.controller();
  const std::string who = controller == model::kNoNode ? "nobody yet" : config.name_of(controller);
  if (config.is_kraft()) {
    out += fmt::format("KRaft controllers {}; {} leads them\n",
                       names_of({config.voters.begin(), config.voters.end()}, config), who);
  } else {
    out +=
        fmt::format("ZooKeeper keeps the state of the cluster (Kafka 4 has no ZooKeeper); the controller is {}\n", who);
  }
  const auto add = [&](std::string text, std::size_t indent) { append_wrapped(out, text, indent, columns); };
  for (const model::ProducerConfig& producer : config.producers) add(producer_text(plan, producer), 2);
  for (const model::ConsumerConfig& consumer : config.consumers) add(consumer_text(plan, consumer), 2);
  const std::vector<std::string> changed = changed_settings(plan);
  if (!changed.empty()) add(fmt::format("Kafka {} with {}", plan.version, joined(changed, ", ")), 2);
  if (changed.empty()) out += fmt::format("Kafka {}\n", plan.version);
  out.pop_back();
  return out;
}

std::string text_of_page(const LessonPage& page) { return render(page, false); }
std::string sheet_of_page(const LessonPage& page) { return render(page, true); }

std::string text_of_lessons(const std::vector<ListedLesson>& lessons) {
  std::size_t width = 0;
  for (const ListedLesson& lesson : lessons) width = std::max(width, width_of(lesson.name));
  const auto line = [&](const ListedLesson& lesson, std::string_view indent) {
    return fmt::format("{:>3}  {}  {:>3} min  {}{}\n", lesson.number, padded(lesson.name, width), lesson.minutes,
                       indent, one_line(lesson.title));
  };
  const auto is_under = [](const ListedLesson& lesson, const ListedLesson& topic) {
    return topic.is_topic && !lesson.is_topic && lesson.extends != 0 && lesson.extends == topic.id;
  };
  std::string course, others;
  for (const ListedLesson& lesson : lessons) {
    if (std::ranges::any_of(lessons, [&](const ListedLesson& topic) { return is_under(lesson, topic); })) continue;
    (lesson.is_topic ? course : others) += line(lesson, "");
    for (const ListedLesson& longer : lessons) {
      if (is_under(longer, lesson)) course += line(longer, "+ ");
    }
  }
  if (course.empty()) return others;
  return "A first course, with slow runs of a few records (+ marks a longer lesson on the same topic):\n" + course +
         (others.empty() ? "" : "\nOther lessons:\n" + others);
}

std::string json_of_lessons(const std::vector<ListedLesson>& lessons) {
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.key("lessons");
  json.begin_array();
  for (const ListedLesson& lesson : lessons) {
    json.begin_object();
    json.member("number", lesson.number);
    json.member("id", lesson.id);
    json.member("name", lesson.name);
    json.member("title", lesson.title);
    json.member("minutes", lesson.minutes);
    json.member("course", lesson.is_topic);
    if (lesson.extends != 0) json.member("extends", lesson.extends);
    json.member("mode", lesson.mode);
    json.member("kafka", lesson.version);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out + (out.ends_with('\n') ? "" : "\n");
}

}  // namespace reports
