// A stream either reads the fields of a message or writes them, so that one function describes each layout. The
// direction is chosen at run time, because a template would compile every layout twice.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wire/protocol/bytes.h"
#include "tools/wire/protocol/field_types.h"

namespace wire {

struct TaggedField {
  std::uint32_t tag = 0;
  int first_version = 0;
  bool is_set = false;              // decides whether the field is written
  std::function<void()> content{};  // reads or writes the value
};

class Stream {
 public:
  // After a failure of the reader, all further fields are read as zero or empty.
  explicit Stream(ByteReader& input) : input_(&input) {}
  // Appends to `output`.
  explicit Stream(Bytes& output) : output_(&output) {}

  // A new stream is not flexible, like the first fields of every header.
  void set_version(int version, bool is_flexible);
  // Both include the given version.
  bool since(int version) const { return version_ >= version; }
  bool until(int version) const { return version_ <= version; }

  void field(bool& value);
  void field(std::int8_t& value);
  void field(std::int16_t& value);
  void field(std::int32_t& value);
  void field(std::int64_t& value);
  void field(ErrorCode& value);
  void field(Uuid& value);
  void field(std::string& value);
  void field(std::optional<std::string>& value);
  void field(std::vector<std::int32_t>& values);
  void field(std::vector<std::string>& values);
  void field(std::optional<std::vector<std::string>>& values);
  void bytes(Bytes& value);
  void records(Bytes& value);  // reads null as no bytes

  // These read or write an array's length, and return the elements, whose fields the caller passes next.
  template <typename Element>
  std::span<Element> array(std::vector<Element>& list) {
    return elements(list, not_null(array_length(std::ssize(list))));
  }
  template <typename Element>
  std::span<Element> array(std::optional<std::vector<Element>>& list) {
    const std::int64_t count = array_length(list ? std::ssize(*list) : kNull);
    if (count != kNull) return elements(list ? *list : list.emplace(), count);
    list.reset();
    return {};
  }
  // Reads null as an empty array.
  template <typename Element>
  std::span<Element> array_or_null(std::vector<Element>& list) {
    return elements(list, array_length(std::ssize(list)));
  }

  // Reads or writes the tagged fields that end each structure of a flexible version. The tags must ascend.
  void end_struct(std::initializer_list<TaggedField> known = {});

 private:
  static constexpr std::int64_t kNull = -1;

  template <typename Element>
  std::span<Element> elements(std::vector<Element>& list, std::int64_t count) {
    // This compiles faster than resize(), which needs code to move the elements.
    if (input_ != nullptr && count > 0) std::vector<Element>(static_cast<std::size_t>(count)).swap(list);
    return {list.data(), list.size()};
  }

  // These write and return their first argument, or ignore it and return what they read.
  std::int64_t integer(std::int64_t value, int size);
  std::int64_t length(std::int64_t value, int size_unless_flexible);
  std::int64_t string_length(std::int64_t value);
  std::int64_t array_length(std::int64_t value);

  std::int64_t not_null(std::int64_t size);
  void content(std::string& value, std::int64_t size);
  void read_tagged_fields(std::initializer_list<TaggedField> known);
  void write_tagged_fields(std::initializer_list<TaggedField> known);

  ByteReader* input_ = nullptr;  // exactly one of the two pointers is set
  Bytes* output_ = nullptr;
  int version_ = 0;
  bool is_flexible_ = false;
  std::int64_t elements_left_ = kMaxArrayElements;
};

}  // namespace wire
