#include "reports/scene/log_cells.h"

#include <algorithm>

namespace reports::scene {
namespace {

using model::Offset;

// Widths in records. A fold is as wide as two records, so it always holds more than two.
constexpr Offset kRoom = 16, kFoldWidth = 2;
constexpr std::size_t kEpochsMarked = 6, kUnfoldedMax = 7;

Offset width_of(const std::vector<Offset>& edges) {
  Offset width = 0;
  for (std::size_t i = 1; i < edges.size(); ++i) width += std::min(edges[i] - edges[i - 1], kFoldWidth);
  return width;
}

// Returns whether the offset is a new edge that had room.
bool try_edge(std::vector<Offset>& edges, Offset offset) {
  const auto next = std::lower_bound(edges.begin(), edges.end(), offset);
  if (next == edges.begin() || next == edges.end() || *next == offset) return false;
  const auto added = edges.insert(next, offset);
  if (width_of(edges) <= kRoom) return true;
  edges.erase(added);
  return false;
}

// Takes one record from each end of each fold, from the last fold to the first. Old records at offset 0 stay folded.
bool unfold_once(std::vector<Offset>& edges) {
  const std::vector<Offset> before = edges;
  for (std::size_t i = before.size(); i-- > 1;) {
    if (i > 1) try_edge(edges, before[i - 1] + 1);
    try_edge(edges, before[i] - 1);
  }
  return edges.size() > before.size();
}

std::string_view look_of(const DrawnLog& log, Stretch column) {
  if (!log.is_leader && log.copy->records().lost.overlaps(column)) return "lost";
  if (column.to <= log.start) return "snapshot";
  if (log.is_on_disk) return "disk";
  if (column.to > log.high_watermark) return "open";
  if (log.copy->twice().overlaps(column)) return "twice";
  return log.copy->failed().overlaps(column) ? "failed" : "committed";
}

void add_cell(std::vector<Span>& spans, std::size_t column, model::LeaderEpoch epoch, std::string_view look,
              std::string label) {
  const bool continues = !spans.empty() && spans.back().epoch == epoch && spans.back().look == look &&
                         spans.back().at + spans.back().labels.size() == column;
  if (!continues) spans.push_back({column, epoch, look, {}});
  spans.back().labels.push_back(std::move(label));
}

Label lost_label(std::int64_t records) { return Label("{} acknowledged record{} lost", records, plural(records)); }

class LogPainter {
 public:
  LogPainter(const model::ClusterConfig& config, const std::vector<DrawnLog>& logs, const RecordFates& fates,
             const BoardView& board)
      : config_(config), logs_(logs), fates_(fates), board_(board), edges_(board.edges) {
    while (leader_ < logs.size() && !logs[leader_].is_leader) ++leader_;
  }

  void paint(const DrawnLog& log, RowView& row) const {
    const Records& records = log.copy->records();
    row.spans = cells_of(log, records, [&](Stretch column) { return look_of(log, column); });
    name_epochs(log, records, log.start, row);
    for (const auto& [group, offset] : log.commits)
      row.commits.push_back({column(offset), Label("{} committed offset {}", Label::verbatim(group), offset)});
    if (log.high_watermark >= 0) {
      row.high_watermark = {column(log.high_watermark),
                            Label("high watermark {}", log.high_watermark).in(Layer::watermarks)};
    }
    row.note = note_of(log, row.node);
    bool has_ghost_in_line = false;
    for (auto ghost = log.copy->ghosts().rbegin(); ghost != log.copy->ghosts().rend(); ++ghost) {
      GhostView view = view_of(log, *ghost);
      if (has_ghost_in_line || ghost->records.from() < records.end() || (row.note && row.note->tone == "bad")) {
        row.ghosts.push_back(std::move(view));
        continue;
      }
      has_ghost_in_line = true;
      row.spans.insert(row.spans.end(), view.spans.begin(), view.spans.end());
      name_epochs(log, ghost->records, 0, row);
      row.note = view.note;
    }
    if (!has_ghost_in_line) add_missing(log, row);
  }

 private:
  std::size_t column(Offset offset) const { return column_at(edges_, offset); }
  const Records* leading() const { return leader_ < logs_.size() ? &logs_[leader_].copy->records() : nullptr; }

