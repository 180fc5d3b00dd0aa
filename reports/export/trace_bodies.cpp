// What a trace tells of the contents of messages and facts.
#include <charconv>
#include <optional>
#include <type_traits>

#include "model/text.h"
#include "reports/export/trace_line.h"
#include "reports/text/enumerators.h"

namespace reports {
namespace {

// Writes every field that FIELDS lists, so a new field needs no change here. Only payloads are summarised: records by
// their number and first offset, and a snapshot by its position.
struct BodyWriter {
  TraceLine& line;

  template <typename T>
  void fields(const T& value) const {
    value.with_fields([&](const auto&... member) {
      [[maybe_unused]] const std::string_view* name = model::kNamesOfFields<T>.data();
      (field_of(value, *name++, member), ...);
    });
  }
  void fields(std::monostate) const {}

  // A few fields have a form that depends on their message.
  template <typename Owner, typename T>
  void field_of(const Owner&, std::string_view name, const T& value) const {
    field(name, value);
  }
  void field_of(const model::FetchData&, std::string_view name, model::ErrorCode error) const {
    if (error != model::ErrorCode::none) line.member(name, error);
  }
  void field_of(const model::FetchData&, std::string_view name, const model::EpochEnd& end) const {
    if (end.epoch != model::kNoEpoch) field(name, std::optional(model::OffsetAndEpoch{end.epoch, end.end}));
  }
  void field_of(const model::FetchData&, std::string_view name, const std::vector<model::GroupRecord>& records) const {
    if (!records.empty()) field(name, records);
  }
  void field_of(const model::OffsetCommitRequest&, std::string_view,
                const std::vector<model::CommittedOffset>& offsets) const {
    field("partitions", offsets);  // its sender has "offsets" too
  }
  // The turn can lie behind the last partition. The answer then begins with the first partition.
  void field_of(const model::FetchRequest&, std::string_view name, model::PartitionId turn) const {
    line.member(name, model::index(turn) < line.config().partitions.size() ? turn : model::PartitionId{});
  }
  void field_of(const model::ZkOp&, std::string_view name, std::int32_t version) const {
    if (version >= 0) line.member(name, version);
  }
  void field_of(const model::ControlledShutdownResponse&, std::string_view name,
                const model::SmallVec<model::PartitionId, 4>& remaining) const {
    line.member(name, remaining.size());
    field("remaining_partitions", remaining);
  }

