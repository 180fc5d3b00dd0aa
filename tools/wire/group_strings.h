// The coordinator only compares, stores and forwards the strings of consumer groups. So numbers stand for them in the
// model, and a saved session has none of their bytes. A token never changes its meaning.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "model/data/group_records.h"
#include "tools/wire/protocol/field_types.h"

namespace wire {

struct Edge;

struct GroupStrings {
  std::map<std::string, model::GroupId> groups;
  std::map<Bytes, std::string> tokens;
  std::map<std::string, const Bytes*> texts;                              // by token
  std::map<std::pair<std::string, std::string>, std::string> subscribed;  // by subscription and protocol: the metadata
};

// The token of "" is "".
std::string token_of(Edge& edge, const Bytes& text);
Bytes text_of_token(const Edge& edge, const std::string& token);

struct GroupProtocol {
  std::string type{}, name{};
};
std::string token_of_protocol(Edge& edge, const GroupProtocol& protocol);
GroupProtocol protocol_of_token(const Edge& edge, const std::string& token);

// As in Kafka, a member id begins with the instance id or the client id, and assignors sort by it.
std::string member_text(const std::string& name, const model::MemberId& id);
// A foreign text gives an id that no coordinator has issued.
model::MemberId member_named(const Edge& edge, std::string_view text);

struct MemberTexts {
  std::string member_id{}, client_id{};
  std::optional<std::string> group_instance_id{};
  Bytes metadata{}, assignment{};  // empty for a modelled member
};
MemberTexts texts_of_member(Edge& edge, const model::MemberMetadata& member, const std::string& protocol);

}  // namespace wire
