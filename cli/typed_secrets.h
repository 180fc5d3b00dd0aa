// Keeps the secrets in typed settings out of every output. The rule is that of a cluster's files: a value that neither
// the model nor a play uses could be a password. It is replaced before anything else reads the command line, so no
// message, report, saved file or printed command can have it, and a printed command still gives the same run.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace cli {

// Replaces such values after --set, --set-b, --vary and --fault with "...". Further values of one key become "...2",
// "...3" and so on, so that the variants of `compare` still differ. The words after "--" stay as they are. Returns a
// mistake if a value that is needed contains another setting.
std::optional<std::string> hide_secrets(std::vector<std::string>& words);

// The same for one fault, in words or in JSON.
std::string fault_without_secrets(const std::string& fault);

}  // namespace cli
