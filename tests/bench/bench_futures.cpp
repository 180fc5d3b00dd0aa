// A thousand futures of one beginning, from a snapshot and from the boot: `bench_futures SCENARIO...`. Each future is
// one failure of a second at most, and runs until the cluster has recovered.
#include <fmt/format.h>

#include "scenarios/json/json_value.h"
#include "scenarios/json/text_file.h"
#include "scenarios/loader.h"
#include "sim/search/futures.h"
#include "sim/search/space.h"
#include "tests/bench/times.h"

namespace {

void measure(const sim::Space& space, std::int64_t beginning_s) {
  constexpr std::size_t kFutures = 1'000;
  sim::Futures futures(space.plan, {}), without_snapshots(space.plan, {}, 0);
  double alone = 0, shared = 0;
  for (std::size_t i = 0; i < kFutures; ++i) {
    const sim::Failure& failure = space.failures[i % space.failures.size()];
    sim::Fault fault = failure.fault;
    fault.at = sim::Time{static_cast<std::int64_t>(i)} + model::seconds(beginning_s);
    if (failure.needs_repair || fault.lasts) fault.lasts = model::seconds(1);
    const sim::Schedule schedule{1, {fault}};
    const sim::Plan plan = sim::plan_in(space, schedule, false);
    const std::optional<sim::Time> may_end = sim::early_end(space, schedule, false);
    auto start = bench::seconds_now();
    const std::uint64_t fingerprint = without_snapshots.run(plan, may_end).outcome.fingerprint;
    alone += bench::seconds_since(start);
    start = bench::seconds_now();
    ENSURE(futures.run(plan, may_end).outcome.fingerprint == fingerprint);
    shared += bench::seconds_since(start);
  }
  fmt::print("| {} | {} s | {:.0f} | {:.0f} | {:.1f} |\n", space.plan.file, beginning_s, kFutures / alone,
             kFutures / shared, alone / shared);
}

}  // namespace

int main(int argc, char** argv) {
  fmt::print(
      "| scenario | failure at | runs a second from the boot | from a snapshot | ratio |\n|---|---:|---:|---:|---:|\n");
  for (int i = 1; i < argc; ++i) {
    const std::string text = scenarios::read_file(argv[i], scenarios::kTextBytesMax).value.value();
    const sim::Space space = sim::space_of(scenarios::load_scenario(argv[i], text).value.value(), {});
    for (const std::int64_t beginning_s : {5, 20, 60}) measure(space, beginning_s);
  }
}
