#include "tools/cluster_files/deployments/compose_variables.h"

#include <algorithm>

#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

constexpr std::size_t kDefaultsDepthMax = 8, kExpandedBytesMax = 65'536, kVariablesBytesMax = 256 * kExpandedBytesMax;

std::size_t variable_name_size(std::string_view text) {
  const auto is_letter = [](char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_'; };
  std::size_t size = 0;
  while (size < text.size() && (is_letter(text[size]) || (size > 0 && text[size] >= '0' && text[size] <= '9'))) ++size;
  return size;
}

// `text` begins with an opening brace. Returns the offset of its closing brace, or the size of the text.
std::size_t closing_brace(std::string_view text) {
  std::size_t depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '{') ++depth;
    if (text[i] == '}' && --depth == 0) return i;
  }
  return text.size();
}

void interpolate_into(std::string_view text, const ComposeVariables& variables, std::size_t depth,
                      ComposeText& result) {
  for (std::size_t dollar = text.find('$'); dollar != std::string_view::npos; dollar = text.find('$')) {
    result.text += text.substr(0, dollar);
    text.remove_prefix(dollar + 1);
    const bool has_braces = text.starts_with('{');
    const std::size_t size = has_braces ? closing_brace(text) : variable_name_size(text);
    if (size == 0) {
      result.text += '$';
      if (text.starts_with('$')) text.remove_prefix(1);
      continue;
    }
    const std::string_view inside = has_braces ? text.substr(1, size - 1) : text.substr(0, size);
    text.remove_prefix(std::min(text.size(), has_braces ? size + 1 : size));
    const std::string name(inside.substr(0, variable_name_size(inside)));
    std::string_view rest = inside.substr(name.size());
    const auto known = variables.find(name);
    const bool is_known = known != variables.end();
    const bool is_set = is_known && (!rest.starts_with(':') || !known->second.text.empty());
    if (rest.starts_with(':')) rest.remove_prefix(1);
    if (rest.starts_with(is_set ? '+' : '-') && depth < kDefaultsDepthMax) {
      if (!is_known) result.defaulted.push_back(name);
      interpolate_into(rest.substr(1), variables, depth + 1, result);
    } else if (rest.starts_with('+')) {
      if (!is_known) result.defaulted.push_back(name);
    } else if (is_set && known->second.unset.empty() &&
               result.text.size() + known->second.text.size() <= kExpandedBytesMax) {
      result.text += known->second.text;
    } else {
      result.unset.push_back(name);
      result.text += "${" + name + "}";
    }
  }
  result.text += text;
}

// Takes a value from the start of `text`. A quoted value keeps its quotes, and may have several lines.
std::string_view take_value(std::string_view& text) {
  std::size_t end = std::min(text.find('\n'), text.size());
  std::string_view value = text.substr(0, end);
  if (text.starts_with('"') || text.starts_with('\'')) {
    for (end = 1; end < text.size() && text[end] != text.front();) end += text[end] == '\\' ? 2U : 1U;
    end = std::min(end + 1, text.size());
    value = text.substr(0, end);
  } else {
    value = trimmed(value.substr(0, value.find(" #")), " \t\r");
  }
  text.remove_prefix(end);
  return value;
}

}  // namespace

ComposeText interpolate(std::string_view text, const ComposeVariables& variables) {
  ComposeText result;
  interpolate_into(text, variables, 0, result);
  return result;
}

ComposeVariables read_variables(std::string_view text, const ComposeVariables& outer) {
  ComposeVariables own, visible = outer;
  const ComposeVariables none;
  std::size_t bytes = 0;
  const auto skip = [&](std::size_t count) { text.remove_prefix(std::min(count, text.size())); };
  if (text.starts_with("\xEF\xBB\xBF")) skip(3);
  for (; !text.empty(); skip(text.find('\n'))) {
    skip(text.find_first_not_of(" \t\r\n"));
    if (text.starts_with("export ")) skip(text.find(' '));
    const std::size_t end = text.find_first_of("=:\n");
    const std::string name(trimmed(text.substr(0, end), " \t\r"));
    if (variable_name_size(name) == 0) continue;
    skip(end);
    std::string value = "${" + name + "}";  // a bare name takes its value from outside
    if (!text.empty() && !text.starts_with('\n')) {
      skip(text.find_first_not_of(" \t", 1));
      value = take_value(text);
    }
    const bool is_literal = value.starts_with('\'');
    if (is_literal || value.starts_with('"')) value = value.substr(1, value.size() - 2);
    own[name] =
        is_literal ? ComposeText{value, {}, {}} : interpolate(value, bytes < kVariablesBytesMax ? visible : none);
    bytes += own[name].text.size();
    if (!outer.contains(name)) visible[name] = own[name];
  }
  return own;
}

}  // namespace scenarios
