#include "tools/wire/protocol/refused_apis.h"

#include <algorithm>
#include <array>

#include "tools/wire/protocol/bytes.h"
#include "tools/wire/protocol/stream.h"

namespace wire {
namespace {

// Reads a request and writes its answer side by side.
struct Refuser {
  ByteReader& input;
  Stream in, out;
  std::string message;

  template <typename Field>
  Field read() {
    Field value{};
    in.field(value);
    return value;
  }
  template <typename Field>
  void write(Field value) {
    out.field(value);
  }
  template <typename Field>
  void copy() {
    write(read<Field>());
  }
  void error() { write(ErrorCode::unsupported_version); }
  void error_with_message() {
    error();
    write(message);
  }
  void empty_list() { write(std::vector<std::int32_t>{}); }
  void read_list(bool is_answered, const std::function<void()>& element) {
    std::vector<char> entries;
    in.array_or_null(entries);
    if (is_answered) out.array(entries);
    for (std::size_t i = 0; i < entries.size() && !input.failed(); ++i) {
      element();
      in.end_struct();
      if (is_answered) out.end_struct();
    }
  }
};

void refuse_names(Refuser& r) {
  r.read_list(true, [&] {
    r.copy<std::string>();
    r.error();
  });
}

void refuse_deleted_records(Refuser& r) {
  r.read_list(true, [&] {
    r.copy<std::string>();
    r.read_list(true, [&] {
      r.copy<std::int32_t>();
      r.read<std::int64_t>();
      r.write(std::int64_t{-1});
      r.error();
    });
  });
}

void refuse_new_partitions(Refuser& r) {
  r.read_list(true, [&] {
    r.copy<std::string>();
    r.read<std::int32_t>();
    r.read_list(false, [&] { r.read<std::vector<std::int32_t>>(); });
    r.error_with_message();
  });
}

template <bool kIsIncremental>
void refuse_configs(Refuser& r) {
  r.read_list(true, [&] {
    r.error_with_message();
    r.copy<std::int8_t>();
    r.copy<std::string>();
    r.read_list(false, [&] {
      r.read<std::string>();
      if (kIsIncremental) r.read<std::int8_t>();
      r.read<std::optional<std::string>>();
    });
  });
}

template <bool kListsMatches>
void refuse_acls(Refuser& r) {
  r.read_list(true, [&] {
    r.read<std::int64_t>();  // an entry is longer, but only the number of entries matters
    r.error_with_message();
    if (kListsMatches) r.empty_list();
  });
}

void refuse_reassignments(Refuser& r) {
  r.read<std::int32_t>();
  r.error_with_message();
  r.read_list(true, [&] {
    r.copy<std::string>();
    r.read_list(true, [&] {
      r.copy<std::int32_t>();
      std::vector<std::int32_t> replicas;
      for (std::int32_t& replica : r.in.array_or_null(replicas)) r.in.field(replica);
      r.error_with_message();
    });
  });
}

void refuse_whole(Refuser& r) {
  r.error_with_message();
  r.empty_list();
}

template <int kLists>
void refuse_without_message(Refuser& r) {
  r.error();
  for (int i = 0; i < kLists; ++i) r.empty_list();
}

struct RefusedApi {
  OfferedApi offer;
  std::string_view since;    // the first release with all of these versions
  void (*refuse)(Refuser&);  // writes what follows the throttle time
  bool is_flexible = false;
};

constexpr ApiKey kOffsetDelete{47};  // its error comes before the throttle time
constexpr auto kRefusedApis = std::to_array<RefusedApi>({
    {{ApiKey{21}, {0, 1}}, "2.0.0", refuse_deleted_records},           // DeleteRecords
    {{ApiKey{29}, {0, 1}}, "2.0.0", refuse_whole},                     // DescribeAcls
    {{ApiKey{30}, {0, 1}}, "2.0.0", refuse_acls<false>},               // CreateAcls
    {{ApiKey{31}, {0, 1}}, "2.0.0", refuse_acls<true>},                // DeleteAcls
    {{ApiKey{33}, {0, 1}}, "2.0.0", refuse_configs<false>},            // AlterConfigs
    {{ApiKey{35}, {3, 4}}, "3.3.0", refuse_without_message<1>, true},  // DescribeLogDirs
    {{ApiKey{37}, {0, 1}}, "2.0.0", refuse_new_partitions},            // CreatePartitions
    {{ApiKey{42}, {0, 1}}, "2.0.0", refuse_names},                     // DeleteGroups
    {{ApiKey{44}, {0, 0}}, "2.3.0", refuse_configs<true>},             // IncrementalAlterConfigs
    {{ApiKey{45}, {0, 0}}, "2.4.0", refuse_reassignments, true},       // AlterPartitionReassignments
    {{kOffsetDelete, {0, 0}}, "2.4.0", [](Refuser& r) { r.empty_list(); }},
    {{ApiKey{48}, {0, 0}}, "2.6.0", refuse_whole},                     // DescribeClientQuotas
    {{ApiKey{50}, {0, 0}}, "2.7.0", refuse_whole, true},               // DescribeUserScramCredentials
    {{ApiKey{66}, {0, 0}}, "3.0.0", refuse_without_message<2>, true},  // ListTransactions
});

}  // namespace

std::vector<OfferedApi> refused_apis(const model::Release& release) {
  std::vector<OfferedApi> offered;
  for (const RefusedApi& api : kRefusedApis) {
    if (model::release_of(api.since).value() <= release) offered.push_back(api.offer);
  }
  return offered;
}

bool is_administrative(ApiKey api) {
  constexpr std::array kKeys{15, 16, 20, 21, 29, 30, 31, 32, 33, 34, 35, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48,
                             49, 50, 51, 55, 57, 60, 61, 64, 65, 66, 69, 71, 72, 74, 75, 77, 80, 81, 89, 90, 91, 92};
  return std::ranges::binary_search(kKeys, static_cast<int>(api));
}

bool is_dispensable(ApiKey api, std::string_view frame) {
  // Kafka Streams purges its repartition topics with DeleteRecords, and only logs a failure.
  if (api == ApiKey{21}) return frame.find("-repartition") != std::string_view::npos;
  // kafka-topics describes a topic without ListPartitionReassignments. Admin falls back from ConsumerGroupDescribe and
  // DescribeTopicPartitions to older requests. GetTelemetrySubscriptions and PushTelemetry only report metrics.
  constexpr std::array kKeys{46, 69, 71, 72, 75};
  return std::ranges::binary_search(kKeys, static_cast<int>(api));
}

Bytes refusal_of(const RequestHeader& header, std::string_view frame, const std::string& message) {
  for (const RefusedApi& api : kRefusedApis) {
    const VersionRange versions = api.offer.versions;
    if (api.offer.key != header.api_key || header.api_version < versions.min || header.api_version > versions.max)
      continue;
    ByteReader input(frame);
    Bytes answer(4, '\0');
    Refuser r{input, Stream(input), Stream(answer), message};
    r.read<std::int32_t>();  // the key and the version
    r.copy<std::int32_t>();  // the correlation id
    r.read<std::optional<std::string>>();
    for (Stream* stream : {&r.in, &r.out}) {
      stream->set_version(header.api_version, api.is_flexible);
      stream->end_struct();
    }
    if (header.api_key == kOffsetDelete) r.error();
    r.write(std::int32_t{0});
    api.refuse(r);
    r.out.end_struct();
    overwrite_integer(answer, 0, std::ssize(answer) - 4, 4);
    if (!input.failed()) return answer;
  }
  return "";
}

}  // namespace wire
