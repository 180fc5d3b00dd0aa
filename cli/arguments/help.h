// What `--help` says beyond the options.
#pragma once

#include <string>

namespace cli::help {

// All of them, with what they mean.
std::string exit_codes();

inline constexpr const char* kAbout =
    "Fencepost simulates a Kafka cluster: brokers, ZooKeeper, the controller and clients on a virtual\n"
    "clock, with the faults of a JSON scenario. The same scenario and seed always give the same run.";
inline constexpr const char* kFirstSteps =
    "\nFirst steps:\n"
    "  fencepost list                                          list the scenarios of the library\n"
    "  fencepost run scenarios/library/zombie-controller.json  run one and tell what happens\n"
    "  fencepost new mine && fencepost run mine.json           write a scenario of your own\n"
    "  fencepost audit --from server.properties                find the worst for your cluster\n"
    "  fencepost test scenarios/library                        run all of them, as CI does\n"
    "  fencepost COMMAND --help                                show options and examples of a command";

inline constexpr const char* kRun =
    "Runs each scenario and tells what happened. First comes what the run depends on, then one line for\n"
    "each change, then the verdict and the command that repeats the run. docs/reading-a-run.md explains\n"
    "each line. The verdict LOST means: every invariant held, but acknowledged records are gone, and no\n"
    "expectation names them.\n"
    "\nWith --seeds there is one line for each seed, and the first run that fails is shown in full. The\n"
    "exit code is that of the worst run.\n"
    "\nPrograms read --format json or jsonl (docs/json.md). json is one object for one run and a list for\n"
    "several; jsonl is always one line for each run.\n"
    "\nFILE may be the bare name of a scenario of the library, or - for standard input. This holds for\n"
    "every command that takes a scenario.\n"
    "\nExamples:\n"
    "  fencepost run zombie-controller\n"
    "  fencepost run scenarios/library/zombie-controller.json --seeds 1:100 --jobs 2\n"
    "  fencepost run scenarios/library/zombie-controller.json --set replica.lag.time.max.ms=5000\n"
    "  fencepost run scenarios/library/zombie-controller.json --format json --trace run.jsonl\n"
    "  fencepost run zombie-controller zombie-leader --seeds 1:9 --format jsonl | jq -r .verdict";
inline constexpr const char* kTest =
    "Runs the given scenarios, and all scenarios in the given folders and below them. It skips hidden\n"
    "files and *.schema.json, and names other files that hold no scenario.\n"
    "\nA scenario fails if an invariant is broken, if an expectation is not met, if the run is vacuous, or\n"
    "if the file is bad. The last line is \"N passed, N failed\". The exit code is that of the worst\n"
    "scenario; from worst to best: 65, 10, 11, 12, 0.\n"
    "\nFormats: text for people, json for programs, junit for GitLab, Jenkins and others, github for the\n"
    "annotations of GitHub Actions. With --out FILE the report goes to that file and the text to\n"
    "standard output.\n"
    "\n--never record_lost fails every scenario that loses an acknowledged record, even if the file\n"
    "expects the loss. --never 'record_lost producer=p1' guards one producer. Any fact can stand there\n"
    "(fencepost describe facts).\n"
    "\nExamples:\n"
    "  fencepost test scenarios/library --jobs 0\n"
    "  fencepost test scenarios/library --seeds 1:20 --junit junit.xml\n"
    "  fencepost test scenarios/library --format github --summary \"$GITHUB_STEP_SUMMARY\"\n"
    "  fencepost test ours.json ours-attack.json --never 'record_lost producer=p1'";
inline constexpr const char* kTwice =
    "Runs each scenario twice and compares every event, fact and fault. Prints \"same\", or the first\n"
    "event that differs. A difference is a bug of Fencepost, and the exit code is then 13.\n"
    "\nExample:\n"
    "  fencepost twice scenarios/library/zombie-controller.json --seed 7";
inline constexpr const char* kCompare =
    "Runs each scenario with ZooKeeper and with KRaft, and shows side by side what the faults cost the\n"
    "users of the cluster: time without a controller, without a leader and without an acknowledged\n"
    "write, lost records, and messages. A mode that this version of Kafka does not have is left out.\n"
    "\nWith --set-b, --defect-b or --kafka-version-b the command compares two variants instead. A is the\n"
    "scenario as it is, and B has these changes. --set, --defect and --kafka-version change both.\n"
    "\nThe expectations of the file are not checked. With --seeds each figure is the median of all seeds,\n"
    "and the worst seed stands below it.\n"
    "\nExamples:\n"
    "  fencepost compare scenarios/library/controller-crash.json\n"
    "  fencepost compare scenarios/library/leader-crash.json --set-b zookeeper.session.timeout.ms=18000\n"
    "  fencepost compare scenarios/library/controller-crash.json --seeds 1:100 --jobs 0 --format json";
inline constexpr const char* kAudit =
    "Tries every single failure, and the most dangerous pairs, on each kind of topic of a cluster. One\n"
    "table says whether acknowledged records can be lost, for how long writes are refused, and for how\n"
    "long nobody leads. Each answer names its failure and a scenario that shows it. Below the table stand\n"
    "the settings that would change it most. Of a scenario only the cluster counts. docs/search.md\n"
    "explains the table.\n"
    "\nExamples:\n"
    "  fencepost audit scenarios/library/leader-crash.json\n"
    "  fencepost audit --from kafka/*.properties --topics topics.txt --tolerate 1";
inline constexpr const char* kFind =
    "Adds faults to a scenario until a run reaches the goal, shrinks that run, and writes it as a scenario.\n"
    "Single failures come first. Without a goal it looks for any broken invariant. --lost counts records\n"
    "of acks=all, or those of acks=1 if no producer has acks=all.\n"
    "\nThe result is the same with any --jobs. After an interruption the same command continues the search.\n"
    "\nExit codes: 10 if records are lost or a safety invariant is broken, 11 for another goal, 0 if every\n"
    "single failure was tried in vain (--failures 1), 14 if the budget is over.\n"
    "\nExamples:\n"
    "  fencepost find scenarios/library/leader-crash.json --lost\n"
    "  fencepost find scenarios/library/leader-crash.json --offline 60s --failures 3\n"
    "  fencepost find scenarios/library/leader-crash.json --defect commits-alone --breaks isr-complete";
inline constexpr const char* kShrink =
    "Writes a smaller scenario that fails for the same reason: fewer and shorter faults at rounder times,\n"
    "fewer brokers, partitions, clients and records, default settings and an earlier end. Without a goal\n"
    "it keeps the first broken invariant, or else an unmet expectation, or else the loss of records. If\n"
    "the run shows none of these, the exit code is 12.\n"
    "\nExample:\n"
    "  fencepost shrink scenarios/library/all-isr-die-unclean.json --out -";
inline constexpr const char* kMerge =
    "Prints the result of a search that ran in shards, with the exit code of find. It names the shards that\n"
    "are missing. docs/campaigns.md has recipes for Slurm and GNU parallel.\n"
    "\nExample:\n"
    "  fencepost merge ours-found";
inline constexpr const char* kWhy =
    "Explains one event of a run, from the faults that caused it to the event itself, oldest step first.\n"
    "It runs the scenario again without each fault, and so finds out without which faults the event does\n"
    "not happen.\n"
    "\nEVENT has one of five forms.\n"
    "  3130                an event's number, as --trace prints it\n"
    "  controller_elected  the last fact of this name; controller_elected:2 is the second\n"
    "  leader-complete     an invariant that was broken (fencepost describe invariants)\n"
    "  violation           the first invariant that was broken\n"
    "  'isr(t-0) at 12s'   a state at a time\n"
    "Without EVENT the command explains the violation, or else the records that were lost by design.\n"
    "\nExamples:\n"
    "  fencepost why scenarios/library/zombie-controller.json controller_elected\n"
    "  fencepost why scenarios/library/zombie-controller.json 'leader(t-1) at 20s'\n"
    "  fencepost why scenarios/library/zombie-controller.json truncates --format mermaid\n"
    "  fencepost why scenarios/library/unclean-by-hand.json record_lost:1 --format dot";
inline constexpr const char* kStep =
    "Walks through a run step by step, forwards and back, or straight to a fact or a condition. It shows\n"
    "the state of every node, and the values that you watch. You can add one more fault at any step, see\n"
    "how the run ends then, and save that fork as a scenario.\n"
    "\nType one command a line. \"help\" lists them, and an empty line repeats the last move. In a pipe or\n"
    "with --script, each command is printed with its answer. The script ends with exit code 64 at the\n"
    "first wrong command, and with 11 at the first \"expect\" that is not met.\n"
    "\nExamples:\n"
    "  fencepost step scenarios/library/zombie-controller.json\n"
    "  echo 'run to controller_elected epoch=2; why' | fencepost step scenarios/library/zombie-controller.json\n"
    "  fencepost step scenarios/library/leader-crash.json --script walk.txt";
inline constexpr const char* kDiff =
    "Runs two scenarios, or one scenario with two seeds, settings or defects, and finds where the runs\n"
    "part. It shows the first event that differs, how the state of its node differs, and which fault,\n"
    "rule or random latency made the difference. It also shows the first fact that differs in more than\n"
    "its time. The exit code is 0 in both cases.\n"
    "\nExamples:\n"
    "  fencepost diff scenarios/library/leader-crash.json --seed-b 2\n"
    "  fencepost diff scenarios/library/leader-crash.json --defect-b no-epoch-bump-on-removal\n"
    "  fencepost diff mine.json mine-with-a-pause.json";
inline constexpr const char* kExport =
    "Runs a scenario and writes the run in the format of another program.\n"
    "  shiviz    a log with vector clocks (https://bestchai.bitbucket.io/shiviz/)\n"
    "  perfetto  roles, epochs, messages and faults on a time line (https://ui.perfetto.dev)\n"
    "  mermaid   a sequence diagram of the notable steps\n"
    "  csv       every fact\n"
    "\nExamples:\n"
    "  fencepost export scenarios/library/zombie-controller.json --format perfetto -o zombie.perfetto.json\n"
    "  fencepost export scenarios/library/leader-crash.json --format csv > facts.csv";
inline constexpr const char* kConform =
    "Replays the faults of a recorded real cluster in the model, with many seeds, and compares the\n"
    "model's facts with what the cluster did. With --out it writes the run that it shows as a scenario,\n"
    "which why, step and report open.\n"
    "\nExample:\n"
    "  fencepost conform tests/recordings/z02-controller-pause.json";
inline constexpr const char* kReport =
    "Runs a scenario and writes the run as one HTML page that needs no network. It shows every event on\n"
    "a time line, the role of each node, the ISR and the high watermark, the state before and after each\n"
    "step, and the story as text. Keys: j and k step, / searches, ? lists the others. The exit code is 0\n"
    "once the page is written, even if the scenario fails.\n"
    "\nExamples:\n"
    "  fencepost report scenarios/library/zombie-controller.json\n"
    "  fencepost report scenarios/library/zombie-controller.json --seed 7 -o seven.html";
inline constexpr const char* kList =
    "Lists the scenarios in a folder and below it. Without a folder it lists scenarios/library, from the\n"
    "working directory or from beside the program. Files that hold no scenario are listed as bad.\n"
    "\nExamples:\n"
    "  fencepost list\n"
    "  fencepost list my-scenarios --format json";
inline constexpr const char* kValidate =
    "Checks scenarios without running them. It shows every mistake of every file, with its line and the\n"
    "nearest name that exists. The exit code is 65 if there are errors; warnings do not count.\n"
    "\nExamples:\n"
    "  fencepost validate mine.json\n"
    "  fencepost validate scenarios --format json";
inline constexpr const char* kNew =
    "Writes NAME.json, a small scenario with notes that passes as it is. Change it step by step. It\n"
    "comes from a template or from a scenario of the library. The command never overwrites a file. It\n"
    "also writes fencepost.schema.json, which tells editors the keys; commit both.\n"
    "\nThe command can also describe a cluster that you have. It reads the server.properties of brokers\n"
    "and controllers (one file for all, several, or a folder; the variables of a Docker image work too),\n"
    "and the output of kafka-topics.sh --describe. Broker 101 is b101. In NAME.json the first leader\n"
    "crashes. In NAME-attack.json the fewest failures that a brief audit finds lose acknowledged\n"
    "records. With --story something else happens, and it is in NAME.json alone. The file lists what\n"
    "the model does not have. Passwords are never copied.\n"
    "\nExamples:\n"
    "  fencepost new mine && fencepost run mine.json\n"
    "  fencepost new --list\n"
    "  fencepost new my-zombie --from zombie-controller\n"
    "  kafka-topics.sh --bootstrap-server HOST:9092 --describe > topics.txt\n"
    "  fencepost new ours --from server.properties --topics topics.txt\n"
    "  fencepost new ours --from brokers/*.properties --topics topics.txt\n"
    "  fencepost new upgrade --from brokers/*.properties --topics topics.txt --story rolling-restart";
inline constexpr const char* kSchema =
    "Prints the JSON Schema of scenarios. With it, editors complete and check the keys of a scenario\n"
    "that has \"$schema\": \"fencepost.schema.json\". \"fencepost new\" writes that line and the file.\n"
    "\nExample:\n"
    "  fencepost schema > fencepost.schema.json";
inline constexpr const char* kLab =
    "There are fourteen lessons of one page each.\n"
    "\n\"lab start\" writes an answer sheet: a story, and questions with a blank for each prediction.\n"
    "\"lab check\" keeps your first predictions in the sheet and runs the story. For each wrong prediction\n"
    "it shows the event that contradicts it. Then one setting changes, and you predict again. The exit\n"
    "code is 11 until every answer is right.\n"
    "\"lab grade\" runs the sheets of a class again. It shows who was right at first and who is now,\n"
    "whether the run in each sheet is real, and how many gave each wrong answer.\n"
    "\nExamples:\n"
    "  fencepost lab list\n"
    "  fencepost lab start 1 && fencepost lab check lab-01-a-log-and-its-leader.json\n"
    "  fencepost lab start 5 --page\n"
    "  fencepost lab grade class --format json";
inline constexpr const char* kDescribe =
    "Shows the tables of the program, such as fidelity: where the model differs from a real cluster.\n"
    "Without a topic it lists the topics.\n"
    "\nExamples:\n"
    "  fencepost describe fidelity\n"
    "  fencepost describe settings --format json";
inline constexpr const char* kCompletion =
    "Prints a script that completes commands, options, their values and files.\n"
    "\nExamples:\n"
    "  source <(fencepost completion bash)\n"
    "  fencepost completion zsh > ~/.zfunc/_fencepost\n"
    "  fencepost completion fish > ~/.config/fish/completions/fencepost.fish";

}  // namespace cli::help
