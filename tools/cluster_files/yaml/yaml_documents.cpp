#include "tools/cluster_files/yaml/yaml_documents.h"

#include <yaml.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "model/base/ensure.h"

namespace scenarios {
namespace {

// Owns libyaml's parser and its current event.
class YamlEvents {
 public:
  explicit YamlEvents(std::string_view text) : text_(text), start_(text.size() - without_mark(text).size()) {
    const int is_ready = yaml_parser_initialize(&parser_);
    ENSURE(is_ready != 0);
    yaml_parser_set_encoding(&parser_, YAML_UTF8_ENCODING);
    const char* bytes = text.empty() ? "" : text.data() + start_;
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(bytes), text.size() - start_);
  }
  YamlEvents(const YamlEvents&) = delete;
  YamlEvents& operator=(const YamlEvents&) = delete;
  ~YamlEvents() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  // The result is null after an error.
  const yaml_event_t* next() {
    yaml_event_delete(&event_);
    return yaml_parser_parse(&parser_, &event_) != 0 ? &event_ : nullptr;
  }

  // libyaml counts characters. Successive marks are close together, so the cursor moves from the previous mark.
  std::size_t offset_of(const yaml_mark_t& mark) {
    const auto is_inside = [&] { return (static_cast<unsigned char>(text_[start_ + byte_]) & 0xC0U) == 0x80U; };
    const std::size_t size = text_.size() - start_;
    for (; character_ < mark.index && byte_ < size; ++character_) {
      ++byte_;
      while (byte_ < size && is_inside()) ++byte_;
    }
    for (; character_ > mark.index && byte_ > 0; --character_) {
      --byte_;
      while (byte_ > 0 && is_inside()) --byte_;
    }
    return start_ + byte_;
  }

  std::size_t error_offset() {
    return parser_.error == YAML_READER_ERROR ? start_ + parser_.problem_offset : offset_of(parser_.problem_mark);
  }
  // libyaml's messages are fixed texts, so they repeat nothing from the file.
  std::string error_text() const {
    std::string problem = parser_.problem != nullptr ? parser_.problem : "it cannot be read";
    if (parser_.context == nullptr) return problem;
    return problem + " " + parser_.context + " from line " + std::to_string(parser_.context_mark.line + 1);
  }

 private:
  std::string_view text_;
  std::size_t start_;
  std::size_t character_ = 0, byte_ = 0;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
};

// An alias is the index of its anchor's node, so the size of the expanded tree is known before it takes memory.
struct YamlNode {
  Value::Kind kind = Value::Kind::null;
  bool is_merge_key = false;
  std::size_t begin = 0, end = 0;
  std::string text{};
  std::vector<std::size_t> children{};           // of a mapping: keys and values in turn
  std::size_t values = 1, bytes = 0, depth = 0;  // after expansion
};

std::string anchor_name(const yaml_char_t* name) { return name == nullptr ? "" : reinterpret_cast<const char*>(name); }

// libyaml compares each %TAG directive with all earlier ones, and copies the directive's prefix into every tag.
std::size_t find_tag_directive(std::string_view text) {
  for (std::size_t at = text.find("%TAG"); at != std::string_view::npos; at = text.find("%TAG", at + 1)) {
    // A byte above 127 may end a byte-order mark or one of Unicode's line breaks.
    const auto before = static_cast<unsigned char>(at == 0 ? '\n' : text[at - 1]);
    if (before == '\n' || before == '\r' || before > 127) return at;
  }
  return std::string_view::npos;
}

class YamlReader {
 public:
  explicit YamlReader(Problems& problems)
      : problems_(problems), source_(problems.source()), events_(problems.source().text()) {}

  std::vector<Value> read() {
    if (source_.text().size() > kTextBytesMax) {
      refuse_size(0, std::to_string(kTextBytesMax) + " bytes");
    } else if (const std::size_t at = find_tag_directive(source_.text()); at != std::string_view::npos) {
      fail("yaml", at, "%TAG directives are not supported", "remove the directive and its tags");
    }
    while (!problems_.has_errors()) {
      const yaml_event_t* event = events_.next();
      if (event == nullptr) {
        fail("yaml", events_.error_offset(), "this is not valid YAML: " + events_.error_text(),
             "check the indentation and the quotes, and indent with spaces");
      } else if (event->type == YAML_STREAM_END_EVENT) {
        break;
      } else {
        take(*event);
      }
    }
    std::vector<Value> documents;
    if (problems_.has_errors()) return documents;
    documents.reserve(roots_.size());
    for (const std::size_t root : roots_) documents.push_back(expand(nodes_[root]));
    return documents;
  }