  template <typename Look>
  std::vector<Span> cells_of(const DrawnLog& log, const Records& records, const Look& look) const {
    std::vector<Span> spans;
    for (std::size_t i = column(records.from()); i + 1 < edges_.size() && edges_[i] < records.end(); ++i) {
      const Stretch offsets{edges_[i], edges_[i + 1]};
      const model::Batch* batch = records.batch_at(offsets.to - 1);
      if (batch == nullptr) continue;
      std::string label;
      if (offsets.to - offsets.from == 1 && batch->producer != model::kNoNode) {
        label = log.name_of(batch->producer,
                            first_index(*batch) + static_cast<std::int32_t>(offsets.from - batch->base_offset));
      } else if (offsets.to - offsets.from == 1 && log.name_at && &records == &log.copy->records()) {
        label = log.name_at(offsets.from);
      }
      add_cell(spans, i, std::max(batch->epoch, 0), look(offsets), std::move(label));
    }
    return spans;
  }

  // `start` is as in DrawnLog.
  void name_epochs(const DrawnLog& log, const Records& records, Offset start, RowView& row) const {
    for (std::size_t i = 0; i + 1 < edges_.size() && edges_[i] < records.end(); ++i) {
      const model::Batch* first = records.batch_at(edges_[i]);
      const model::Batch* last = records.batch_at(edges_[i + 1] - 1);
      if (first == nullptr || last == nullptr || last->epoch < 0) continue;
      if (edges_[i + 1] <= start) {
        if (row.epochs.empty()) row.epochs.push_back({i, Label("snapshot")});
      } else if (row.epochs.empty() || row.epochs.back().epoch != last->epoch) {
        const Label name = log.name_epoch(last->epoch);
        row.epochs.push_back({i, first->epoch == last->epoch ? name : Label("up to {}", name), {}, last->epoch});
      }
    }
  }

  GhostView view_of(const DrawnLog& log, const Ghost& ghost) const {
    const Records& records = ghost.records;
    const std::int64_t count = records.end() - records.from();
    GhostView view{
        cells_of(log, records, [&](Stretch column) { return records.lost.overlaps(column) ? "lost" : "cut"; }),
        {column(records.from())}};
    if (records.lost.count() > 0) {
      view.note.text = lost_label(records.lost.count());
      view.note.tone = "bad";
    } else if (records.batches.front().producer == model::kNoNode) {
      view.note.text = Label("{} {}", records_label(count), ghost.how);
    } else if (ghost.acknowledged == 0) {
      view.note.text = Label("{} {}", Label("{} unacknowledged record{}", count, plural(count)), ghost.how);
    } else {
      view.note.text = Label("{} {}", records_label(count), ghost.how);
      const bool is_safe = leading() != nullptr && agree_at(records, *leading(), records.end() - 1);
      view.note.text = is_safe ? Label("{}; the leader has a copy", view.note.text)
                               : Label("{}, {} acknowledged", view.note.text, std::min(ghost.acknowledged, count));
    }
    return view;
  }

  // The first column in which the log has another record than the leader's.
  std::optional<std::size_t> divergence_of(const Records& records) const {
    if (leading() == nullptr) return std::nullopt;
    const Offset end = std::min(records.end(), leading()->end());
    for (std::size_t i = 0; i + 1 < edges_.size() && edges_[i] < end; ++i) {
      if (!agree_at(records, *leading(), edges_[i + 1] - 1)) return i;
    }
    return std::nullopt;
  }

  // The first column from which on no other log has the records, if the first of those records is acknowledged.
  std::optional<std::size_t> acknowledged_alone(const DrawnLog& log) const {
    const Records& records = log.copy->records();
    std::size_t first = column(records.end());
    const auto is_copied = [&](Offset offset) {
      return std::any_of(logs_.begin(), logs_.end(), [&](const DrawnLog& other) {
        return &other != &log && agree_at(records, other.copy->records(), offset);
      });
    };
    while (first > 0 && !is_copied(edges_[first - 1])) --first;
    const model::Batch* batch = records.batch_at(edges_[first]);
    if (batch == nullptr || logs_.size() == 1) return std::nullopt;
    Stretches acknowledged;
    fates_.acknowledged.find(*batch, acknowledged);
    return acknowledged.count() > 0 ? std::optional(first) : std::nullopt;
  }

