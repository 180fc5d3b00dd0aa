#include "scenarios/plan/props.h"

#include <algorithm>
#include <string_view>

#include "scenarios/json/value_tree.h"

namespace scenarios {

void rename_props(Value& scenario) {
  if (scenario.find("clients") == nullptr) return;
  for (Value& client : member_in(scenario, "clients").items) {
    const auto props = std::ranges::find(client.members, "props", &Member::key);
    if (props == client.members.end()) continue;
    if (const Value* config = client.find("config")) {
      const auto is_shared = [&](const Member& setting) { return props->value.find(setting.key) != nullptr; };
      if (!config->is_object() || !props->value.is_object() || std::ranges::any_of(config->members, is_shared))
        continue;
      props->value.members.insert(props->value.members.end(), config->members.begin(), config->members.end());
      erase_member(client, "config");
    }
    std::ranges::find(client.members, "props", &Member::key)->key = "config";
  }
}

Value with_written_props(Value scenario) {
  if (scenario.find("clients") == nullptr) return scenario;
  for (Value& client : member_in(scenario, "clients").items) {
    for (Member& member : client.members) {
      // A renamed member keeps the place of its old key.
      if (member.key == "config" && member.key_end - member.key_at.offset == std::string_view(R"("props")").size())
        member.key = "props";
    }
  }
  return scenario;
}

}  // namespace scenarios