 private:
  struct Open {
    std::size_t node = 0;
    std::string anchor;
  };

  void fail(std::string_view code, std::size_t offset, std::string message, std::string hint) {
    if (problems_.has_errors()) return;
    problems_.error(code, source_.position(offset), offset, std::move(message), std::move(hint));
  }
  void refuse_size(std::size_t offset, const std::string& limit) {
    fail("too-large", offset, "a YAML file has at most " + limit, "give a file that holds only the Kafka cluster");
  }
  void refuse_depth(std::size_t offset) {
    fail("too-deep", offset, "lists and mappings are nested more than " + std::to_string(kDepthMax) + " deep",
         "look for a bracket that is not closed");
  }

  void take(const yaml_event_t& event) {
    const std::size_t begin = events_.offset_of(event.start_mark), end = events_.offset_of(event.end_mark);
    if (event.type == YAML_SCALAR_EVENT) {
      scalar(event, begin, end);
    } else if (event.type == YAML_ALIAS_EVENT) {
      alias(anchor_name(event.data.alias.anchor), begin);
    } else if (event.type == YAML_SEQUENCE_START_EVENT) {
      open(Value::Kind::array, anchor_name(event.data.sequence_start.anchor), begin, end);
    } else if (event.type == YAML_MAPPING_START_EVENT) {
      open(Value::Kind::object, anchor_name(event.data.mapping_start.anchor), begin, end);
    } else if (event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT) {
      const Open closed = std::move(open_.back());
      open_.pop_back();
      // A block collection ends with an empty event at the next token, which may be many lines further down.
      if (end > begin) nodes_[closed.node].end = end;
      attach(closed.node, closed.anchor, nodes_[closed.node].begin);
    } else if (event.type == YAML_DOCUMENT_END_EVENT) {
      anchors_.clear();
    }
    if (values_ > kValuesMax) refuse_size(begin, std::to_string(kValuesMax) + " values");
  }

