#include "cli/arguments/inputs.h"

#include <string>
#include <vector>

#include "cli/paths.h"

namespace cli {
namespace {

// A program in a build folder is run by the wrapper at the root of the sources, and two builds of the same sources
// print the same.
std::string program_of(std::string_view called) {
  if (called.find('/') == std::string_view::npos) return "fencepost";
  return std::string(called.ends_with("/cli/fencepost") ? "./fencepost" : called);
}

}  // namespace

void set_program(CommandLine& line, std::string_view called) {
  const std::string program = program_of(called);
  for (RunArguments* run : {&line.run, &line.compare.run, &line.test.run, &line.why.run, &line.step.run, &line.diff.a,
                            &line.diff.b, &line.export_run.run, &line.report.run, &line.lab.run, &line.audit.run,
                            &line.find.run, &line.shrink.run, &line.merge.run}) {
    run->program = program;
  }
  line.list.program = line.create.program = program;
}

void find_inputs(CommandLine& line) {
  for (std::vector<std::string>* files :
       {&line.run.files, &line.compare.run.files, &line.compare.b.files, &line.why.run.files, &line.step.run.files,
        &line.diff.a.files, &line.diff.b.files, &line.export_run.run.files, &line.report.run.files,
        &line.test.run.files, &line.validate.files, &line.audit.run.files, &line.find.run.files,
        &line.shrink.run.files}) {
    for (std::string& file : *files) file = scenario_named(file);
  }
  for (std::string& file : line.conform.files) file = recording_named(file);
}

}  // namespace cli
