// The inputs of a session as text (format 1). A busy application sends thousands of requests a second, so the text is
// compact instead of readable; `run --trace` shows the requests.
//
// An input is a list of integers: its kind, its connection, the microseconds since the previous input, the number of
// its fields, and the fields. Each field is the difference from that field in the connection's previous input of the
// same kind. A difference of 0 is followed by the number of further zeros. An integer is zigzag-encoded, and written in
// groups of five bits, the lowest first, as base64 digits whose sixth bit says that another digit follows.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/kernel/session.h"

namespace scenarios {

// These limits keep a saved session loadable.
inline constexpr std::size_t kSessionInputsMax = 1'000'000, kSessionFieldsMax = 50'000'000;
inline constexpr std::size_t kSessionTextBytesMax = 14'000'000;

using PreviousFields = std::map<std::pair<std::int64_t, std::int64_t>, std::vector<std::int64_t>>;

class SessionInputWriter {
 public:
  // `elapsed`: since the previous input, or since the opening of the ports. The strings in the requests of groups must
  // be empty or positive numbers, which stand for the real strings.
  void add(sim::SessionInput input, model::Duration elapsed, const model::ClusterConfig& config);
  // Leaves room for the requests that are under way, and for closing the connections.
  bool is_nearly_full() const;
  const std::string& text() const { return text_; }

 private:
  std::string text_;
  PreviousFields previous_;
  std::size_t inputs_ = 0, fields_ = 0;
};

// Fills Session::inputs. The configuration must list the writers and the groups. Returns false at the first input that
// is damaged, or that names something that the cluster does not have.
bool read_session_inputs(std::string_view text, const model::ClusterConfig& config, sim::Session& session);

}  // namespace scenarios
