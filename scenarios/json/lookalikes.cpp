#include "scenarios/json/lookalikes.h"

#include <algorithm>
#include <array>

#include "model/base/lower_case.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }
bool is_upper(char c) { return (c >= 'A' && c <= 'Z') || c == '_'; }

// "BROKER_ID", "broker.id", "broker-id"; with blanks also "your broker id".
bool looks_like_a_name(std::string_view text, bool with_blanks) {
  return !text.empty() && is_letter(text.front()) && std::all_of(text.begin(), text.end(), [&](char c) {
    return is_letter(c) || is_digit(c) || c == '.' || c == '-' || (with_blanks && c == ' ');
  });
}

// How placeholders are written: what opens and closes one, and whether any text may stand between.
struct Brackets {
  std::string_view open, close;
  enum class Inside { anything, name, words } inside;
};
constexpr std::array kBrackets{
    Brackets{"${", "}", Brackets::Inside::anything},   // shells, Spring, Kafka's own config providers
    Brackets{"#{", "}", Brackets::Inside::anything},   // Octopus, Azure
    Brackets{"{{", "}}", Brackets::Inside::anything},  // Ansible, Helm, Mustache
    Brackets{"{%", "%}", Brackets::Inside::anything},  // Jinja
    Brackets{"%{", "}", Brackets::Inside::anything},   // Hiera, Terraform
    Brackets{"[[", "]]", Brackets::Inside::anything},  // Nomad
    Brackets{"{", "}", Brackets::Inside::name},        // Python
    Brackets{"%(", ")s", Brackets::Inside::name},      // Python
    Brackets{"$(", ")", Brackets::Inside::name},       // make, Kubernetes
    Brackets{"<%", "%>", Brackets::Inside::anything},  // ERB
    Brackets{"<", ">", Brackets::Inside::words},       // documentation
    Brackets{"@", "@", Brackets::Inside::name},        // Maven, Autoconf
    Brackets{"%", "%", Brackets::Inside::name},        // batch files
    Brackets{"__", "__", Brackets::Inside::name},      // scripts that replace by hand
};

std::string_view bracketed_at(std::string_view text, const Brackets& row) {
  if (!text.starts_with(row.open)) return {};
  const std::size_t close = text.find(row.close, row.open.size());
  if (close == std::string_view::npos) return {};
  const std::string_view inside = text.substr(row.open.size(), close - row.open.size());
  const bool is_one = row.inside == Brackets::Inside::anything
                          ? !trimmed(inside).empty()
                          : looks_like_a_name(inside, row.inside == Brackets::Inside::words);
  return is_one ? text.substr(0, close + row.close.size()) : std::string_view{};
}

// "$BROKER_ID": a shell's variable. In small letters it may as well be a part of a name.
std::string_view variable_at(std::string_view text) {
  if (!text.starts_with('$')) return {};
  std::size_t end = 1;
  while (end < text.size() && (is_upper(text[end]) || (end > 1 && is_digit(text[end])))) ++end;
  return end > 2 && (end == text.size() || !is_letter(text[end])) ? text.substr(0, end) : std::string_view{};
}

// Any of them closes any other: keyboards and word processors mix them.
constexpr auto kForeignQuotes =
    std::to_array<std::string_view>({"“", "”", "„", "‟", "«", "»", "″", "＂", "‘", "’", "‚", "‹", "›", "'", "`"});
std::string_view quote_at(std::string_view text, bool is_closing) {
  for (const std::string_view quote : kForeignQuotes) {
    if (text.starts_with(quote)) return quote;
  }
  return is_closing && text.starts_with('"') ? text.substr(0, 1) : std::string_view{};
}

// The word that is all of `text` but for quotes, whichever they are; empty: there are none.
std::string_view without_quotes(std::string_view text) {
  text = trimmed(text, " \t");
  // In a properties file they belong to the value.
  if (text.size() > 2 && text.front() == '"' && text.back() == '"') return text.substr(1, text.size() - 2);
  const auto quoted = foreign_quotes_at(text);
  return quoted && quoted->end == text.size() ? quoted->word : std::string_view{};
}

std::string shown(std::string_view text) {
  constexpr std::size_t kShownMax = 40;
  return text.size() <= kShownMax ? std::string(text) : "this";
}

}  // namespace

std::string_view placeholder_in(std::string_view text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::string_view rest = text.substr(i);
    // a@b@c, 50%a%: signs of their own in the middle of a word.
    const bool is_in_word = i > 0 && (is_letter(text[i - 1]) || is_digit(text[i - 1]));
    for (const Brackets& row : kBrackets) {
      if (is_in_word && row.open == row.close) continue;
      if (const std::string_view found = bracketed_at(rest, row); !found.empty()) return found;
    }
    if (const std::string_view found = variable_at(rest); !found.empty()) return found;
  }
  return {};
}

std::optional<Quoted> foreign_quotes_at(std::string_view text) {
  const std::string_view open = quote_at(text, false);
  if (open.empty()) return std::nullopt;
  for (std::size_t i = open.size(); i < text.size() && text[i] != '\n'; ++i) {
    const std::string_view close = quote_at(text.substr(i), true);
    // An apostrophe belongs to its word: 'the broker's log'.
    const bool is_apostrophe =
        (close == "'" || close == "’") && i + close.size() < text.size() && is_letter(text[i + close.size()]);
    if (!close.empty() && !is_apostrophe) return Quoted{text.substr(open.size(), i - open.size()), i + close.size()};
  }
  return std::nullopt;
}

std::string advice_on_text(std::string_view text) {
  if (const std::string_view placeholder = placeholder_in(text); !placeholder.empty()) {
    return shown(placeholder) + " is a placeholder that is not filled in";
  }
  const std::string_view word = without_quotes(text);
  if (!word.empty()) return "write " + shown(word) + " without the quotes around it";
  return {};
}

std::string advice_on_boolean(std::string_view text) {
  const std::string_view bare = without_quotes(text);
  const std::string word = model::lower_case(bare.empty() ? trimmed(text, " \t") : bare);
  for (const std::string_view yes : {"true", "yes", "on", "1", "y"}) {
    if (word == yes) return "write true";
  }
  for (const std::string_view no : {"false", "no", "off", "0", "n"}) {
    if (word == no) return "write false";
  }
  return advice_on_text(text);
}

}  // namespace scenarios
