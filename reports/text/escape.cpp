#include "reports/text/escape.h"

#include <fmt/format.h>
#if __has_include(<utf8cpp/utf8.h>)
#include <utf8cpp/utf8.h>
#else
#include <utf8.h>
#endif

#include <algorithm>

namespace reports {
namespace {

// C0, DEL and C1 (two bytes in UTF-8, 0xC2 0x80 to 0xC2 0x9F).
bool is_control(std::string_view character) {
  const auto first = static_cast<unsigned char>(character[0]);
  if (character.size() == 1) return first < 0x20U || first == 0x7FU;
  return character.size() == 2 && first == 0xC2U && static_cast<unsigned char>(character[1]) < 0xA0U;
}

void append_written_out(std::string& out, std::string_view character) {
  const std::string_view named = named_escape(character.back());
  out += named.empty() ? fmt::format("\\x{:02x}", static_cast<unsigned char>(character.back())) : std::string(named);
}

void append_xml(std::string& out, std::string_view character, bool is_attribute) {
  const char c = character[0];
  if (character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF") {
    out += kReplacement;  // U+FFFE and U+FFFF: no characters of XML
  } else if (c == '&') {
    out += "&amp;";
  } else if (c == '<') {
    out += "&lt;";
  } else if (c == '>') {
    out += "&gt;";  // "]]>" may not stand in text
  } else if (c == '"') {
    out += "&quot;";
  } else if (c == '\r' || (is_attribute && (c == '\t' || c == '\n'))) {
    out += fmt::format("&#{};", static_cast<int>(c));
  } else if (is_control(character) && c != '\t' && c != '\n') {
    append_written_out(out, character);
  } else {
    out += character;
  }
}

std::string for_github(std::string_view text, bool is_property) {
  std::string out;
  for_each_character(text, [&](std::string_view character) {
    const char c = character[0];
    const bool is_reserved = c == '%' || c == '\r' || c == '\n' || (is_property && (c == ':' || c == ','));
    if (is_reserved) {
      out += fmt::format("%{:02X}", static_cast<unsigned>(c));
    } else if (is_control(character)) {
      append_written_out(out, character);
    } else {
      out += character;
    }
  });
  return out;
}

std::string without_controls(std::string_view text, std::string_view but_for) {
  std::string out;
  for_each_character(text, [&](std::string_view character) {
    if (is_control(character) && but_for.find(character) == std::string_view::npos) {
      append_written_out(out, character);
    } else {
      out += character;
    }
  });
  return out;
}

}  // namespace

std::size_t utf8_length(std::string_view text) {
  if (text.empty() || static_cast<unsigned char>(text.front()) < 0x80U) return text.empty() ? 0 : 1;
  const std::string_view head = text.substr(0, 4);  // no sequence is longer
  const auto whole = static_cast<std::size_t>(utf8::find_invalid(head.begin(), head.end()) - head.begin());
  std::size_t length = std::min<std::size_t>(whole, 1);
  while (length < whole && (static_cast<unsigned char>(head[length]) & 0xC0U) == 0x80U) ++length;
  return length;
}

std::string one_line(std::string_view text) { return without_controls(text, ""); }
std::string plain_lines(std::string_view text) { return without_controls(text, "\n\t"); }

std::string xml_text(std::string_view text) {
  std::string out;
  for_each_character(text, [&](std::string_view character) { append_xml(out, character, false); });
  return out;
}

std::string xml_attribute(std::string_view text) {
  std::string out;
  for_each_character(text, [&](std::string_view character) { append_xml(out, character, true); });
  return out;
}

std::string github_message(std::string_view text) { return for_github(text, false); }
std::string github_property(std::string_view text) { return for_github(text, true); }

std::string markdown(std::string_view text) {
  // Character references instead of backslashes: inside a table a backslash before "|" is taken away first.
  constexpr std::string_view kMarkup = "\\`*_{}[]()<>#+!|&~@$";
  std::string out;
  for (const char c : one_line(text)) {
    if (kMarkup.find(c) != std::string_view::npos) {
      out += fmt::format("&#{};", static_cast<int>(c));
    } else {
      out += c;
    }
  }
  return out;
}

}  // namespace reports
