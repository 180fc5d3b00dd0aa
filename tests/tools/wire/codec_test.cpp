#include "tools/wire/protocol/codec.h"

#include <doctest/doctest.h>

#include <string>

#include "tests/support/tools/wire/properties.h"
#include "tests/support/tools/wire/samples.h"
#include "tools/wire/protocol/bytes.h"

namespace codec_test {

using namespace wire;

using Kind = DecodeFailure::Kind;

Bytes with_size(const Bytes& frame) {
  Bytes prefix;
  append_integer(prefix, std::ssize(frame), 4);
  return prefix + frame;
}

template <typename Message>
Bytes frame_of(ApiKey key, std::int16_t version, const Message& request) {
  return encode_request({key, version, 7, "c"}, request).substr(4);
}

template <typename Message>
Message as_received(ApiKey key, std::int16_t version, const Message& response) {
  const RequestHeader header{key, version};
  return std::get<Message>(decode_response(header, encode(header, response).substr(4)).value());
}

std::string refusal(const Bytes& frame) { return decode(frame).failure.value_or(DecodeFailure{}).reason; }

TEST_CASE("every version of every message has the same bytes as in Kafka's Java classes") {
  const auto frames = wire_samples("java_frames.txt");
  for (const SupportedApi& api : supported_apis()) {
    for (std::int16_t version = api.versions.min; version <= api.versions.max; ++version) {
      const std::string suffix = "/" + std::to_string(static_cast<int>(api.key)) + "/" + std::to_string(version);
      CAPTURE(suffix);
      const Bytes& request = frames.at(api_name(api.key) + "Request" + suffix);
      const Bytes& response = frames.at(api_name(api.key) + "Response" + suffix);
      const DecodedRequest decoded = decode(request);
      REQUIRE(!decoded.failure);
      CHECK(encode_request(decoded.header, decoded.request) == with_size(request));
      CHECK(encode(decoded.header, decode_response(decoded.header, response).value()) == with_size(response));
    }
  }
}

TEST_CASE("a request that is cut off anywhere is malformed") {
  for (const auto& [name, frame] : wire_samples("java_frames.txt")) {
    if (name.find("Request") == std::string::npos) continue;
    for (std::size_t size = 0; size < frame.size(); ++size) {
      REQUIRE(decode(frame.substr(0, size)).failure.value().kind == Kind::malformed);
    }
  }
}

TEST_CASE("an API or a version that is not offered is refused by name") {
  Bytes frame = frame_of(ApiKey::fetch, 16, FetchRequest{});
  const DecodedRequest too_new = decode(frame, offered_apis(model::release_of("3.6").value()));
  CHECK(too_new.failure.value().kind == Kind::unsupported_version);
  CHECK(too_new.failure.value().reason == "Fetch version 16 is not supported");
  CHECK(too_new.header.correlation_id == 7);
  frame[1] = 24;
  CHECK(decode(frame).failure.value().kind == Kind::unknown_api);
  CHECK(refusal(frame) == "AddPartitionsToTxn is not supported");
}

TEST_CASE("an unsupported version of ApiVersions is answered in version 0") {
  const ApiVersionsResponse response{.error_code = ErrorCode::unsupported_version};
  REQUIRE(encode({ApiKey::api_versions, 3, 7}, response) == with_size(Bytes("\0\0\0\7\0\x23\0\0\0\0", 10)));
  CHECK(as_received(ApiKey::api_versions, 99, response).error_code == response.error_code);
}

TEST_CASE("the limit on array elements applies to the whole request") {
  ListGroupsRequest request{.types_filter = {"classic"}};
  request.states_filter.resize(kMaxArrayElements - 1);
  const Bytes frame = frame_of(ApiKey::list_groups, 5, request);
  CHECK(refusal(frame).empty());
  CHECK(refusal(frame.substr(0, 100)) == "ListGroups version 5: an array is cut off");
  request.types_filter.emplace_back();
  CHECK(refusal(frame_of(ApiKey::list_groups, 5, request)) ==
        "ListGroups version 5: the arrays have too many elements");
}

TEST_CASE("an empty list means all topics only in Metadata version 0") {
  MetadataRequest request;
  request.topics.emplace();
  CHECK(!std::get<MetadataRequest>(decode(frame_of(ApiKey::metadata, 0, request)).request).topics.has_value());
  CHECK(std::get<MetadataRequest>(decode(frame_of(ApiKey::metadata, 1, request)).request).topics.has_value());
}

TEST_CASE("an error moves to the field that an old version has for it") {
  const ErrorCode error = ErrorCode::not_coordinator;
  CHECK(as_received(ApiKey::leave_group, 2, LeaveGroupResponse{.members = {{.error_code = error}}}).error_code ==
        error);
  OffsetFetchResponse offsets{.groups = {{.error_code = error}}};
  offsets.groups[0].topics.emplace_back().partitions.emplace_back();
  CHECK(as_received(ApiKey::offset_fetch, 1, offsets).groups.at(0).topics.at(0).partitions.at(0).error_code == error);
}

TEST_CASE("leader hints are sent only in the versions that have them") {
  const FetchResponse response{.node_endpoints = {{.node_id = 2}}};
  CHECK(as_received(ApiKey::fetch, 16, response).node_endpoints.at(0).node_id == 2);
  CHECK(encode({ApiKey::fetch, 15}, response) == encode({ApiKey::fetch, 15}, FetchResponse{}));
}

TEST_CASE("a damaged request is refused or decoded consistently") {
  sim::Dice dice(1);
  for (const auto& [name, frame] : wire_samples("java_frames.txt")) {
    if (name.find("Request") == std::string::npos) continue;
    for (int i = 0; i < 100; ++i) REQUIRE(is_refused_or_round_trips(with_damaged_bytes(frame, dice)));
  }
}

}  // namespace codec_test
