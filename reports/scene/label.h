// A text of the picture, as a kind with values. The page puts the words together, so it can translate a label and leave
// out the layers that a lesson has not introduced. As in gettext, the English pattern names the kind.
// reports/page/src/picture/korean.ts needs an entry for each pattern.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/text/json_writer.h"

namespace reports::scene {

enum class Layer : std::uint8_t { none, controller_epochs, epochs, fetches, isr, sessions, watermarks };

class Label {
 public:
  Label() = default;
  // Each "{}" of `kind` takes one value: another label, a number, or a name, which is never translated.
  template <typename... Values>
  explicit Label(std::string_view kind, Values&&... values) : words_(kind) {
    values_.reserve(sizeof...(values));
    (add(std::forward<Values>(values)), ...);
  }
  static Label verbatim(std::string_view name);

  // Without the layer, the page shows `otherwise`. If that is empty, the labels that contain this label are hidden too.
  Label in(Layer layer, Label otherwise) &&;
  Label in(Layer layer) && { return std::move(*this).in(layer, Label()); }

  bool empty() const { return words_.empty(); }
  std::string english() const;  // with all layers
  void write(JsonWriter& json) const;
  bool operator==(const Label& other) const;

 private:
  void add(Label value);
  void add(std::string_view name);
  void add(std::int64_t number);

  std::string words_;
  bool is_verbatim_ = false;
  Layer layer_ = Layer::none;
  std::vector<Label> values_;
  std::vector<Label> otherwise_;  // at most one
};

// The ending of an English noun. A translation can ignore this value.
inline std::string_view plural(std::int64_t count) { return count == 1 ? "" : "s"; }

Label records_label(std::int64_t count);
Label leader_epoch_label(std::int64_t epoch);
Label controller_epoch_label(std::int64_t epoch);
Label quorum_epoch_label(std::int64_t epoch);
Label with_commas(const std::vector<Label>& labels);

}  // namespace reports::scene
