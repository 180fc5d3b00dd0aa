#include "cli/serve/drill_sessions.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <map>

#include "cli/load.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/process/process.h"
#include "cli/progress.h"
#include "cli/serve/session_file.h"
#include "reports/run/drill_report.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/text_file.h"

namespace cli {
namespace {

constexpr std::size_t kDrillFileBytesMax = std::size_t{64} << 20U;

// Returns the folder with its slash. If a parallel drill has claimed it, this one takes FOLDER-2.
std::string claim_folder(const std::string& asked, std::optional<FolderClaim>& claim) {
  for (int number = 1;; ++number) {
    std::string folder =
        asked.substr(0, asked.find_last_not_of('/') + 1) + (number == 1 ? "/" : fmt::format("-{}/", number));
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (!claim.emplace(folder).is_refused()) return folder;
  }
}

std::string command_for_row(const RunArguments& arguments, std::string_view name) {
  std::string text = shell_word(arguments.program);
  bool is_replaced = false;
  for (const std::string& word : arguments.words) {
    const bool is_option = !is_replaced && (word == "--drill" || word.starts_with("--drill="));
    text += " " + (is_option ? fmt::format("--drill={}", name) : shell_word(word));
    is_replaced |= is_option;
  }
  return text;
}

mode_t kind_of_input() {
  struct stat status {};
  fstat(STDIN_FILENO, &status);
  return status.st_mode;
}

// Leaves the position of standard input unchanged, because a script may go on reading that file.
bool copy_input(const std::string& path) {
  std::ofstream copy(path, std::ios::binary);
  std::array<char, 65'536> block{};
  for (off_t position = lseek(STDIN_FILENO, 0, SEEK_CUR); copy.good();) {
    const ssize_t count = pread(STDIN_FILENO, block.data(), block.size(), position);
    if (count <= 0) return copy.flush().good();
    copy.write(block.data(), count);
    position += count;
  }
  return false;
}

class DrillSessions {
 public:
  DrillSessions(const DrillOptions& options, const RunArguments& arguments)
      : options_(options),
        arguments_(arguments),
        folder_(claim_folder(options.folder, claim_)),
        files_("drill", folder_),
        settings_(options.settings),
        report_{.fault_duration = options.settings.fault_duration, .has_check = options.has_check} {}

  CommandResult run() {
    if (S_ISREG(kind_of_input())) {
      input_ = input_folder_.emplace().path() + "/input";
      const bool is_copied = !input_folder_->path().empty() && copy_input(input_);
      if (!is_copied) print_error("fencepost serve: cannot copy standard input to a temporary file\n");
      if (!is_copied) return kUsage;
    }
    run_rows({wire::kDrillRows.front()});
    if (exit_ == kUsage) return kUsage;
    if (S_ISFIFO(kind_of_input()) && report_.rows.front().verdict() == sim::Verdict::undecided)
      print_error("fencepost serve: note: the rows get standard input only from a file, not from a pipe\n");
    std::vector<wire::DrillRow> rows;
    for (const wire::DrillRow& row : std::span(wire::kDrillRows).subspan(1)) {
      if (!options_.only.empty() && options_.only != row.name) continue;
      const std::string_view obstacle = report_.rows.front().verdict() == sim::Verdict::passed
                                            ? obstacle_to(row.failure, settings_.habits)
                                            : "the first row did not pass";
      if (obstacle.empty()) rows.push_back(row);
      if (!obstacle.empty()) report_.left_out.emplace_back(row.name, obstacle);
    }
    run_rows(rows);
    note_progress("");
    files_.print_kept();
    const std::vector<sim::Check> checks = checks_of_rows();
    report_.verdict = verdict_of(checks);
    const CommandResult result = exit_ ? CommandResult(*exit_) : checks;
    const bool is_printed = print(arguments_.format == Format::json ? json_of_drill(report_, static_cast<int>(result))
                                  : arguments_.format == Format::junit
                                      ? junit_of_drill(report_)
                                      : text_after_rows(report_, is_coloured(arguments_.colour), columns()));
    return is_printed ? result : kUsage;
  }

 private:
  // A drill that has tried no failure cannot pass, unless it was asked for none.
  std::vector<sim::Check> checks_of_rows() const {
    std::vector<sim::Check> checks;
    for (const reports::DrilledRow& row : report_.rows) checks.push_back(row.judged.decided_by);
    if (checks.size() == 1 && !report_.left_out.empty()) checks.push_back(sim::undecided_check("a failure is tried"));
    return checks;
  }

  // Empties the row's files, because an earlier drill's session must not be taken for this one.
  bool make_files(reports::DrilledRow& row) {
    const std::optional<std::string> session = files_.put(row.name + ".json", "");
    const std::optional<std::string> log = session ? files_.put(row.name + ".log", "") : std::nullopt;
    if (!session || !log) return false;
    row.session = folder_ + *session;
    row.log = folder_ + *log;
    return true;
  }

