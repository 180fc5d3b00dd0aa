#include "cli/collect/tool_failure.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <string_view>

#include "cli/collect/kept_output.h"

namespace cli {
namespace {

struct KnownFailure {
  std::array<std::string_view, 6> signs;  // any one of these texts shows the failure
  std::string_view cause, hint;
};

constexpr std::string_view kSecurityHint =
    "check the address, and give the listener's security settings with --command-config";

// The first row that matches wins, so a cause stands above the failures that follow from it.
constexpr std::array kKnownFailures{
    KnownFailure{{"java: not found", "java: command not found", "java: No such file", "java': No such file",
                  "Unable to locate a Java Runtime", "java: cannot execute"},
                 "Java was not found",
                 "install Java, or set JAVA_HOME"},
    KnownFailure{{"UnsupportedClassVersionError"},
                 "this Java is too old for Kafka's tools",
                 "set JAVA_HOME to a newer Java; the tools of Kafka 4 need Java 17"},
    KnownFailure{{"Could not find or load main class", "Classpath is empty"},
                 "Kafka's jars were not found",
                 "give --kafka-home the folder of a binary release of Kafka"},
    KnownFailure{{"Address already in use", "Port already in use"},
                 "Java could not open a monitoring port",
                 "unset KAFKA_OPTS and KAFKA_JMX_OPTS, which are meant for the broker"},
    KnownFailure{{"SslAuthenticationException", "SSL handshake failed"},
                 "authentication failed in the TLS handshake",
                 "check the truststore and the keystore in the --command-config file"},
    KnownFailure{{"AuthenticationException", "Authentication failed", "failed authentication", "SaslMechanismException",
                  "IllegalSaslStateException"},
                 "authentication failed",
                 "check the user, the password and sasl.mechanism in the --command-config file"},
    KnownFailure{{"AuthorizationException", "uthorization failed"},
                 "the user is not authorized",
                 "allow Describe and DescribeConfigs on the cluster and on all topics"},
    KnownFailure{{"No resolvable bootstrap urls", "UnknownHostException"},
                 "the cluster is unreachable, because a host name does not resolve",
                 "check --bootstrap-server and the brokers' advertised.listeners"},
    KnownFailure{{"Failed to create new KafkaAdminClient", "ConfigException", "LoginException"},
                 "Kafka's client rejected its settings",
                 "check the --command-config file, and the files and classes that it names"},
    KnownFailure{{"UnsupportedVersionException", "does not support"},
                 "the cluster does not support the request",
                 "use tools of the cluster's own version, which must be 2.5 or newer"},
    KnownFailure{{"is not a recognized option", "unrecognized arguments", "invalid choice"},
                 "this version of the tool lacks an option",
                 "give --kafka-home the folder of Kafka 2.5 or newer"},
    // A client without TLS takes the first bytes of a TLS alert for the size of a response.
    KnownFailure{{"OutOfMemoryError"},
                 "the tool ran out of memory, which also happens when the listener expects TLS",
                 "set security.protocol in the --command-config file, or raise -Xmx in KAFKA_HEAP_OPTS"},
    KnownFailure{{"could not be established"},
                 "the cluster is unreachable",
                 "check --bootstrap-server, and that this machine can reach the brokers' advertised.listeners"},
    KnownFailure{{"TimeoutException", "Timed out waiting"}, "the request timed out in Kafka's client", kSecurityHint},
};

bool has_printed(const ProcessResult& run, std::string_view sign) {
  return !sign.empty() && (run.err.find(sign) != std::string::npos || run.out.find(sign) != std::string::npos);
}

// Some versions of the tools report an error and then exit with 0, perhaps after a part of their output.
bool reports_error(const ProcessResult& run) {
  const auto is_error = [](std::string_view line) {
    return line.starts_with("Error while executing") || line.starts_with("Exception in thread \"main\"");
  };
  return std::ranges::any_of(output_lines(run.out), is_error) || std::ranges::any_of(output_lines(run.err), is_error);
}

// Returns " (NameOfTheException)" for the first error of Kafka's protocol in the text, or an empty text.
std::string kafka_exception_in(std::string_view text) {
  constexpr std::string_view kPackage = "org.apache.kafka.common.errors.";
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  constexpr std::size_t kNameBytesMax = 60;
  const std::size_t package = text.find(kPackage);
  if (package == std::string_view::npos) return "";
  text = text.substr(package + kPackage.size(), kNameBytesMax);
  const std::string name(text.substr(0, text.find_first_not_of(kLetters)));
  return name.ends_with("Exception") ? " (" + name + ")" : "";
}

std::string timeout_cause(model::Duration timeout) {
  const std::int64_t milliseconds = timeout.us / 1000;
  return "timed out after " +
         (milliseconds % 1000 == 0 ? std::to_string(milliseconds / 1000) + " s" : std::to_string(milliseconds) + " ms");
}

}  // namespace

std::optional<ToolFailure> tool_failure(const ProcessResult& run, model::Duration timeout) {
  if (run.end == ProcessEnd::succeeded && !reports_error(run)) return std::nullopt;
  if (run.start_error != 0) {
    return ToolFailure{std::string("the tool could not be started: ") + std::strerror(run.start_error),
                       "Kafka's tools are scripts that need bash"};
  }
  if (run.out.size() > kCapturedBytesMax)
    return ToolFailure{"the tool printed more than " + std::to_string(kCapturedBytesMax >> 20U) + " MiB", ""};
  const bool is_late = run.end == ProcessEnd::stopped_at_limit;
  if (run.fatal_signal != 0 && !is_late)
    return ToolFailure{"signal " + std::to_string(run.fatal_signal) + " ended the tool", ""};
  const std::string code = std::to_string(run.exit_code);
  for (const KnownFailure& known : kKnownFailures) {
    if (std::ranges::none_of(known.signs, [&](std::string_view sign) { return has_printed(run, sign); })) continue;
    return ToolFailure{std::string(known.cause) + (is_late ? " (" + timeout_cause(timeout) + ")" : ""),
                       std::string(known.hint), known.signs.front() == "AuthorizationException"};
  }
  if (is_late) {
    return ToolFailure{"the tool " + timeout_cause(timeout),
                       std::string(kSecurityHint) + "; a large cluster may need a longer --tool-timeout"};
  }
  return ToolFailure{(run.exit_code == 0 ? "the tool reported an error" : "the tool exited with " + code) +
                         kafka_exception_in(run.err),
                     ""};
}

}  // namespace cli