  template <typename T>
  void field(std::string_view name, const T& value) const {
    if constexpr (requires { line.member(name, value); }) {
      line.member(name, value);
    } else if constexpr (model::HasFields<T>) {
      line.key(name);
      item(value);
    } else {
      line.key(name);
      line.put("[");
      for (std::size_t i = 0; i < value.size(); ++i) {
        if (i > 0) line.put(",");
        item(value[i]);
      }
      line.put("]");
    }
  }
  void field(std::string_view, const model::GroupSender& from) const { fields(from); }
  void field(std::string_view name, const model::MemberId& id) const {
    line.member(name, id == model::MemberId{} ? "none"
                                              : line.config().name_of(id.client) + "-" +
                                                    std::to_string(id.leader_epoch) + "-" + std::to_string(id.number));
  }
  void field(std::string_view name, model::SessionId number) const {
    name == "session" ? line.session(name, number) : line.member(name, number);
  }
  void field(std::string_view, model::Elsewhere) const {}
  void field(std::string_view, model::Payload) const {}
  void field(std::string_view name, model::Acks acks) const { line.member(name, static_cast<int>(acks)); }
  void field(std::string_view name, model::FetchKind kind) const { line.member(name, enumerator_of(kind)); }
  void field(std::string_view, model::ZkEventType type) const { line.member("change", enumerator_of(type)); }
  void field(std::string_view, model::ZkOpType type) const {
    line.member("op", type == model::ZkOpType::remove ? "delete" : enumerator_of(type));
  }
  void field(std::string_view name, model::RackId rack) const {
    if (rack == model::kNoRack) return line.member(name, "none");
    if (rack == model::kForeignRack) return line.member(name, "a rack without brokers");
    line.key(name);
    line.put_json_string(line.config().racks[static_cast<std::size_t>(rack)]);
  }
  void field(std::string_view name, const model::ReplicaKey& key) const {
    line.member(name, key.node);
    line.member(std::string(name) + "_directory", key.directory);
  }
  void field(std::string_view, const model::OffsetAndEpoch& position) const {
    line.member("offset", position.offset);
    line.member("offset_epoch", position.epoch);
  }
  void field(std::string_view name, const std::optional<model::OffsetAndEpoch>& position) const {
    if (!position) return;
    line.member(std::string(name) + "_epoch", position->epoch);
    line.member(std::string(name) + "_end", position->offset);
  }
  void field(std::string_view, const model::EpochEnd& end) const { fields(end); }
  void field(std::string_view, const model::Batch& batch) const { fields(batch); }
  void field(std::string_view name, const model::ZnodeData& data) const {
    if (std::holds_alternative<std::monostate>(data)) return;
    line.key(name);
    std::visit([&](const auto& held) { item(held); }, data);
  }
  void field(std::string_view, const model::SmallVec<model::Batch, 1>& batches) const { records(batches); }
  void field(std::string_view, const std::vector<model::MetadataBatch>& batches) const { records(batches); }
  void field(std::string_view name, const std::vector<model::Snapshot>& snapshot) const {
    if (!snapshot.empty()) field(name, snapshot.front().id);
  }

  template <typename Batches>
  void records(const Batches& batches) const {
    std::int64_t count = 0;
    for (const auto& batch : batches) count += batch.end() - batch.base_offset;
    line.member("records", count);
    if (!batches.empty()) line.member("offset", batches.front().base_offset);
  }

  template <typename T>
  void item(const T& value) const {
    line.begin_object();
    fields(value);
    line.put("}");
  }
  void item(std::int64_t number) const { line.put_number(number); }
  void item(model::PartitionId partition) const { line.put_json_string(line.config().name_of(partition)); }
  void item(model::TopicId topic) const { item(line.config().topics[model::index(topic)].name); }
  void item(const std::string& text) const { line.put_json_string(text); }
  void item(const model::Path& path) const { line.put_json_string(model::text_of(path, line.config())); }
};

}  // namespace

void TraceLine::body(const model::Body& body) {
  std::visit([&](const auto& held) { BodyWriter{*this}.fields(held); }, body);
}

void TraceLine::session(std::string_view name, model::SessionId id) {
  char hex[16];
  const auto end = std::to_chars(hex, hex + sizeof hex, static_cast<std::uint64_t>(id), 16).ptr;
  key(name);
  put("\"0x");
  put({hex, static_cast<std::size_t>(end - hex)});
  put("\"");
}

// The names and values of model::fields_of, without its allocations: facts come with each record.
void TraceLine::fact(const model::Fact& fact) {
  const bool has_no_partition = model::partition_of(fact) == nullptr;
  const auto put_field = [&](std::string_view name, const auto& held) {
    using Held = std::decay_t<decltype(held)>;
    if constexpr (std::is_same_v<Held, model::SessionId>) {
      if (name == "session") {
        session(name, held);
      } else {
        member(name, held);
      }
    } else if constexpr (std::is_same_v<Held, model::PartitionState>) {
      member("leader", held.leader);
      member("leader_epoch", held.leader_epoch);
      member("isr", held.isr);
      member("controller_epoch", held.controller_epoch);
    } else if constexpr (std::is_same_v<Held, model::PartitionId>) {
      if (has_no_partition) {
        member(name, "none");
      } else {
        member(name, held);
      }
    } else {
      member(name, held);
    }
  };
  std::visit([&](const auto& held) { model::for_each_field(held, put_field); }, fact);
}

}  // namespace reports
