// A cluster as a scenario is to show it: brokers and controllers by Kafka's ids, what they are set to, and what has to
// be said about it.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/plan/layout.h"

namespace scenarios {

struct SketchSetting {
  std::string key;
  std::string value;       // as in a properties file
  bool is_quoted = false;  // in JSON
};
struct SketchTopic {
  std::string name;
  std::vector<std::vector<std::int32_t>> partitions;  // replicas, the preferred leader first
  std::vector<SketchSetting> config;
  std::string holds{};  // "1GB"; empty: no data
  // The partitions that start with another ISR than all their running replicas: the number of each, ascending, and its
  // ISR, the leader first. An ISR is not empty and has only replicas of its partition.
  std::vector<std::pair<std::int32_t, std::vector<std::int32_t>>> isr{};
};
using SketchRack = Rack;
struct ClusterSketch {
  bool is_kraft = false;
  std::string version;
  std::string version_note;               // about it
  std::vector<std::int32_t> brokers;      // all, ascending
  std::vector<std::int32_t> controllers;  // those of their own, ascending
  std::vector<std::int32_t> combined;     // brokers that are controllers as well
  // In these two lists, an id that is both among `brokers` and among `controllers` means the broker.
  std::vector<std::int32_t> down;       // brokers and controllers that do not run at the start
  std::vector<std::int32_t> ephemeral;  // brokers and controllers that lose their disk whenever they stop
  std::vector<SketchSetting> config;
  std::vector<std::pair<std::int32_t, std::vector<SketchSetting>>> per_broker;
  std::vector<SketchRack> racks;
  std::vector<SketchTopic> topics;  // at least one, with at least one partition
  std::string network;              // "1Gbit/s"; empty: no limit
  std::int64_t other_partitions = 0;
  std::string others_note;
  std::vector<std::string> notes;  // each a paragraph of the scenario's note
};

}  // namespace scenarios
