// Converts between frames of Kafka's protocol and messages. Decoding accepts any bytes, and allocates memory in
// proportion to the frame, for at most kMaxArrayElements elements.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "tools/wire/protocol/apis.h"
#include "tools/wire/protocol/messages.h"

namespace wire {

struct RequestHeader {
  ApiKey api_key = ApiKey::produce;
  std::int16_t api_version = 0;
  std::int32_t correlation_id = 0;
  std::string client_id{};  // empty if null
};

struct DecodeFailure {
  enum class Kind : std::uint8_t { unknown_api, unsupported_version, malformed };
  Kind kind = Kind::malformed;
  std::string reason{};  // "Fetch version 3 is not supported"; contains no text from the frame
};

struct DecodedRequest {
  RequestHeader header{};  // complete unless the frame is malformed
  Request request{};       // meaningless after a failure
  std::optional<DecodeFailure> failure{};
};

// Decodes a frame without its size prefix. Only the `offered` APIs and versions are accepted; they come from
// offered_apis(). Like Kafka, the decoder ignores unknown tagged fields, and bytes after the end of the request.
DecodedRequest decode(std::string_view frame, std::span<const OfferedApi> offered);
// Accepts every supported version.
DecodedRequest decode(std::string_view frame);

// Returns the frame, with its size prefix, that answers the request with this header. The response must belong to the
// header's API, and the version must be supported. The exception is an ApiVersionsResponse with the error
// unsupported_version, which is always encoded in version 0 (KIP-511). Strings are cut at 32,767 bytes.
Bytes encode(const RequestHeader& header, Response response);

// The client's side of both functions. Again, only the encoded frame has a size prefix. decode_response returns nullopt
// if the frame is malformed or has another correlation id.
Bytes encode_request(RequestHeader header, Request request);
std::optional<Response> decode_response(const RequestHeader& header, std::string_view frame);

}  // namespace wire
