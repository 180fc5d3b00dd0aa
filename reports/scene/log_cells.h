// Turns the logs of one board into cells. All logs share their columns, so that equal offsets stand above each other.
// A column holds one record, or folds many records between which nothing differs.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "model/config.h"
#include "reports/scene/log_copy.h"
#include "reports/scene/views.h"

namespace reports::scene {

// Returns the edges of the columns, from 0 to the largest offset that is given. Each offset of `needed` is an edge.
// The offsets of `wanted` become edges in their order, as long as there is room. The remaining room goes to a few
// single records next to the edges. Up to 16 records, every record has a column.
std::vector<model::Offset> fold_columns(std::vector<model::Offset> needed, const std::vector<model::Offset>& wanted);
std::size_t column_at(const std::vector<model::Offset>& edges, model::Offset offset);

struct DrawnLog {
  const LogCopy* copy = nullptr;
  model::Offset start = 0;  // a snapshot has replaced the records before it
  model::Offset high_watermark = model::kUnknownOffset;
  bool is_on_disk = false;  // no running process has opened it
  bool is_leader = false;   // its log is the one that counts
  bool should_catch_up = true;
  std::vector<model::Offset> readers = {};
  std::map<std::string, model::Offset> commits = {};  // by the name of the group
  // Names a producer's record by its index. Only a log without such records may leave it empty.
  std::function<std::string(model::NodeId, std::int32_t)> name_of = {};
  // Names a record that has no producer. It may be empty.
  std::function<std::string(model::Offset)> name_at = {};
  Label (*name_epoch)(std::int64_t) = leader_epoch_label;
};

// Sets the board's edges, and the cells and notes of its rows. `logs` has one entry for each row.
void draw_logs(const model::ClusterConfig& config, const std::vector<DrawnLog>& logs, const RecordFates& fates,
               BoardView& board);

}  // namespace reports::scene
