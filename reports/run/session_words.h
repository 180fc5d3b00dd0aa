// What a report says about a real application. It says "acknowledged" and "fetched", because the wire does not show
// what an application has sent or processed. For a plan without a session, the lists are empty.
#pragma once

#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/run/run.h"

namespace reports {

// "my-service → t, acks=1, client.id=sarama"
std::string real_client_text(const sim::Plan& plan, model::NodeId client);
// "my-service → t: 300 records on the wire, all acknowledged, 143 of them lost". Empty if the client did nothing.
std::string real_client_summary(const sim::Plan& plan, const sim::Outcome& outcome, model::NodeId client);
// The requests that were refused, what else happened to the application, and the checks on it.
std::vector<std::string> session_caveats(const sim::Plan& plan, const sim::Outcome& outcome);
// "143 records that b1 had acknowledged to my-service, which writes with acks=1"
std::string real_loss_text(const sim::Plan& plan, const sim::Outcome& outcome);
// Says that the command did not end by itself, for the line of the verdict. May be empty.
std::string command_stop_text(const sim::Plan& plan);
// Writes the member "session".
void write_session(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);
// The result that a session's file stores. Empty: the file has none, or the replay is exact.
std::string stored_result_text(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
