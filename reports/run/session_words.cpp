#include "reports/run/session_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "reports/run/check_words.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "sim/kernel/session.h"

namespace reports {
namespace {

std::string acks_word(model::Acks acks) {
  return acks == model::Acks::all ? "all" : std::to_string(static_cast<int>(acks));
}

void append_figure(std::string& text, std::int64_t count, std::string_view what) {
  if (count > 0) text += fmt::format(", {} {}", grouped(static_cast<std::uint64_t>(count)), what);
}

void append_created_topics(const sim::Plan& plan, std::vector<std::string>& lines) {
  std::map<std::string, std::vector<std::string>> by_shape;
  for (std::size_t i = 0; i + plan.session->awaited_topics.size() < plan.config.topics.size(); ++i) {
    if (!plan.config.is_late(model::topic_id(i))) continue;
    const model::TopicConfig& topic = plan.config.topics[i];
    const std::size_t replicas = topic.assignment.front().size();
    by_shape[counted(std::ssize(topic.assignment), "partition") +
             (replicas == 1
                  ? " and only one replica, so no other broker can take over a partition"
                  : fmt::format(", {} replicas and min.insync.replicas={}", replicas, topic.min_insync_replicas))]
        .push_back(topic.name);
  }
  for (const auto& [shape, names] : by_shape)
    lines.push_back(fmt::format("The application created {} with {}.", first_few(names, "topics"), shape));
}

std::string sentence_of_fault(const sim::ApplicationFault& fault, sim::Time at) {
  using Kind = sim::ApplicationFault::Kind;
  const std::string when = seconds_text(at.us), lasts = short_seconds(fault.lasts);
  if (fault.kind == Kind::visit) return fmt::format("Another member joined at {} s, and left after {}.", when, lasts);
  if (fault.kind == Kind::pause)
    return fmt::format("The application was paused at {} s, and resumed after {}.", when, lasts);
  if (fault.kind == Kind::exit)
    return fmt::format("The application failed at {} s ({}), and started again after {}.", when, one_line(fault.text),
                       lasts);
  return fmt::format("The application was {} at {} s, and started again after {}.",
                     fault.kind == Kind::crash ? "killed" : "stopped", when, lasts);
}

}  // namespace

std::string real_client_text(const sim::Plan& plan, model::NodeId client) {
  const model::ClusterConfig& config = plan.config;
  if (client == config.application) {
    std::vector<std::string> groups;
    groups.reserve(config.real_groups.size());
    for (const model::RealGroup& group : config.real_groups) groups.push_back(one_line(group.name));
    return fmt::format("{}, a real program{}", config.name_of(client),
                       groups.empty() ? "" : ", group.id=" + first_few(groups, "groups"));
  }
  const sim::SessionWriter& writer = *real_writer(plan, client);
  return fmt::format("{} → {}, acks={}, {}idempotent, client.id={}", config.name_of(client),
                     config.topics[index(writer.topic)].name, acks_word(writer.acks),
                     writer.is_idempotent ? "" : "not ", one_line(writer.client_id));
}

std::string real_client_summary(const sim::Plan& plan, const sim::Outcome& outcome, model::NodeId client) {
  const model::ClusterConfig& config = plan.config;
  std::string text = config.name_of(client);
  if (client == config.application) {
    const sim::ConsumerFigures& figures = outcome.impact.consumers[config.consumer_index(client)];
    if (figures.committed == 0 && figures.skipped == 0) return "";
    text += fmt::format(": {} of {} fetched", grouped(static_cast<std::uint64_t>(figures.read)),
                        counted(figures.committed, "record"));
    append_figure(text, figures.read_then_lost, "of them later lost");
    if (figures.delivered > figures.read) append_figure(text, figures.delivered, "with the repeats");
    append_figure(text, figures.skipped, "passed by a group that had not fetched them");
    return text;
  }
  const model::ProducerConfig& writer = config.producer(client);
  const sim::ProducerFigures& figures = outcome.impact.producers[config.producer_index(client)];
  text += fmt::format(" → {} with acks={}: {} on the wire", config.topics[index(writer.topic)].name,
                      acks_word(writer.acks), counted(figures.sent, "record"));
  if (writer.acks != model::Acks::none)
    text += fmt::format(", {} acknowledged", figures.acknowledged == figures.sent
                                                 ? "all"
                                                 : grouped(static_cast<std::uint64_t>(figures.acknowledged)));
  append_figure(text, figures.lost, "of them lost");
  if (figures.lost == 0 && figures.acknowledged > 0) text += ", none lost";
  append_figure(text, figures.duplicated, "duplicated");
  append_figure(text, figures.reordered, "out of order");
  return text;
}

std::vector<std::string> session_caveats(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> lines;
  if (!plan.config.has_application()) return lines;
  for (const sim::Refusal& refusal : plan.session->refusals)
    lines.push_back("Refused: " + one_line(refusal.sentence) + ".");
  append_created_topics(plan, lines);
  for (const sim::ApplicationFault& fault : plan.session->application_faults) {
    if (fault.at) lines.push_back(sentence_of_fault(fault, *fault.at));
  }
  const std::string sent_again = sent_again_text(outcome);
  if (!sent_again.empty()) lines.push_back("The wire shows " + sent_again + ".");
  for (std::string& line : check_lines(outcome)) lines.push_back(std::move(line));
  return lines;
}

std::string real_loss_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> parts;
  for (std::size_t i = plan.config.modelled_producers(); i < outcome.impact.producers.size(); ++i) {
    const sim::ProducerFigures& figures = outcome.impact.producers[i];
    const model::ProducerConfig& writer = plan.config.producers[i];
    if (figures.lost == 0) continue;
    std::vector<std::string> brokers;
    brokers.reserve(figures.lost_by.size());
    for (const model::NodeId broker : figures.lost_by) brokers.push_back(plan.config.name_of(broker));
    parts.push_back(fmt::format("{} {} {}, which writes with acks={}", counted(figures.lost, "record"),
                                brokers.empty() ? "of" : "that " + listed(brokers) + " had acknowledged to",
                                writer.name, acks_word(writer.acks)));
  }
  return joined(parts, "; ");
}

