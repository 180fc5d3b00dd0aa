#include "sim/run/alike.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace sim {
namespace {

struct Course {
  Alike alone;
  model::NodeId leader = model::kNoNode;
  model::Hasher changes;
};

auto order_of(const Alike& alike) {
  return std::tuple(!alike.is_harmed, !alike.changed, alike.changed, alike.partition);
}

std::vector<Course> courses_of(const Plan& plan, const Outcome& outcome) {
  std::vector<Course> courses(plan.config.partitions.size());
  for (const RecordedFact& told : outcome.facts) {
    if (const auto* changed = std::get_if<model::PartitionStateChanged>(&told.fact)) {
      Course& course = courses[model::index(changed->partition)];
      const model::NodeId before = std::exchange(course.leader, changed->state.leader);
      if (told.at < Time{0}) continue;
      if (!course.alone.changed) course.alone.changed = told.at;
      course.changes.add(course.leader == model::kNoNode ? 0 : course.leader == before ? 1 : 2);
      course.changes.add(changed->state.isr.size());
    } else if (model::contains(model::kFindings, told.fact.index())) {
      if (const model::PartitionId* p = model::partition_of(told.fact))
        courses[model::index(*p)].alone.is_harmed = true;
    }
  }
  return courses;
}

}  // namespace

std::vector<Alike> alike_partitions(const Plan& plan, const Outcome& outcome) {
  std::vector<bool> has_clients(plan.config.topics.size());
  for (const model::ProducerConfig& producer : plan.config.producers) has_clients[model::index(producer.topic)] = true;
  for (const model::ConsumerConfig& consumer : plan.config.consumers) has_clients[model::index(consumer.topic)] = true;
  std::map<std::tuple<std::uint64_t, bool, bool>, Alike> groups;
  std::size_t p = 0;
  for (Course& course : courses_of(plan, outcome)) {
    const bool is_used = has_clients[model::index(plan.config.partitions[p].topic)];
    Alike& group = groups[{course.changes.value(), is_used, course.alone.is_harmed}];
    course.alone.partition = model::partition_id(p++);
    course.alone.count = ++group.count;
    if (group.count == 1 || order_of(course.alone) < order_of(group)) group = course.alone;
  }
  std::vector<Alike> all;
  for (const auto& entry : groups) all.push_back(entry.second);
  std::sort(all.begin(), all.end(), [](const Alike& a, const Alike& b) { return order_of(a) < order_of(b); });
  return all;
}

}  // namespace sim
