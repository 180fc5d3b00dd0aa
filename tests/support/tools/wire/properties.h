// Properties that hold for any bytes. The unit tests and the fuzzer share them.
#pragma once

#include <string_view>
#include <variant>

#include "tools/wire/protocol/codec.h"
#include "tools/wire/protocol/record_batch.h"

// The frame is refused with a reason, or its request survives encoding and decoding.
inline bool is_refused_or_round_trips(std::string_view frame) {
  const wire::DecodedRequest first = wire::decode(frame);
  if (first.failure) return !first.failure->reason.empty();
  const wire::Bytes encoded = wire::encode_request(first.header, first.request);
  const wire::DecodedRequest second = wire::decode(encoded.substr(4));
  return !second.failure && wire::encode_request(second.header, second.request) == encoded;
}

// The batch is refused with a reason, or its last record survives slicing. The checksum is corrected first, because
// random bytes would never get past it.
inline bool is_refused_or_can_be_sliced(wire::Bytes batch) {
  if (batch.size() >= wire::kBatchHeaderBytes) wire::seal_batch(batch);
  const auto result = wire::validate_batch(batch);
  if (const auto* failure = std::get_if<wire::BatchFailure>(&result)) return !failure->reason.empty();
  const auto& whole = std::get<wire::ValidBatch>(result);
  const auto sliced = wire::validate_batch(wire::slice_batch(batch, whole.count - 1, 1));
  const auto* last = std::get_if<wire::ValidBatch>(&sliced);
  return last != nullptr && last->records[0].hash == whole.records.back().hash &&
         last->records[0].timestamp == whole.records.back().timestamp;
}
