// Takes a value of the model apart, field by field. Three files of source use it, since all nodes together would take
// one compiler too long.
#pragma once

#include <array>
#include <optional>
#include <type_traits>
#include <variant>

#include "model/base/one_of.h"
#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/broker/broker.h"
#include "model/text.h"
#include "model/time.h"
#include "reports/state/state_fields.h"
#include "reports/text/enumerators.h"

namespace reports {

class Flattener {
 public:
  explicit Flattener(const model::ClusterConfig& config) : config_(config) {}

  std::vector<StateField> fields;

  template <typename T>
  void add(const std::string& path, const T& value) {
    if constexpr (std::is_same_v<T, model::NodeId>) {
      put(path, value == model::kNoNode ? "none" : config_.name_of(value));
    } else if constexpr (std::is_same_v<T, bool>) {
      put(path, value ? "true" : "false");
    } else if constexpr (std::is_integral_v<T>) {
      put(path, std::to_string(value));
    } else if constexpr (std::is_enum_v<T>) {
      add_enumerator(path, value);
    } else if constexpr (std::is_same_v<T, std::string>) {
      put(path, value);
    } else if constexpr (std::is_same_v<T, model::Controller> || std::is_same_v<T, model::KraftMemory>) {
      add_role(path, value);
    } else if constexpr (model::HasFields<T>) {
      add_fields(path, value);
    } else {
      add_other(path, value);
    }
  }

  // What a broker is besides one, in state_fields_roles.cpp.
  void add_role(const std::string& path, const model::Controller& controller);
  void add_role(const std::string& path, const model::KraftMemory& kraft);

 private:
  template <typename T>
  void add_fields(const std::string& path, const T& value) {
    model::for_each_field(value, [&](std::string_view name, const auto& field) { add(join(path, name), field); });
  }
  static std::string join(const std::string& path, std::string_view name) {
    return path.empty() ? std::string(name) : path + "." + std::string(name);
  }
  void put(const std::string& path, std::string text) { fields.push_back({path, std::move(text)}); }

  template <typename T>
  void add_enumerator(const std::string& path, const T& value) {
    if constexpr (std::is_same_v<T, model::PartitionId> || std::is_same_v<T, model::GroupId>) {
      put(path, config_.name_of(value));
    } else if constexpr (std::is_same_v<T, model::TopicId>) {
      put(path, config_.topics[model::index(value)].name);
    } else if constexpr (requires { std::string(name_of(value)); }) {
      put(path, std::string(name_of(value)));
    } else {
      put(path, enumerator_of(value));
    }
  }

  void add_other(const std::string&, const model::Instant&) {}
  void add_other(const std::string&, const std::monostate&) {}
  template <typename T>
  void add_other(const std::string& path, const std::optional<T>& value) {
    if (value) add(path, *value);
  }
  template <typename... T>
  void add_other(const std::string& path, const std::variant<T...>& value) {
    put(path + ".kind", std::to_string(value.index()));
    std::visit([&](const auto& held) { add(path, held); }, value);
  }
  template <typename T>
    requires requires(const T& values) {
      values.begin();
      values.size();
    }
  void add_other(const std::string& path, const T& values) {
    put(path + ".size", std::to_string(values.size()));
    std::size_t i = 0;
    for (const auto& value : values) add(path + "[" + std::to_string(i++) + "]", value);
  }

  const model::ClusterConfig& config_;
};

// The one of the nodes that has more fields than all others together.
std::vector<StateField> broker_fields(const model::Broker& broker, const model::ClusterConfig& config);

}  // namespace reports