std::string stored_result_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  if (!plan.config.has_application() || plan.session->stored.verdict.empty() ||
      plan.session->fingerprint == outcome.fingerprint)
    return "";
  std::string text = "This model cannot replay the session. The file stores the result that `serve` printed:\n\n";
  for (const std::string& line : plan.session->stored.lines)
    text += (line.empty() ? "|" : "| ") + one_line(line) + "\n";
  return text + "\n";
}

std::string command_stop_text(const sim::Plan& plan) {
  if (!plan.config.has_application() || plan.session->command_stop == sim::CommandStop::none) return "";
  if (plan.session->command_stop == sim::CommandStop::interrupted)
    return plan.session->command_exit ? "--check was interrupted" : "the session was interrupted";
  if (!plan.session->drill.empty()) return "the drill stopped the command";
  return plan.session->limit.empty() ? "the command was stopped at --until" : "the command was stopped at a limit";
}

void write_session(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Session& session = *plan.session;
  std::vector<std::string> problems, ambiguous;
  for (const sim::Check& check : outcome.checks) {
    if (check.subject == sim::Check::Subject::run) problems.push_back(check_text(check));
  }
  if (outcome.failing_loss > 0) problems.insert(problems.begin(), "the cluster lost " + real_loss_text(plan, outcome));
  json.key("session");
  json.begin_object();
  json.member_or_null("command_exit", session.command_exit.has_value(), session.command_exit.value_or(0));
  json.member_or_null("command_stop", session.command_stop != sim::CommandStop::none,
                      sim::kCommandStops.at(static_cast<std::size_t>(session.command_stop)));
  json.member("ended_us", outcome.impact.application_end.value_or(plan.until).us);
  json.member("behind_us", session.behind.us);
  std::vector<std::string> refusals(session.refusals.size());
  std::ranges::transform(session.refusals, refusals.begin(), &sim::Refusal::sentence);
  json.list("refusals", refusals);
  const bool shows_stored = !stored_result_text(plan, outcome).empty();
  json.member_or_null("stored_verdict", shows_stored, session.stored.verdict);
  json.list("stored_lines", shows_stored ? session.stored.lines : std::vector<std::string>{});
  json.list("problems", problems);
  for (std::size_t i = plan.config.modelled_producers(); i < plan.config.producers.size(); ++i) {
    if (real_writer(plan, plan.config.producer_id(i))->is_ambiguous) ambiguous.push_back(plan.config.producers[i].name);
  }
  json.list("ambiguous_writers", ambiguous);
  json.member("has_traffic", std::ranges::any_of(session.inputs, sim::is_traffic));
  json.member("strict", session.is_strict);
  json.member("sent_again", outcome.impact.application.sent_again);
  json.key("checks");
  write_checks(json, outcome);
  json.end_object();
}

}  // namespace reports
