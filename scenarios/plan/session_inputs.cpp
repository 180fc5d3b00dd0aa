#include "scenarios/plan/session_inputs.h"

#include <algorithm>

#include "scenarios/json/text_parts.h"
#include "scenarios/plan/plan_reader.h"

namespace scenarios {
namespace {

using SessionStep = sim::SessionInput::Kind;

constexpr std::string_view kSessionDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr auto kFirstRequestKind = static_cast<std::int64_t>(SessionStep::request);

// The order is part of the format.
const std::vector<model::Body>& saved_requests() {
  using namespace model;
  static const std::vector<Body> kRequests{
      ProduceRequest{},      FetchRequest{},       ListOffsetsRequest{},    OffsetsForLeaderEpochRequest{},
      DescribeRequest{},     ApiVersionsRequest{}, InitProducerIdRequest{}, FindCoordinatorRequest{},
      JoinGroupRequest{},    SyncGroupRequest{},   HeartbeatRequest{},      LeaveGroupRequest{},
      OffsetCommitRequest{}, OffsetFetchRequest{}};
  return kRequests;
}

// Lists the fields of an input once, for writing and for reading. The model trusts its messages, so reading checks
// every field that the model uses as an index or as a time.
struct InputFields {
  const model::ClusterConfig& config;
  std::vector<std::int64_t>& numbers;
  bool reads = false, is_good = true;
  std::size_t next = 0;

