#include "cli/arguments/short_help.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "model/base/stable_sort.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace cli {
namespace {

constexpr std::size_t kScreenLines = 23, kScreenColumns = 100;

// Returns at most three examples of the long help. Those with --fault come first.
std::string first_examples(std::string_view text) {
  std::vector<std::string> lines;
  text.remove_prefix(std::min(text.rfind("\nExample"), text.size()));
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.starts_with("  ") && line.find("fencepost ") != std::string_view::npos && !line.ends_with('\\'))
      lines.emplace_back(line.substr(2));
  }
  std::stable_partition(lines.begin(), lines.end(),
                        [](const std::string& line) { return line.find("--fault") != std::string::npos; });
  lines.resize(std::min<std::size_t>(lines.size(), 3));
  return reports::joined(lines, "\n") + "\n";
}

std::string option_row(const Option& option) {
  constexpr std::size_t kIndent = 30;
  std::string row = reports::padded("  " + option.names + " " + option.value + " ", kIndent);
  reports::append_wrapped(row, option.about, kIndent, kScreenColumns, row.size());
  return row;
}

}  // namespace

std::string short_help(std::span<const Command* const> commands) {
  const auto rows = [&](std::initializer_list<std::string_view> names) {
    std::string text;
    for (const Command* command : commands) {
      if (std::ranges::count(names, command->help.name) > 0)
        text += fmt::format("  {:<10}{}\n", command->help.name, command->help.summary);
    }
    return text;
  };
  return "fencepost run --fault 'crash leader(t-0) for 20s'\n"
         "fencepost test --fault 'crash b1' --expect 'writes_stopped <= 15s'\n"
         "fencepost find leader-crash --lost\n\n"
         "Fencepost simulates a Kafka cluster: how bad a failure can get, and what helps.\n\n"
         "These use the model, or Kafka's own code with --on-kafka:\n" +
         rows({"run", "test", "why", "find"}) + "\nAlso:\n" + rows({"audit", "serve", "describe", "compare"}) +
         "\n\"fencepost COMMAND -h\" shows a command, and --help shows all commands.\n";
}

std::string short_help(const CommandHelp& help, const Options& options) {
  constexpr auto kEveryday =
      std::to_array<std::string_view>({"--fault", "--set", "--expect", "--quiet,-q", "--from", "--on-kafka"});
  std::vector<Option> ranked = options.all;
  model::stable_sort(ranked, {}, [&](const Option& option) {
    if (!option.names.starts_with('-')) return 0;
    const bool is_shown =
        option.names == "--quiet,-q" || std::string_view(help.text).find(option.names + " ") != std::string_view::npos;
    if (is_shown && std::ranges::count(kEveryday, option.names) > 0) return 1;
    if (option.names == "--color" || option.names == "--invariants" || option.names == "--trace") return 5;
    if (option.heading == kDeveloperOptions) return 6;
    if (option.heading.empty()) return 2;
    return option.names == "--brokers" || option.names == "--kafka-version" ? 3 : 4;
  });
  // As many options as fit get a line, and the others are only named.
  for (std::size_t described = ranked.size();; --described) {
    std::string text = fmt::format("{}\n{}: {}\n", first_examples(help.text), help.name, help.summary), others;
    for (std::size_t i = 0; i < ranked.size(); ++i) {
      if (i < described) text += option_row(ranked[i]);
      if (i >= described) others += " " + ranked[i].names.substr(0, ranked[i].names.find(','));
    }
    text += "\n";
    if (!others.empty()) reports::append_wrapped(text, "Also:" + others, 2, kScreenColumns, 0);
    text += fmt::format("\"fencepost {} --help\" explains everything.\n", help.name);
    if (described == 0 || std::cmp_less_equal(std::ranges::count(text, '\n'), kScreenLines)) return text;
  }
}

}  // namespace cli
