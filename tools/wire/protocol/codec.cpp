#include "tools/wire/protocol/codec.h"

#include <utility>

#include "model/base/ensure.h"
#include "tools/wire/protocol/layouts.h"

namespace wire {
namespace {

constexpr int kPrefixBytes = 4;

bool includes(VersionRange range, int version) { return range.min <= version && version <= range.max; }

// Returns the API's index in supported_apis(), Request and Response.
std::size_t index_of(ApiKey key) {
  const auto apis = supported_apis();
  std::size_t index = 0;
  while (index < apis.size() && apis[index].key != key) ++index;
  ENSURE(index < apis.size());
  return index;
}

template <typename Message, std::size_t kIndex = 0>
Message default_message(std::size_t index) {
  if constexpr (kIndex + 1 < std::variant_size_v<Message>) {
    if (index != kIndex) return default_message<Message, kIndex + 1>(index);
  }
  return Message(std::in_place_index<kIndex>);
}

void select_version(Stream& stream, ApiKey key, int version) {
  const SupportedApi& api = supported_apis()[index_of(key)];
  ENSURE(includes(api.versions, version));
  stream.set_version(version, version >= api.first_flexible_version);
}

// The tagged fields of the header come later, because only the API and its version say whether there are any.
void layout_header(Stream& stream, RequestHeader& header) {
  auto key = static_cast<std::int16_t>(header.api_key);
  std::optional<std::string> client_id = header.client_id;
  stream.field(key);
  stream.field(header.api_version);
  stream.field(header.correlation_id);
  stream.field(client_id);
  header.api_key = ApiKey{key};
  header.client_id = client_id.value_or("");
}

void layout_request(Stream& stream, const RequestHeader& header, Request& request) {
  ENSURE(request.index() == index_of(header.api_key));
  select_version(stream, header.api_key, header.api_version);
  stream.end_struct();
  std::visit([&stream](auto& message) { layout(stream, message); }, request);
}

void layout_response(Stream& stream, ApiKey key, int version, Response& response) {
  ENSURE(response.index() == index_of(key));
  select_version(stream, key, version);
  // A client must read this response before it knows the broker's versions, so its header never has tagged fields.
  if (key != ApiKey::api_versions) stream.end_struct();
  std::visit([&stream](auto& message) { layout(stream, message); }, response);
}

std::string name_and_version(const RequestHeader& header) {
  return api_name(header.api_key) + " version " + std::to_string(header.api_version);
}

std::optional<DecodeFailure> check_header(const ByteReader& input, const RequestHeader& header,
                                          std::span<const OfferedApi> offered) {
  using Kind = DecodeFailure::Kind;
  if (input.failed()) return DecodeFailure{Kind::malformed, "the request header is cut off"};
  for (const OfferedApi& api : offered) {
    if (api.key != header.api_key) continue;
    if (includes(api.versions, header.api_version)) return std::nullopt;
    return DecodeFailure{Kind::unsupported_version, name_and_version(header) + " is not supported"};
  }
  return DecodeFailure{Kind::unknown_api, api_name(header.api_key) + " is not supported"};
}

void set_size_prefix(Bytes& frame) {
  ENSURE(frame.size() <= INT32_MAX);
  overwrite_integer(frame, 0, std::ssize(frame) - kPrefixBytes, kPrefixBytes);
}

}  // namespace

DecodedRequest decode(std::string_view frame, std::span<const OfferedApi> offered) {
  ByteReader input(frame);
  Stream stream(input);
  RequestHeader header;
  layout_header(stream, header);
  const std::optional<DecodeFailure> refusal = check_header(input, header, offered);
  DecodedRequest decoded{header, default_message<Request>(refusal ? 0 : index_of(header.api_key)), refusal};
  if (refusal) return decoded;
  layout_request(stream, header, decoded.request);
  if (input.failed()) {
    decoded.failure = {DecodeFailure::Kind::malformed, name_and_version(header) + ": " + input.failure()};
  }
  return decoded;
}

DecodedRequest decode(std::string_view frame) {
  std::vector<OfferedApi> all;
  for (const SupportedApi& api : supported_apis()) all.push_back({api.key, api.versions});
  return decode(frame, all);
}

Bytes encode(const RequestHeader& header, Response response) {
  const auto* versions = std::get_if<ApiVersionsResponse>(&response);
  const bool refuses_version = versions != nullptr && versions->error_code == ErrorCode::unsupported_version;
  Bytes frame(kPrefixBytes, '\0');
  append_integer(frame, header.correlation_id, 4);
  Stream stream(frame);
  layout_response(stream, header.api_key, refuses_version ? 0 : header.api_version, response);
  set_size_prefix(frame);
  return frame;
}

Bytes encode_request(RequestHeader header, Request request) {
  Bytes frame(kPrefixBytes, '\0');
  Stream stream(frame);
  layout_header(stream, header);
  layout_request(stream, header, request);
  set_size_prefix(frame);
  return frame;
}

std::optional<Response> decode_response(const RequestHeader& header, std::string_view frame) {
  ByteReader input(frame);
  if (input.integer(4) != header.correlation_id) return std::nullopt;
  const bool refuses_version =
      header.api_key == ApiKey::api_versions &&
      static_cast<ErrorCode>(ByteReader(input.rest()).integer(2)) == ErrorCode::unsupported_version;
  Stream stream(input);
  auto response = default_message<Response>(index_of(header.api_key));
  layout_response(stream, header.api_key, refuses_version ? 0 : header.api_version, response);
  if (input.failed()) return std::nullopt;
  return response;
}

}  // namespace wire
