#include "reports/scene/label.h"

#include <array>

#include "model/base/ensure.h"
#include "reports/text/words.h"

namespace reports::scene {

Label Label::verbatim(std::string_view name) {
  Label label(name);
  label.is_verbatim_ = true;
  return label;
}

void Label::add(Label value) { values_.push_back(std::move(value)); }

void Label::add(std::string_view name) { add(verbatim(name)); }

void Label::add(std::int64_t number) {
  add(number < 0 ? std::to_string(number) : grouped(static_cast<std::uint64_t>(number)));
}

Label Label::in(Layer layer, Label otherwise) && {
  layer_ = layer;
  if (!otherwise.empty()) otherwise_.push_back(std::move(otherwise));
  return std::move(*this);
}

bool Label::operator==(const Label& other) const = default;

std::string Label::english() const {
  std::string text;
  std::size_t from = 0;
  for (const Label& value : values_) {
    const std::size_t place = words_.find("{}", from);
    ENSURE(place != std::string::npos);
    text.append(words_, from, place - from).append(value.english());
    from = place + 2;
  }
  return text.append(words_, from);
}

void Label::write(JsonWriter& json) const {
  static constexpr auto kLayerNames =
      std::to_array<std::string_view>({"", "controller-epochs", "epochs", "fetches", "isr", "sessions", "watermarks"});
  if (is_verbatim_) return json.value(words_);
  json.begin_object();
  json.member("kind", words_);
  if (!values_.empty()) {
    json.key("values");
    json.begin_array();
    for (const Label& value : values_) value.write(json);
    json.end_array();
  }
  if (layer_ != Layer::none) json.member("layer", kLayerNames[static_cast<std::size_t>(layer_)]);
  if (!otherwise_.empty()) {
    json.key("otherwise");
    otherwise_.front().write(json);
  }
  json.end_object();
}

Label records_label(std::int64_t count) { return Label("{} record{}", count, plural(count)); }

Label leader_epoch_label(std::int64_t epoch) { return Label("leader epoch {}", epoch).in(Layer::epochs); }

Label controller_epoch_label(std::int64_t epoch) {
  return Label("controller epoch {}", epoch).in(Layer::controller_epochs);
}

Label quorum_epoch_label(std::int64_t epoch) { return Label("quorum epoch {}", epoch).in(Layer::controller_epochs); }

Label with_commas(const std::vector<Label>& labels) {
  Label all;
  for (const Label& label : labels) all = all.empty() ? label : Label("{}, {}", all, label);
  return all;
}

}  // namespace reports::scene
