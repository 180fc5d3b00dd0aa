#include "tools/wire/group_strings.h"

#include <fmt/format.h>

#include "scenarios/json/text_parts.h"
#include "tools/wire/edge.h"

namespace wire {

std::string token_of(Edge& edge, const Bytes& text) {
  if (text.empty()) return "";
  const auto [known, is_new] = edge.strings.tokens.try_emplace(text, std::to_string(edge.strings.tokens.size() + 1));
  if (is_new) {
    edge.strings.texts[known->second] = &known->first;
    edge.count_stored(text.size());
  }
  return known->second;
}

Bytes text_of_token(const Edge& edge, const std::string& token) {
  return token.empty() ? "" : *edge.strings.texts.at(token);
}

std::string token_of_protocol(Edge& edge, const GroupProtocol& protocol) {
  return token_of(edge, token_of(edge, protocol.type) + " " + protocol.name);
}

GroupProtocol protocol_of_token(const Edge& edge, const std::string& token) {
  if (token.empty()) return {};
  const Bytes text = text_of_token(edge, token);
  return {text_of_token(edge, text.substr(0, text.find(' '))), text.substr(text.find(' ') + 1)};
}

std::string member_text(const std::string& name, const model::MemberId& id) {
  return id == model::MemberId{} ? ""
                                 : fmt::format("{}-{}.{}", name.substr(0, kNameBytesMax), id.leader_epoch, id.number);
}

model::MemberId member_named(const Edge& edge, std::string_view text) {
  if (text.empty()) return {};
  text.remove_prefix(text.rfind('-') + 1);
  const std::size_t dot = text.find('.');
  if (dot == std::string_view::npos) return {edge.config.application, -1, -1};
  return {edge.config.application, scenarios::whole_number<std::int32_t>(text.substr(0, dot)).value_or(-1),
          scenarios::whole_number<std::int32_t>(text.substr(dot + 1)).value_or(-1)};
}

MemberTexts texts_of_member(Edge& edge, const model::MemberMetadata& member, const std::string& protocol) {
  MemberTexts texts{.client_id = edge.config.name_of(member.id.client)};
  if (member.id.client == edge.config.application) {
    texts.client_id = text_of_token(edge, member.client_id);
    if (!member.group_instance_id.empty()) texts.group_instance_id = text_of_token(edge, member.group_instance_id);
    texts.metadata = text_of_token(edge, edge.strings.subscribed[{member.subscription, protocol}]);
    texts.assignment = text_of_token(edge, member.assignment);
  }
  texts.member_id = member_text(texts.group_instance_id.value_or(texts.client_id), member.id);
  return texts;
}

}  // namespace wire