  std::int64_t pass(std::int64_t value, std::int64_t least, std::int64_t most) {
    if (!reads) return numbers.emplace_back(value);
    is_good = is_good && next < numbers.size() && least <= numbers[next] && numbers[next] <= most;
    return is_good ? numbers[next++] : least;
  }
  template <typename T>
  void number(T& value, std::int64_t least = INT32_MIN, std::int64_t most = INT32_MAX) {
    value = static_cast<T>(pass(static_cast<std::int64_t>(value), least, most));
  }
  template <typename List>
  List& sized(List& list) {
    const auto size = static_cast<std::size_t>(pass(std::ssize(list), 0, std::ssize(numbers)));
    while (list.size() < size) list.emplace_back();
    return list;
  }
  void partition(model::PartitionId& id) { number(id, 0, std::ssize(config.partitions) - 1); }
  void offset(model::Offset& value) { number(value, INT64_MIN, INT64_MAX); }
  void time(model::Duration& value) { value = model::milliseconds(pass(value.us / 1'000, 0, INT32_MAX)); }
  void token(std::string& text) {
    const std::int64_t value = pass(whole_number<std::int64_t>(text).value_or(0), 0, INT32_MAX);
    text = value == 0 ? "" : std::to_string(value);
  }
  void member(model::MemberId& id) {
    id.client = pass(id.client == model::kNoNode ? 0 : 1, 0, 1) == 0 ? model::kNoNode : config.application;
    number(id.leader_epoch);
    number(id.number);
  }
  void sender(model::GroupSender& from) {
    const std::int64_t first = std::ssize(config.consumers);
    number(from.group, first, first + std::ssize(config.real_groups) - 1);
    if (is_good)
      from.offsets = config.real_groups[static_cast<std::size_t>(from.group) - config.consumers.size()].offsets;
    number(from.generation);
    member(from.member);
    token(from.group_instance_id);
  }

  void of(model::ProduceRequest& request) {
    number(request.acks, -1, 1);
    time(request.timeout);
    for (auto& [id, batch] : sized(request.partitions)) {
      partition(id);
      number(batch.producer, static_cast<std::int64_t>(config.machine_count()),
             static_cast<std::int64_t>(config.node_count()) - 1);
      number(batch.producer_epoch, -1, INT16_MAX);
      number(batch.first_sequence, -1);
      number(batch.first_value, 0, INT32_MAX / 2);
      number(batch.count, 1, INT32_MAX / 2);
      number(batch.payload.bytes, 1);
    }
  }
  void of(model::FetchRequest& request) {
    request.client = config.application;
    time(request.max_wait);
    number(request.min_bytes);
    number(request.max_bytes, 1);
    number(request.partition_max_bytes, 1);
    number(request.rack, static_cast<std::int64_t>(model::kForeignRack), std::ssize(config.racks) - 1);
    number(request.only_leader, 0, 1);
    for (model::FetchPartition& asked : sized(request.partitions)) {
      partition(asked.partition);
      number(asked.current_leader_epoch);
      number(asked.last_fetched_epoch);
      offset(asked.fetch_offset);
    }
  }
  void of(model::ListOffsetsRequest& request) {
    partition(request.partition);
    number(request.current_leader_epoch);
    number(request.earliest, 0, 1);
  }
  void of(model::OffsetsForLeaderEpochRequest& request) {
    for (model::EpochQuery& query : sized(request.partitions)) {
      partition(query.partition);
      number(query.current_leader_epoch);
      number(query.epoch);
    }
  }
  void of(model::DescribeRequest& request) {
    for (model::TopicId& topic : sized(request.topics)) number(topic, 0, std::ssize(config.topics) - 1);
  }
  void of(model::FindCoordinatorRequest& request) { partition(request.offsets); }
  void of(model::JoinGroupRequest& request) {
    sender(request.from);
    time(request.session_timeout);
    time(request.rebalance_timeout);
    token(request.subscription);
    for (std::string& protocol : sized(request.protocols)) token(protocol);
  }
  void of(model::SyncGroupRequest& request) {
    sender(request.from);
    for (model::MemberAssignment& given : sized(request.assignments)) {
      member(given.member);
      token(given.assignment);
    }
    if (!reads || next < numbers.size()) token(request.protocol);  // since format 3
  }
  void of(model::OffsetCommitRequest& request) {
    sender(request.from);
    for (model::CommittedOffset& committed : sized(request.offsets)) {
      partition(committed.partition);
      number(committed.leader_epoch);
      offset(committed.offset);
    }
  }
  template <typename Request>
  void of(Request& request) {
    if constexpr (requires { request.from.group; }) sender(request.from);
  }

  void of_input(sim::SessionInput& input) {
    if (input.kind == SessionStep::open) number(input.broker, 1, std::ssize(config.brokers));
    if (input.kind == SessionStep::create_topic || input.kind == SessionStep::elect) partition(input.partition);
    if (input.kind == SessionStep::elect) number(input.is_unclean, 0, 1);
    if (input.kind != SessionStep::request) return;
    number(input.client, 0);
    std::visit([this](auto& request) { this->of(request); }, input.request);
    if (const auto* produce = std::get_if<model::ProduceRequest>(&input.request))
      input.ages.resize(produce->partitions.size());
    for (model::Duration& age : input.ages) time(age);
  }
};

void append_digits(std::string& text, std::int64_t number) {
  auto rest = (static_cast<std::uint64_t>(number) << 1U) ^ (number < 0 ? UINT64_MAX : 0);
  for (; rest >= 32; rest >>= 5U) text += kSessionDigits[32 + rest % 32];
  text += kSessionDigits[rest];
}

struct DigitReader {
  std::string_view rest;
  bool is_good = true;

  std::int64_t take(std::int64_t least, std::int64_t most) {
    std::uint64_t bits = 0;
    std::size_t digit = 32;
    for (unsigned shift = 0; is_good && digit >= 32; shift += 5) {
      digit = rest.empty() || shift > 60 ? std::string_view::npos : kSessionDigits.find(rest.front());
      is_good = digit != std::string_view::npos;
      if (!is_good) break;
      rest.remove_prefix(1);
      bits |= std::uint64_t{digit % 32} << shift;
    }
    const auto number = static_cast<std::int64_t>((bits >> 1U) ^ (bits % 2 == 0 ? 0 : UINT64_MAX));
    is_good = is_good && least <= number && number <= most;
    return is_good ? number : least;
  }

  void take_differences(std::vector<std::int64_t>& numbers) {
    for (std::size_t i = 0; is_good && i < numbers.size(); ++i) {
      const auto difference = static_cast<std::uint64_t>(take(INT64_MIN, INT64_MAX));
      numbers[i] = static_cast<std::int64_t>(static_cast<std::uint64_t>(numbers[i]) + difference);
      if (difference == 0) i += static_cast<std::size_t>(take(0, static_cast<std::int64_t>(numbers.size() - i - 1)));
    }
  }
};

// The ledger numbers records in 32 bits, and expects no hole between them.
struct WrittenRecords {
  std::map<std::pair<model::NodeId, model::PartitionId>, std::int32_t> ends;
  std::int64_t total = 0;
};

bool fits_its_writers(const sim::SessionInput& input, const model::ClusterConfig& config, WrittenRecords& written) {
  const auto* produce = std::get_if<model::ProduceRequest>(&input.request);
  return produce == nullptr || std::ranges::all_of(produce->partitions, [&](const model::ProduceData& data) {
           const model::ProducerConfig& writer = config.producer(data.batch.producer);
           std::int32_t& end = written.ends[{data.batch.producer, data.partition}];
           written.total += data.batch.count;
           if (first_index(data.batch) > end || written.total > INT32_MAX) return false;
           end = std::max(end, end_index(data.batch));
           return writer.topic == config.partitions[index(data.partition)].topic && writer.acks == produce->acks;
         });
}

}  // namespace

void SessionInputWriter::add(sim::SessionInput input, model::Duration elapsed, const model::ClusterConfig& config) {
  auto kind = static_cast<std::int64_t>(input.kind);
  while (input.kind == SessionStep::request &&
         saved_requests().at(static_cast<std::size_t>(kind - kFirstRequestKind)).index() != input.request.index())
    ++kind;
  std::vector<std::int64_t> numbers;
  InputFields{config, numbers}.of_input(input);
  std::vector<std::int64_t>& before = previous_[{kind, input.connection}];
  before.resize(numbers.size());
  for (const std::int64_t head : {kind, std::int64_t{input.connection}, elapsed.us, std::int64_t{std::ssize(numbers)}})
    append_digits(text_, head);
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    append_digits(text_, static_cast<std::int64_t>(static_cast<std::uint64_t>(numbers[i]) -
                                                   static_cast<std::uint64_t>(before[i])));
    if (numbers[i] != before[i]) continue;
    std::int64_t zeros = 0;
    for (; i + 1 < numbers.size() && numbers[i + 1] == before[i + 1]; ++i) ++zeros;
    append_digits(text_, zeros);
  }
  ++inputs_;
  fields_ += numbers.size();
  before = std::move(numbers);
}

bool SessionInputWriter::is_nearly_full() const {
  return inputs_ > kSessionInputsMax / 10 * 9 || fields_ > kSessionFieldsMax / 10 * 9 ||
         text_.size() > kSessionTextBytesMax;
}

bool read_session_inputs(std::string_view text, const model::ClusterConfig& config, sim::Session& session) {
  DigitReader digits{text};
  PreviousFields previous;
  WrittenRecords written;
  sim::Time at{-session.lead_in.us};
  std::int64_t connections = 0, fields_left = kSessionFieldsMax;
  while (!digits.rest.empty()) {
    if (session.inputs.size() == kSessionInputsMax) return false;
    if (!session.inputs.empty() && session.inputs.back().kind == SessionStep::end) return false;
    const std::int64_t kind = digits.take(static_cast<std::int64_t>(SessionStep::elect),
                                          kFirstRequestKind + std::ssize(saved_requests()) - 1);
    sim::SessionInput input{static_cast<SessionStep>(std::min(kind, kFirstRequestKind))};
    if (input.kind == SessionStep::request)
      input.request = saved_requests()[static_cast<std::size_t>(kind - kFirstRequestKind)];
    input.connection =
        static_cast<std::uint32_t>(digits.take(input.kind == SessionStep::open ? connections : 0, connections));
    if (input.kind == SessionStep::open) ++connections;
    input.at = at = at + model::Duration{digits.take(0, kUntilMax.us)};
    std::vector<std::int64_t>& numbers = previous[{kind, input.connection}];
    numbers.resize(static_cast<std::size_t>(digits.take(0, std::min<std::int64_t>(fields_left, kSessionInputsMax))));
    fields_left -= std::ssize(numbers);
    digits.take_differences(numbers);
    InputFields fields{config, numbers, true, digits.is_good};
    fields.of_input(input);
    if (!fields.is_good || fields.next != numbers.size() || !fits_its_writers(input, config, written)) return false;
    session.inputs.push_back(std::move(input));
  }
  return true;
}

}  // namespace scenarios
