// Names the records of a run in the order in which their producers sent them: A to Z, then A2 to Z2, and so on. All
// producers and partitions share the sequence, so two cells with the same name always show the same record.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "model/config.h"
#include "model/data/log.h"
#include "reports/scene/label.h"

namespace sim {
class World;
}

namespace reports::scene {

// Returns the values (model/data/record_numbers.h) of the records that the producer writes because of "also_at".
std::vector<std::int32_t> values_of_extra_records(const model::ProducerConfig& producer);

class RecordNames {
 public:
  // Both arguments outlive the names.
  RecordNames(const model::ClusterConfig& config, const sim::World& world) : config_(config), world_(world) {}

  // Names the records that the producer has sent since the last call. Call it after each step of a producer.
  void take_new_records(model::NodeId producer);

  // `index` counts the producer's records for that partition.
  std::string of(model::PartitionId partition, model::NodeId producer, std::int32_t index) const;
  // "record C", "records C to F", "records A, D and G" or "40 records"
  Label of(model::PartitionId partition, const model::Batch& batch) const;
  // Whether the batch has a record of "also_at".
  bool has_extra_record(model::PartitionId partition, const model::Batch& batch) const;

 private:
  // From this value on, a producer's records follow that many records of other producers.
  struct Turn {
    std::int32_t first_value = 0;
    std::int64_t of_others = 0;
  };
  struct Writer {
    std::int32_t named = 0;
    std::vector<Turn> turns;
  };

  std::int32_t value_of(model::PartitionId partition, model::NodeId producer, std::int32_t index) const;
  std::int64_t number_of(model::PartitionId partition, model::NodeId producer, std::int32_t index) const;

  const model::ClusterConfig& config_;
  const sim::World& world_;
  std::map<model::NodeId, Writer> writers_;
  std::int64_t named_ = 0;
};

}  // namespace reports::scene
