// What `audit` prints.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>

#include "tools/audit/search/audit.h"

namespace reports {

// How the commands of a fix reach the cluster.
struct KafkaConnection {
  std::string bootstrap_server = "HOST:9092";
  std::string command_config{};
  std::string tool_folder{};  // with its slash; empty: the tools are on the PATH
  std::string tool_suffix = ".sh";
};

struct AuditContext {
  std::string program;  // as the user called it
  std::string folder;   // of the scenarios and the other files, with its slash
  KafkaConnection connection;
  std::function<std::string(const std::string&)> shell_word;
  sim::AuditRule rule{};
  std::string patch_command{};  // applies kPatchFile; empty: the audit has no patch
  // A fix or the whole text gets another name if somebody else's file has the usual one.
  std::map<std::string, std::string> given_names{};

  std::string path_of(const std::string& usual_name) const {
    return folder + (given_names.contains(usual_name) ? given_names.at(usual_name) : usual_name);
  }
};

inline constexpr std::size_t kAuditLinesMax = 40;
inline constexpr const char* kWholeAuditFile = "findings.txt";  // in the folder; it has the whole text
inline constexpr const char* kPatchFile = "fix.patch";

// Fits kAuditLinesMax lines. It first shortens the later findings, then leaves out the remarks and the
// assumptions, and at last only names the later findings. One finding stays whole.
std::string text_of_audit(const sim::Audit& audit, const AuditContext& context, std::size_t columns);
// Every finding in full, the table, and what was not tried.
std::string whole_text_of_audit(const sim::Audit& audit, const AuditContext& context, std::size_t columns);
std::string markdown_of_audit(const sim::Audit& audit, const AuditContext& context);
std::string json_of_audit(const sim::Audit& audit, const AuditContext& context);

}  // namespace reports
