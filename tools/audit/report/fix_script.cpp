#include "tools/audit/report/fix_script.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <utility>

namespace reports {
namespace {

// A tool's output is assigned before it is searched, because `set -e` does not notice a failure inside a pipeline.
constexpr const char* kScriptFunctions = R"sh(
stop() { echo "Stopped, because $1. Audit the cluster again." >&2; exit 1; }
wait_while() {
  pattern=$1; shift
  while :; do
    state=$("$@")
    echo "$state" | grep -E "$pattern" || break
    sleep 10
  done
}
wait_for_health() {
  wait_while 'Partition:' topics --describe --unavailable-partitions
  wait_while 'ing Replicas:' topics --describe
  wait_while 'Partition:' topics --describe --under-replicated-partitions
}
# Sets $replicas to one line "PARTITION REPLICAS" for each partition, and $fewest, $most and $minimum.
look_at() {
  case $1 in -*) state=$(topics --describe --topic="$1") ;; *) state=$(topics --describe --topic "$1") ;; esac
  state=$(echo "$state" | sed 's/Topic: */Topic: /' | awk -v topic="$1" '$2 == topic ""')
  replicas=$(echo "$state" | sed -n 's/.*Partition: *\([0-9]*\).*Replicas: *\([0-9,]*\).*Isr:.*/\1 \2/p')
  [ -n "$replicas" ] || stop "the cluster does not show $1"
  counts=$(echo "$replicas" | awk -F, '{ print NF }' | sort -n)
  fewest=$(echo "$counts" | head -n 1) most=$(echo "$counts" | tail -n 1)
  minimum=$(echo "$state" | sed -n 's/.*min\.insync\.replicas=\([0-9]*\).*/\1/p')
}
)sh";

constexpr const char* kThrottleFunctions = R"sh(# expect_replicas TOPIC PARTITION AUDITED NEW
expect_replicas() { echo "$replicas" | grep -qx -e "$2 $3" -e "$2 $4" || stop "$1-$2 has other replicas now"; }
# Kafka's tool deletes all throttles at the end, so $throttles keeps one line "TYPE NAME KEY VALUE" for each.
save_throttles() {
  state=$(configs --describe --entity-type brokers && configs --describe --entity-type topics)
  throttles=$(echo "$state" | tr -d "'" | sed 's/ sensitive=.*//' | awk '
    match($0, /onfigs for (broker|topic)s? [^ ]+/) {
      split(substr($0, RSTART), word, " "); name = word[4]; type = word[3] ~ /^topic/ ? "topics" : "brokers"
    }
    type == "topics" || name ~ /^[0-9]+$/ {
      while (match($0, /[a-z.]+(throttled\.(rate|replicas)|dirs\.io\.max\.bytes\.per\.second)=[0-9:,]*[0-9*]/)) {
        split(substr($0, RSTART, RLENGTH), setting, "="); $0 = substr($0, RSTART + RLENGTH)
        print type, name, setting[1], (setting[2] ~ /,/ ? "[" setting[2] "]" : setting[2])
      }
    }')
  rate=$(echo "$throttles" | awk -v r="$1" '$3 ~ /rate$/ && $4 > 0 && $4 < r + 0 { r = $4 } END { print r }')
}
restore_throttles() {
  echo "$throttles" | while read -r type name key value; do
    [ -z "$key" ] || configs --alter --entity-type "$type" --entity-name "$name" --add-config "$key=$value" </dev/null
  done
  throttles=
}
# The old minimum would stop the writes to a partition that is still being copied.
restore_after_failure() {
  restore_throttles
  state=$(topics --describe)
  if echo "$state" | grep 'ing Replicas:'; then
    echo "A reassignment is still running. Its throttle stays${pins:+, and these minimums are not restored:$pins}." >&2
    return
  fi
  for pin in $pins; do
    configs --alter --entity-type topics --entity-name "${pin%=*}" --add-config "min.insync.replicas=${pin#*=}"
  done
}
pins='' throttles=''
trap '[ $? -eq 0 ] || { restore_after_failure; exit 1; }' EXIT
trap 'exit 1' HUP INT TERM
)sh";