  std::optional<Note> note_of(const DrawnLog& log, model::NodeId node) const {
    const Records& records = log.copy->records();
    const auto at = [&](const Stretches& marked) { return column(marked.all().front().from); };
    if (!log.is_leader && records.lost.count() > 0) {
      return Note{at(records.lost), lost_label(records.lost.count()), "bad"};
    }
    if (const auto alone = acknowledged_alone(log)) {
      return Note{*alone, Label("acknowledged, but only on {}", config_.name_of(node))};
    }
    if (const auto differs = log.start == 0 && leading() != nullptr && logs_[leader_].start == 0
                                 ? divergence_of(records)
                                 : std::nullopt) {
      return Note{*differs, Label("differs from {}'s log", config_.name_of(board_.rows[leader_].node)), "bad"};
    }
    const Stretches& twice = log.copy->twice();
    const Stretches& failed = log.copy->failed();
    if (log.is_leader && twice.count() > 0)
      return Note{at(twice), Label("{} duplicate{}", twice.count(), plural(twice.count())), "bad"};
    if (log.is_leader && failed.count() > 0) {
      return Note{at(failed), Label("{} failed record{} in the log", failed.count(), plural(failed.count())), "bad"};
    }
    return std::nullopt;
  }

  void add_missing(const DrawnLog& log, RowView& row) const {
    const Offset end = log.copy->records().end();
    if (leading() == nullptr || !log.should_catch_up || leading()->end() <= end) return;
    for (std::size_t i = column(end); i < column(leading()->end()); ++i) add_cell(row.spans, i, 0, "missing", {});
    // A healthy follower is one record behind all the time.
    if (!row.note && leading()->end() - end > 1)
      row.note = {column(end), Label("{} behind", records_label(leading()->end() - end))};
  }

  const model::ClusterConfig& config_;
  const std::vector<DrawnLog>& logs_;
  const RecordFates& fates_;
  const BoardView& board_;
  const std::vector<Offset>& edges_;
  std::size_t leader_ = 0;  // index into logs_; their number if there is no leader
};

void add_bounds(const Stretches& marked, std::vector<Offset>& offsets) {
  if (marked.count() > 0) offsets.insert(offsets.end(), {marked.all().front().from, marked.all().back().to});
}

}  // namespace

std::vector<Offset> fold_columns(std::vector<Offset> needed, const std::vector<Offset>& wanted) {
  std::vector<Offset> edges = std::move(needed);
  edges.push_back(0);
  std::erase_if(edges, [](Offset offset) { return offset < 0; });
  std::sort(edges.begin(), edges.end());
  edges.erase(std::unique(edges.begin(), edges.end()), edges.end());
  for (const Offset offset : wanted) try_edge(edges, offset);
  // A long log shows only a few records beside each edge, because more would distract from the edges.
  const std::size_t rounds = edges.back() <= kRoom ? static_cast<std::size_t>(kRoom) : kUnfoldedMax;
  for (std::size_t round = 0; round < rounds && unfold_once(edges); ++round) {
  }
  for (std::size_t i = edges.size(); i-- > 1;) {
    if (edges[i] - edges[i - 1] == kFoldWidth)
      edges.insert(edges.begin() + static_cast<std::ptrdiff_t>(i), edges[i] - 1);
  }
  return edges;
}

std::size_t column_at(const std::vector<Offset>& edges, Offset offset) {
  const auto after = std::upper_bound(edges.begin(), edges.end(), offset);
  return after == edges.begin() ? 0 : static_cast<std::size_t>(after - edges.begin() - 1);
}

void draw_logs(const model::ClusterConfig& config, const std::vector<DrawnLog>& logs, const RecordFates& fates,
               BoardView& board) {
  std::vector<Offset> needed, wanted;
  for (const DrawnLog& log : logs) {
    needed.insert(needed.end(), {log.copy->records().end(), log.high_watermark, log.start});
    needed.insert(needed.end(), log.readers.begin(), log.readers.end());
    for (const auto& [group, offset] : log.commits) needed.push_back(offset);
    add_bounds(log.copy->records().lost, needed);
    for (const Ghost& ghost : log.copy->ghosts()) {
      needed.insert(needed.end(), {ghost.records.from(), ghost.records.end()});
      add_bounds(ghost.records.lost, needed);
    }
    add_bounds(log.copy->twice(), wanted);
    add_bounds(log.copy->failed(), wanted);
  }
  for (std::size_t age = 1; age <= kEpochsMarked; ++age) {
    for (const DrawnLog& log : logs) {
      const std::vector<model::EpochStart>& epochs = log.copy->epochs();
      if (age <= epochs.size()) wanted.push_back(epochs[epochs.size() - age].start);
    }
  }
  board.edges = fold_columns(std::move(needed), wanted);
  const LogPainter painter(config, logs, fates, board);
  for (std::size_t i = 0; i < logs.size(); ++i) painter.paint(logs[i], board.rows[i]);
}

}  // namespace reports::scene
