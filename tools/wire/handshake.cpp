// Tells a client what the cluster supports, and refuses the rest by name.
#include <fmt/format.h>

#include "tools/wire/edge.h"
#include "tools/wire/protocol/bytes.h"
#include "tools/wire/protocol/refused_apis.h"

namespace wire {
namespace {

constexpr ApiKey kConsumerGroupHeartbeat{68};
constexpr ErrorCode kUnsupportedSaslMechanism{33};

Exchange list_apis(const Edge& edge, const Caller& caller, ErrorCode error, const std::string& software = "") {
  ApiVersionsResponse response{error};
  bool has_new_groups = false;
  for (const auto& [key, versions] : edge.offered) {
    response.api_keys.push_back({static_cast<std::int16_t>(key), versions.min, versions.max});
    has_new_groups |= key == ApiKey::offset_fetch && versions.max >= 9;  // the version of KIP-848
  }
  // A client gives up without a request if an API is not listed, and the output could not name the cause.
  for (const auto& [key, versions] : refused_apis(edge.release))
    response.api_keys.push_back({static_cast<std::int16_t>(key), versions.min, versions.max});
  // librdkafka asks only in version 1. franz-go would then ask too, whereas it now falls back to the classic protocol.
  const bool is_librdkafka = software.find("rdkafka") != std::string::npos || software.starts_with("confluent-kafka");
  if (has_new_groups)
    response.api_keys.push_back(
        {static_cast<std::int16_t>(kConsumerGroupHeartbeat), 0, static_cast<std::int16_t>(is_librdkafka)});
  std::ranges::sort(response.api_keys, {}, &ApiVersionsResponse::Api::api_key);
  return after_round_trip(reply(caller, std::move(response)));
}

// ConsumerGroupHeartbeatResponse, with only an error.
Bytes refusal_of_heartbeat(const RequestHeader& header, const std::string& message) {
  Bytes frame(4, '\0');
  append_integer(frame, header.correlation_id, 4);
  frame.append(5, '\0');  // no tagged field, and no throttle time
  append_integer(frame, static_cast<std::int64_t>(ErrorCode::unsupported_version), 2);
  append_unsigned_varint(frame, message.size() + 1);
  frame.append(message).append(9, '\0');  // no member id, member epoch or heartbeat interval
  frame.append({'\xff', '\0'});           // no assignment, and no tagged field
  overwrite_integer(frame, 0, std::ssize(frame) - 4, 4);
  return frame;
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const ApiVersionsRequest& request) {
  return list_apis(edge, caller, ErrorCode::none, request.client_software_name);
}

Exchange translate(Edge& edge, const Caller& caller, const SaslHandshakeRequest& /*request*/) {
  // This response has no message, but clients print its list of mechanisms.
  const std::string message = edge.refuse("SASL is not simulated; set security.protocol=PLAINTEXT");
  return after_round_trip(reply(caller, SaslHandshakeResponse{kUnsupportedSaslMechanism, {message}}));
}

Exchange translate(Edge& edge, const Caller& caller, const DecodeFailure& failure, std::string_view frame) {
  if (failure.kind == DecodeFailure::Kind::malformed) {
    edge.refuse("a malformed request closed its connection: " + failure.reason);
  } else if (caller.header.api_key == ApiKey::api_versions) {
    return list_apis(edge, caller, ErrorCode::unsupported_version);
  } else if (caller.header.api_key == kConsumerGroupHeartbeat) {
    const std::string message =
        edge.refuse("the new group protocol (KIP-848) is not simulated; set group.protocol=classic");
    return after_round_trip({.frame = refusal_of_heartbeat(caller.header, message)});
  } else if (is_administrative(caller.header.api_key)) {
    const bool is_unknown = failure.kind == DecodeFailure::Kind::unknown_api;
    const std::string message =
        edge.list({is_unknown ? api_name(caller.header.api_key) + " is not simulated" : failure.reason,
                   !is_dispensable(caller.header.api_key, frame)});
    const Bytes answer = refusal_of(caller.header, frame, message);
    if (!answer.empty()) return after_round_trip({.frame = answer});
  } else {
    edge.refuse(failure.reason);
  }
  return {.closes = true};
}

Exchange refuse_frame(Edge& edge, std::string_view start) {
  if (start.starts_with("\x16\x03")) {
    edge.refuse("TLS is not simulated; set security.protocol=PLAINTEXT");
    return {.frame = {0x15, 3, 3, 0, 2, 2, 40}, .closes = true};  // the fatal alert handshake_failure (RFC 5246)
  }
  for (const std::string_view method : {"GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PRI "}) {
    if (!start.starts_with(method)) continue;
    // A GET is usually a health check, and a POST a write to a REST proxy.
    edge.list({"an HTTP request came to a port that speaks only Kafka's protocol", method.starts_with('P')});
    return {.closes = true};
  }
  edge.refuse(fmt::format("an oversized request closed its connection: its size is not between 0 and {} bytes",
                          kFrameBytesMax));
  return {.closes = true};
}

}  // namespace wire