// The name of a topic needs no quotes.
std::string reassignment_lines(const sim::FixStep& step, std::string command) {
  std::string text, topic;
  for (const sim::Reassignment& move : step.moves) {
    if (std::exchange(topic, move.topic) != move.topic) text += "look_at " + topic + "\n";
    text += fmt::format("expect_replicas {} {} {} {}\n", topic, move.partition, fmt::join(move.before, ","),
                        fmt::join(move.replicas, ","));
  }
  const std::string rate = fmt::format(" --throttle {}", step.throttle);
  command.replace(command.find(rate), rate.size(), R"( --throttle "$rate")");
  return text + fmt::format("save_throttles {}\n{}\n", step.throttle, command);
}

// A broker can answer with old replicas for a moment, so only the second such answer is final.
std::string verification_lines(const std::string& command) {
  return fmt::format(R"sh(verify() {{ wait_while 'in progress' {}; }}
has_failed() {{ echo "$state" | grep -E 'rather than| failed$'; }}
verify
if has_failed; then sleep 10; verify; fi
if has_failed; then stop 'the reassignment was cancelled or has failed'; fi
restore_throttles
)sh",
                     command);
}

// `is_pinned`: the procedure has lowered the topic's minimum itself, and now writes the operator's value again.
std::string minimum_checks(const sim::FixStep& step, const std::string& value, bool is_pinned) {
  return fmt::format(R"sh(look_at {0}
[ "$fewest" -{2} {1} ] || stop '{0} has too few replicas for min.insync.replicas={1}'
[ "${{minimum:-1}}" -le {1} ] || stop '{0} has a higher min.insync.replicas now'
)sh",
                     step.topic, value, is_pinned ? "ge" : "gt");
}

std::string default_check(const std::string& value) {
  return fmt::format(R"sh(state=$(configs --describe --all --entity-type brokers)
if echo "$state" | grep '^ *min\.insync\.replicas=' | grep -v '^ *min\.insync\.replicas={} '; then
  stop 'the brokers have another min.insync.replicas now'
fi
)sh",
                     value);
}

}  // namespace

std::string script_of(const sim::Fix& fix, const std::vector<ShellStep>& steps, const ScriptTools& tools) {
  using enum sim::FixStep::Kind;
  std::string text =
      fmt::format("# {}\nset -e\ntopics() {{ {} \"$@\"; }}\nconfigs() {{ {} \"$@\"; }}{}{}", advice_of(fix),
                  tools.topics, tools.configs, kScriptFunctions, fix.reassignments.empty() ? "" : kThrottleFunctions);
  std::set<std::string> pinned;
  const sim::ConfirmedSteps confirmed = fix.procedure.confirmed();
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const sim::FixStep& step = confirmed.steps()[i];
    const ShellStep& shell = steps[i];
    // The functions do the work of these steps, with the state of their own time.
    if (step.kind < pin_min_isr || step.kind == restore_throttle) continue;
    text += shell.comment.empty() ? "\n" : "\n# " + shell.comment + "\n";
    if (step.kind != upgrade && step.kind != await_moves) text += "wait_for_health\n";
    const auto minimum = step.configs.find("min.insync.replicas");
    if (step.kind == upgrade) {
      text += fmt::format("echo '{} Then delete this line, and run the file again.'; exit\n", shell.comment);
    } else if (step.kind == reassign) {
      text += reassignment_lines(step, shell.command);
    } else if (step.kind == await_moves) {
      text += verification_lines(shell.command);
    } else if (step.kind == pin_min_isr) {
      pinned.insert(step.topic);
      text += fmt::format(
          "look_at {0}\nif [ \"$most\" -eq {1} ]; then\n  pins=\"$pins {0}=${{minimum:-{1}}}\"\n  {2}\nfi\n",
          step.topic, minimum->second, shell.command);
    } else if (step.kind == set_default_min_isr) {
      text += default_check(minimum->second) + shell.command + "\n";
    } else {
      if (minimum != step.configs.end()) text += minimum_checks(step, minimum->second, pinned.contains(step.topic));
      text += shell.command + "\n";
    }
  }
  return text;
}

}  // namespace reports
