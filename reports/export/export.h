// A run in the formats of other programs. All of them tell the same run; each says what it leaves out.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

// Gets an output in parts, in order. The output of a large run has hundreds of megabytes.
using TextSink = std::function<void(std::string_view)>;

// ShiViz (https://bestchai.bitbucket.io/shiviz/): the expression that reads the log, an empty line, then two lines a
// step, "host {vector clock}" and what happened. Steps that told no notable fact are left out; what they knew of
// others is handed on, so that the clocks order the steps that are there. Faults are a host of their own.
void write_shiviz(const sim::Plan& plan, const sim::CausalRun& run, const TextSink& sink);

// Trace events as JSON, for https://ui.perfetto.dev or chrome://tracing: a process for each node, its steps on the
// first track and its roles on others, a message as a flow from the step that sent it, faults as instants. Times count
// from the begin of the boot; "otherData" says where the scenario's 0 is.
void write_perfetto(const sim::Plan& plan, const sim::CausalRun& run, const TextSink& sink);

// A sequence diagram of the steps after the boot that told something notable, with the messages that brought them,
// at most kMermaidSteps of them; how many are left out is said in the diagram.
inline constexpr std::size_t kMermaidSteps = 100;
std::string mermaid_of_run(const sim::Plan& plan, const sim::CausalRun& run);

// Every fact, a row each: event,t_us,node,fact,fields. RFC 4180; `fields` are key=value, separated by "; ".
// It runs the plan, and writes each row at once.
void write_csv(const sim::Plan& plan, const TextSink& sink);

}  // namespace reports
