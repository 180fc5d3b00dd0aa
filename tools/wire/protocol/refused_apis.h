// The administrative APIs that a broker offers only to refuse them. A client never sends a request that is not offered,
// so the session could not name it. The layouts follow common/message of Kafka's kafka-clients jars.
#pragma once

#include "tools/wire/protocol/codec.h"

namespace wire {

std::vector<OfferedApi> refused_apis(const model::Release& release);
// Whether producers and consumers work without this API.
bool is_administrative(ApiKey api);
// Whether clients send this request by themselves, and work as usual if it is refused.
bool is_dispensable(ApiKey api, std::string_view frame);
// Returns the frame that answers each part of the request with unsupported_version. Empty: refused_apis() lacks the
// API or the version, or the request is malformed.
Bytes refusal_of(const RequestHeader& header, std::string_view frame, const std::string& message);

}  // namespace wire
