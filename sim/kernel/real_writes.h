// Turns the Produce requests of a finished session into the facts and reports of producers. The wire shows attempts,
// whereas the ledger needs one beginning and one outcome for each record:
// - A record is due when it first appears. After a fault, its timestamp shows how long it has waited in the client.
// - A record has failed if its last attempt failed, and the writer or its successor went on with other records.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "model/client/reports.h"
#include "sim/kernel/session.h"

namespace sim {

struct Engine;

// Gives the observer a report of the application, or of one of its writers.
void report_for(Engine& engine, model::NodeId client, const model::ClientReport& report);

class RealWrites {
 public:
  explicit RealWrites(const Session& session);

  // `input` is an index into Session::inputs. Without an answer, the connection has closed.
  void on_request(Engine& engine, std::size_t input, const model::ConnectionId& via);
  void on_outcome(Engine& engine, std::size_t input, const model::ProduceResponse* answer);
  void on_broken(Time at, const model::ConnectionId& via);
  void on_fault(Time at) { first_fault_ = std::min(first_fault_.value_or(at), at); }
  void on_application_end(Engine& engine);

 private:
  using StreamKey = std::pair<model::NodeId, model::PartitionId>;
  // Records that are together in every attempt. A piece ends where the next one begins.
  struct Piece {
    std::int32_t attempts = 0;                    // that have no outcome yet, including those to come
    bool is_decided = false, is_implied = false;  // Sequel::implied
  };
  struct Stream {
    std::map<std::int32_t, Piece> pieces;  // by first index; the last one is empty
    std::int32_t sent = 0;                 // the end of the indexes that have appeared
    model::ConnectionId via;               // of the last attempt
    Time last_written{INT64_MIN};
    std::vector<std::pair<std::int32_t, std::int32_t>> implied;  // first indexes and counts, until the next success
    // The pace of new records. A pause of over two seconds begins a new steady period.
    Time steady_since, last_new;
    model::Duration longest_pause;
  };
  struct Writer {
    std::int32_t records = 0;   // that have appeared
    Time last_new;              // when its last new records will appear
    model::Duration usual_age;  // before the first fault, for example because of linger.ms
  };

  void add_records(Engine& engine, const model::ProduceData& data, model::Duration age);
  void decide(Engine& engine, Time sent, const model::ProduceData& data, const model::ProduceResult& result);
  void end_silences(Engine& engine, const model::ProduceData& written);
  void obstruct(Time at, const StreamKey& key);

  std::map<StreamKey, Stream> streams_;
  std::map<model::NodeId, Writer> writers_;
  // A client may replace its writer after an error, by taking a new producer id.
  std::map<model::PartitionId, Time> last_successor_;  // when the last writer will begin in a partition
  std::map<StreamKey, Time> silent_since_;
  std::optional<Time> first_fault_;
};

}  // namespace sim