  void scalar(const yaml_event_t& event, std::size_t begin, std::size_t end) {
    std::string text(reinterpret_cast<const char*>(event.data.scalar.value), event.data.scalar.length);
    const bool is_plain = event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
    const bool is_null =
        is_plain && (text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL");
    YamlNode node{is_null ? Value::Kind::null : Value::Kind::string, is_plain && text == "<<", begin, end};
    node.bytes = text.size();
    node.text = std::move(text);
    nodes_.push_back(std::move(node));
    ++values_;
    attach(nodes_.size() - 1, anchor_name(event.data.scalar.anchor), begin);
  }

  void alias(const std::string& name, std::size_t begin) {
    const auto anchor = anchors_.find(name);
    if (anchor == anchors_.end()) {
      fail("yaml", begin, "this alias has no complete anchor before it",
           "define the anchor earlier in the document, or quote a value that begins with *");
      return;
    }
    const YamlNode& node = nodes_[anchor->second];
    values_ += node.values;
    alias_values_ += node.values;
    alias_bytes_ += node.bytes;
    if (alias_values_ > kAliasValuesMax || alias_bytes_ > kTextBytesMax) {
      fail("too-large", begin,
           "the aliases expand to more than " + std::to_string(kAliasValuesMax) + " values or " +
               std::to_string(kTextBytesMax) + " bytes",
           "use fewer aliases inside anchors");
    }
    if (open_.size() + node.depth > kDepthMax) refuse_depth(begin);
    attach(anchor->second, "", begin);
  }

  // libyaml's time per token grows with the depth, so the depth is checked at once.
  void open(Value::Kind kind, std::string anchor, std::size_t begin, std::size_t end) {
    if (open_.size() >= kDepthMax) refuse_depth(begin);
    nodes_.push_back({kind, false, begin, end});
    nodes_.back().depth = 1;
    ++values_;
    open_.push_back({nodes_.size() - 1, std::move(anchor)});
  }

  void attach(std::size_t index, const std::string& anchor, std::size_t begin) {
    if (!anchor.empty()) anchors_[anchor] = index;
    if (open_.empty()) {
      roots_.push_back(index);
      return;
    }
    YamlNode& parent = nodes_[open_.back().node];
    const YamlNode& node = nodes_[index];
    if (parent.kind == Value::Kind::object) check_entry(parent, node, begin);
    parent.children.push_back(index);
    parent.end = std::max({parent.end, node.end, begin});
    parent.values += node.values;
    parent.bytes += node.bytes;
    parent.depth = std::max(parent.depth, node.depth + 1);
  }

  void check_entry(const YamlNode& mapping, const YamlNode& node, std::size_t begin) {
    if (mapping.children.size() % 2 == 0) {
      if (node.depth > 0) fail("yaml", begin, "a key must be a plain text", "quote a value that begins with {{");
      constexpr std::size_t kYamlKeyBytesMax = 1'024;  // YAML's own limit for a key without "?"
      if (node.bytes > kYamlKeyBytesMax) refuse_size(begin, std::to_string(kYamlKeyBytesMax) + " bytes in one key");
      if (mapping.children.size() / 2 >= kMembersMax) {
        refuse_size(begin, std::to_string(kMembersMax) + " keys in one mapping");
      }
      return;
    }
    if (!nodes_[mapping.children.back()].is_merge_key || node.kind == Value::Kind::object) return;
    const auto is_mapping = [&](std::size_t child) { return nodes_[child].kind == Value::Kind::object; };
    if (node.kind != Value::Kind::array || !std::all_of(node.children.begin(), node.children.end(), is_mapping)) {
      fail("yaml", begin, "<< merges only mappings", "write <<: *name, where &name marks a mapping");
    }
  }

  Value expand(const YamlNode& node) const {
    Value value;
    value.kind = node.kind;
    value.at = source_.position(node.begin);
    value.end = node.end;
    if (value.is_string()) value.text = node.text;
    if (value.is_array()) {
      value.items.reserve(node.children.size());
      for (const std::size_t child : node.children) value.items.push_back(expand(nodes_[child]));
    }
    if (value.is_object()) {
      std::map<std::string_view, std::size_t> places;
      add_members(node, value.members, places);
    }
    return value;
  }

  // A mapping's own keys outrank merged keys, and an earlier merged mapping outranks a later one.
  void add_members(const YamlNode& mapping, std::vector<Member>& members,
                   std::map<std::string_view, std::size_t>& places) const {
    const std::size_t first_own = members.size();
    std::vector<std::size_t> merged;
    for (std::size_t i = 0; i + 1 < mapping.children.size(); i += 2) {
      const YamlNode &key = nodes_[mapping.children[i]], &value = nodes_[mapping.children[i + 1]];
      if (key.is_merge_key && value.kind == Value::Kind::array) {
        merged.insert(merged.end(), value.children.begin(), value.children.end());
      } else if (key.is_merge_key) {
        merged.push_back(mapping.children[i + 1]);
      } else {
        const auto [place, is_new] = places.emplace(key.text, members.size());
        if (is_new) members.emplace_back();
        if (place->second < first_own) continue;
        members[place->second] = {key.text, source_.position(key.begin), key.end, expand(value)};
      }
    }
    for (const std::size_t other : merged) add_members(nodes_[other], members, places);
  }

  Problems& problems_;
  const Source& source_;
  YamlEvents events_;
  std::vector<YamlNode> nodes_;
  std::vector<Open> open_;
  std::vector<std::size_t> roots_;
  std::map<std::string, std::size_t> anchors_;
  std::size_t values_ = 0, alias_values_ = 0, alias_bytes_ = 0;
};

}  // namespace

Result<std::vector<Value>> read_yaml(const Source& source) {
  Problems problems(source);
  Result<std::vector<Value>> result = problems.finish(YamlReader(problems).read());
  for (Problem& problem : result.errors) problem.source_line.clear();
  return result;
}

const Value* value_at(const Value& root, std::string_view path) {
  const Value* value = &root;
  for (std::size_t begin = 0; value != nullptr && begin < path.size();) {
    const std::size_t end = std::min(path.find(' ', begin), path.size());
    value = value->find(path.substr(begin, end - begin));
    begin = end + 1;
  }
  return value != nullptr && value->is(Value::Kind::null) ? nullptr : value;
}

std::string_view text_at(const Value& root, std::string_view path) {
  const Value* value = value_at(root, path);
  return value != nullptr ? std::string_view(value->text) : std::string_view();
}

}  // namespace scenarios
