#include "model/data/backoff.h"

#include <algorithm>

namespace model {
namespace {

// Every time-out has reached its maximum by then. Two nodes that have failed more often than this behave the same, so
// their states should be equal too.
constexpr std::int32_t kCountedMax = 8;

constexpr Duration kConnectTimeoutMax = seconds(30);  // socket.connection.setup.timeout.max.ms

}  // namespace

Backoff backoff(Duration base, Duration max, std::int32_t failures) {
  if (max <= base) return {max, max};
  Duration delay = base;
  for (std::int32_t i = 0; i < failures && delay < max; ++i) delay = std::min(delay * 2, max);
  return {delay * 4 / 5, std::min(delay * 6 / 5, max)};
}

Backoff connect_timeout(std::int32_t failed_connects) {
  return backoff(kConnectTimeout, kConnectTimeoutMax, failed_connects);
}

std::int32_t FailedConnects::to(NodeId node) const {
  for (const Row& row : rows) {
    if (row.node == node) return row.times;
  }
  return 0;
}

void FailedConnects::add(NodeId node) {
  for (Row& row : rows) {
    if (row.node != node) continue;
    row.times = std::min(row.times + 1, kCountedMax);
    return;
  }
  rows.push_back({node, 1});
}

void FailedConnects::forget(NodeId node) {
  Row* at = std::find_if(rows.begin(), rows.end(), [node](const Row& row) { return row.node == node; });
  if (at != rows.end()) rows.erase(at);
}

}  // namespace model
