// The list of commands. Each is defined in its own cmd_NAME.cpp, together with its options and its help.
#pragma once

#include <array>

#include "cli/arguments/command.h"

namespace cli {

extern const Command kRunCommand, kTestCommand, kServeCommand, kTwiceCommand, kNewCommand, kListCommand,
    kValidateCommand, kAuditCommand, kCompareCommand, kFindCommand, kShrinkCommand, kMergeCommand, kWhyCommand,
    kStepCommand, kDiffCommand, kReportCommand, kPlaygroundCommand, kExportCommand, kConformCommand, kRehearseCommand,
    kLabCommand, kDescribeCommand, kSchemaCommand, kCompletionCommand;

// In the order of `fencepost --help`.
inline constexpr std::array kCommands{
    &kRunCommand,      &kTestCommand,   &kFindCommand,       &kWhyCommand,      &kAuditCommand,   &kCompareCommand,
    &kServeCommand,    &kNewCommand,    &kListCommand,       &kValidateCommand, &kShrinkCommand,  &kStepCommand,
    &kDiffCommand,     &kReportCommand, &kExportCommand,     &kMergeCommand,    &kLabCommand,     &kPlaygroundCommand,
    &kDescribeCommand, &kSchemaCommand, &kCompletionCommand, &kRehearseCommand, &kConformCommand, &kTwiceCommand};

}  // namespace cli
