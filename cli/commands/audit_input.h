// Loads what `audit` is about: a scenario, or a cluster's files with every release of Kafka that they allow.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "cli/collect/collect.h"
#include "tools/audit/findings/audit.h"

namespace cli {

struct AuditArguments {
  SearchArguments search;  // has no file if the cluster comes from --from, --topics or `collect`
  CollectArguments collect;
  std::string controller_racks;     // "a,b,c", in the order of the controllers' ids
  std::vector<std::string> accept;  // globs of topics
  model::Duration repair = model::seconds(600);
  int pairs = 100;
  sim::AuditRule rule;
};

// `files` takes the place of RunArguments::from. nullopt: the problem is on standard error, and `exit` is set.
std::optional<scenarios::AuditInput> load_audit_input(const AuditArguments& arguments,
                                                      const std::vector<std::string>& files, int& exit);

}  // namespace cli
