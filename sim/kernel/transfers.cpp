#include "sim/kernel/transfers.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "model/data/sizes.h"

namespace sim {
namespace {

struct Load {
  std::int64_t sent = 0;
  std::int64_t read = 0;  // from the sender's disk
};

// A follower that fetches committed records has been away, so they come from the disk. All others are in the page
// cache.
Load load_of(const model::ClusterConfig& config, model::NodeId to, const model::Body& body) {
  Load load;
  if (const auto* produced = std::get_if<model::ProduceRequest>(&body)) {
    for (const model::ProduceData& data : produced->partitions)
      load.sent += model::bytes_of(config, data.partition, {&data.batch, 1});
  } else if (const auto* fetched = std::get_if<model::FetchResponse>(&body)) {
    for (const model::FetchData& data : fetched->partitions) {
      const std::int64_t bytes = model::bytes_of(config, data.partition, data.records);
      load.sent += bytes;
      if (config.is_broker(to))
        load.read += bytes - model::bytes_of(config, data.partition, data.records, data.high_watermark);
    }
  }
  return load;
}

}  // namespace

void SharedRate::advance(std::int64_t now_us) {
  Mark carried = Mark{now_us - std::exchange(now_us_, now_us)} * rate_;
  for (; !marks_.empty(); marks_.pop_back()) {
    const auto sharing = static_cast<Mark>(marks_.size());
    const Mark needed = (marks_.back() - served_) * sharing;
    carried_ += std::min(needed, carried);
    if (needed > carried) {
      served_ += carried / sharing;
      return;
    }
    carried -= needed;
    served_ = marks_.back();
  }
}

SharedRate::Mark SharedRate::begin(std::int64_t now_us, std::int64_t bytes) {
  if (rate_ == 0 || bytes == 0) return 0;
  advance(now_us);
  const Mark mark = served_ + Mark{bytes} * 1'000'000;
  marks_.insert(std::upper_bound(marks_.begin(), marks_.end(), mark, std::greater<>()), mark);
  return mark;
}

std::int64_t SharedRate::left_us(std::int64_t now_us, Mark mark) {
  advance(now_us);
  if (mark <= served_) return 0;
  Mark work = 0;
  for (const Mark other : marks_) work += std::min(other, mark) - served_;
  return static_cast<std::int64_t>((work + rate_ - 1) / rate_);
}

std::int64_t SharedRate::busy_us(std::int64_t now_us) const {
  if (rate_ == 0) return 0;
  SharedRate later = *this;  // advancing rounds, and an observer must not change the run
  later.advance(now_us);
  return static_cast<std::int64_t>(later.carried_ / rate_);
}

BusyTimes Transfers::busy_times(std::int64_t now_us, model::NodeId node) const {
  const Machine& machine = machines_[static_cast<std::size_t>(node)];
  return {{machine.out.busy_us(now_us)}, {machine.in.busy_us(now_us)}, {machine.disk.busy_us(now_us)}};
}

Transfers::Transfers(const Plan& plan) : config_(plan.config) {
  for (const Bandwidth& has : plan.links.bandwidths) {
    machines_.push_back({SharedRate(has.network), SharedRate(has.network), SharedRate(has.disk)});
  }
}

std::int64_t Transfers::left_us(std::int64_t now_us, std::uint32_t packet, model::NodeId from, model::NodeId to,
                                const model::Body& body) {
  Machine &sender = machines_[static_cast<std::size_t>(from)], &receiver = machines_[static_cast<std::size_t>(to)];
  const std::array way{&sender.disk, &sender.out, &receiver.in, &receiver.disk};
  auto transfer = running_.find(packet);
  if (transfer == running_.end()) {
    const Load load = load_of(config_, to, body);
    if (load.sent == 0) return 0;
    transfer = running_.try_emplace(packet).first;
    for (std::size_t i = 0; i < way.size(); ++i)
      transfer->second[i] = way[i]->begin(now_us, i == 0 ? load.read : load.sent);
  }
  std::int64_t left = 0;
  for (std::size_t i = 0; i < way.size(); ++i) left = std::max(left, way[i]->left_us(now_us, transfer->second[i]));
  if (left == 0) running_.erase(transfer);
  return left;
}

}  // namespace sim
