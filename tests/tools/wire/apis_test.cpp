#include "tools/wire/protocol/apis.h"

#include <doctest/doctest.h>

#include <string>

namespace apis_test {

using namespace wire;

std::string range_text(VersionRange range) { return std::to_string(range.min) + "-" + std::to_string(range.max); }

std::string offered(const char* release, ApiKey key) {
  for (const OfferedApi& api : offered_apis(model::release_of(release).value())) {
    if (api.key == key) return range_text(api.versions);
  }
  return "none";
}

TEST_CASE("a broker offers the versions that both its release and the codec have") {
  CHECK(offered("0.10.2", ApiKey::fetch) == "none");
  CHECK(offered("3.6", ApiKey::fetch) == "4-15");
  CHECK(offered("3.7.0", ApiKey::fetch) == "4-16");
  CHECK(offered("4.4", ApiKey::produce) == "0-13");
  CHECK(offered("4.0.0", ApiKey::join_group) == "2-9");
  CHECK(offered("4.0.1", ApiKey::join_group) == "0-9");
  CHECK(offered("2.7", ApiKey::delete_topics) == "0-5");
  CHECK(offered("4.4", ApiKey::delete_topics) == "1-6");
  CHECK(offered("2.3", ApiKey::list_partition_reassignments) == "none");
}

TEST_CASE("the codec falls short of Kafka 4.4 in two APIs") {
  std::string text;
  for (const Shortfall& shortfall : shortfalls(model::release_of("4.4").value())) {
    text +=
        shortfall.api + " " + range_text(shortfall.offered.value()) + " of " + range_text(shortfall.of_release) + ";";
  }
  CHECK(text == "ListOffsets 1-7 of 1-11;ApiVersions 0-4 of 0-5;");
}

TEST_CASE("every API key has a name") {
  CHECK(api_name(ApiKey{24}) == "AddPartitionsToTxn");
  CHECK(api_name(ApiKey{68}) == "ConsumerGroupHeartbeat");
  CHECK(api_name(ApiKey{95}) == "API 95");
  CHECK(api_name(ApiKey{-1}) == "API -1");
}

}  // namespace apis_test