  ProcessOptions session_process(const wire::DrillRow& drilled, const reports::DrilledRow& row) {
    settings_.row = drilled;
    const auto work = [this, &row] {
      const int log = open(row.log.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
      if (log < 0) return int{kUsage};
      dup2(log, STDOUT_FILENO);
      dup2(log, STDERR_FILENO);
      return options_.serve(settings_, row.session, input_);
    };
    return {.err = ProcessOutput::to_error, .grace = std::nullopt, .work = work};
  }

  void judge(const wire::DrillRow& drilled, const ProcessResult& result, reports::DrilledRow& row) {
    for (const std::string& path : {row.session, row.log}) files_.record(path.substr(folder_.size()));
    const std::optional<std::string> text = scenarios::read_file(row.session, kDrillFileBytesMax).value;
    const std::optional<sim::Plan> plan = text ? load_session(row.session, *text).value : std::nullopt;
    if (!plan || result.start_error != 0 || result.fatal_signal != 0 || result.exit_code == kUsage) {
      row.text = "the session ended without a result";
      if (drilled.failure != wire::Failure::none || result.exit_code != kUsage) return;
      print_error(scenarios::read_file(row.log, kDrillFileBytesMax).value.value_or(""));
      exit_ = kUsage;
      return;
    }
    const sim::Outcome outcome = sim::run(*plan, {.keep_facts = true, .decides_liveness = true});
    row.judged = judge_row(*plan, outcome);
    describe_row(*plan, outcome, row);
    if (drilled.failure == wire::Failure::none) settings_.habits = wire::habits_of(*plan, outcome);
  }

  // Rows appear in their order. With JSON or JUnit, they are the progress on standard error.
  void show_rows(std::size_t end) {
    for (; shown_ < end && exit_ != kUsage; ++shown_) {
      const bool is_text = arguments_.format == Format::text;
      const std::string text = text_of_row(report_.rows[shown_], is_text && is_coloured(arguments_.colour), columns());
      is_text ? void(print(text)) : print_error(text);
    }
  }

  void run_rows(const std::vector<wire::DrillRow>& rows) {
    const std::size_t first = report_.rows.size();
    for (const wire::DrillRow& row : rows) {
      report_.rows.push_back({std::string(row.name), std::string(row.title),
                              fmt::format("{}{}.json", folder_, row.name), fmt::format("{}{}.log", folder_, row.name),
                              command_for_row(arguments_, row.name), "the drill was interrupted"});
    }
    const bool shares_machine = arguments_.jobs > 1 && rows.size() > 1;
    run_sessions(rows, first, shares_machine);
    for (std::size_t i = 0; shares_machine && i < rows.size() && !exit_; ++i) {
      reports::DrilledRow& row = report_.rows[first + i];
      if (!row.judged.is_slow) continue;
      show_rows(first + i);
      const std::string before = row.text;
      run_sessions({rows[i]}, first + i, false);
      const std::string remark = row.text == before ? "repeated alone" : "repeated alone, after: " + before;
      row.text += (row.text.empty() ? "" : " · ") + remark;
    }
    show_rows(report_.rows.size());
  }

  // `first` is the place of the first of these rows in the report. The caller shows the last row.
  void run_sessions(const std::vector<wire::DrillRow>& rows, std::size_t first, bool may_repeat) {
    std::map<std::size_t, Process> running;
    for (std::size_t next = 0; !running.empty() || (next < rows.size() && !exit_);) {
      for (; next < rows.size() && std::ssize(running) < arguments_.jobs && !exit_; ++next) {
        reports::DrilledRow& row = report_.rows[first + next];
        if (!make_files(row)) exit_ = kUsage;
        if (!exit_) running.try_emplace(next, session_process(rows[next], row));
      }
      if (running.empty()) return;
      const std::size_t oldest = first + running.begin()->first;
      while (shown_ < oldest && !(may_repeat && report_.rows[shown_].judged.is_slow)) show_rows(shown_ + 1);
      note_progress(
          fmt::format("{} ({} running, {} waiting)", report_.rows[oldest].title, running.size(), rows.size() - next));
      const std::optional<Signal> signal = signals_.take();
      if (signal) exit_ = kInterrupted;
      for (auto& [number, process] : running) {
        if (signal) process.send(signal->number);
        process.supervise(model::milliseconds(20));
        if (process.has_ended()) judge(rows[number], process.result(), report_.rows[first + number]);
      }
      std::erase_if(running, [](const auto& entry) { return entry.second.has_ended(); });
    }
  }

  const DrillOptions& options_;
  const RunArguments& arguments_;
  std::optional<FolderClaim> claim_;
  std::string folder_, input_;
  OwnFiles files_;
  std::optional<SessionFolder> input_folder_;
  wire::DrillSettings settings_;
  reports::DrillReport report_;
  HeldSignals signals_;
  std::size_t shown_ = 0;
  std::optional<int> exit_;  // the drill cannot go on
};

}  // namespace

CommandResult run_drill(const DrillOptions& options, const RunArguments& arguments) {
  return DrillSessions(options, arguments).run();
}

}  // namespace cli
