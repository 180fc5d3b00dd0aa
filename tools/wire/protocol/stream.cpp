#include "tools/wire/protocol/stream.h"

#include <algorithm>
#include <utility>

namespace wire {

void Stream::set_version(int version, bool is_flexible) {
  version_ = version;
  is_flexible_ = is_flexible;
}

std::int64_t Stream::integer(std::int64_t value, int size) {
  if (input_ != nullptr) return input_->integer(size);
  append_integer(*output_, value, size);
  return value;
}

std::int64_t Stream::length(std::int64_t value, int size_unless_flexible) {
  // Kafka takes every negative length for null.
  if (!is_flexible_) return std::max(kNull, integer(value, size_unless_flexible));
  if (input_ != nullptr) return std::int64_t{input_->unsigned_varint()} - 1;
  append_unsigned_varint(*output_, static_cast<std::uint64_t>(value + 1));
  return value;
}

std::int64_t Stream::string_length(std::int64_t value) {
  const std::int64_t size = length(std::min<std::int64_t>(value, INT16_MAX), 2);
  if (size > INT16_MAX) input_->fail("a string is too long");
  return size;
}

std::int64_t Stream::array_length(std::int64_t value) {
  const std::int64_t count = length(value, 4);
  if (input_ == nullptr || count == kNull) return count;
  // Every element takes at least one byte.
  if (count > std::ssize(input_->rest())) input_->fail("an array is cut off");
  if (count > elements_left_) input_->fail("the arrays have too many elements");
  if (input_->failed()) return 0;
  elements_left_ -= count;
  return count;
}

std::int64_t Stream::not_null(std::int64_t size) {
  if (size == kNull) input_->fail("a required field is null");
  return size;
}

void Stream::content(std::string& value, std::int64_t size) {
  if (size == kNull) return;
  if (input_ != nullptr) {
    value = input_->take(size);
  } else {
    output_->append(value, 0, static_cast<std::size_t>(size));
  }
}

void Stream::field(bool& value) { value = integer(value ? 1 : 0, 1) != 0; }
void Stream::field(std::int8_t& value) { value = static_cast<std::int8_t>(integer(value, 1)); }
void Stream::field(std::int16_t& value) { value = static_cast<std::int16_t>(integer(value, 2)); }
void Stream::field(std::int32_t& value) { value = static_cast<std::int32_t>(integer(value, 4)); }
void Stream::field(std::int64_t& value) { value = integer(value, 8); }
void Stream::field(ErrorCode& value) { value = static_cast<ErrorCode>(integer(static_cast<std::int16_t>(value), 2)); }

void Stream::field(Uuid& value) {
  for (std::uint8_t& byte : value) byte = static_cast<std::uint8_t>(integer(byte, 1));
}

void Stream::field(std::string& value) { content(value, not_null(string_length(std::ssize(value)))); }

void Stream::field(std::optional<std::string>& value) {
  const std::int64_t size = string_length(value ? std::ssize(*value) : kNull);
  if (size == kNull) {
    value.reset();
  } else {
    content(value ? *value : value.emplace(), size);
  }
}

void Stream::field(std::vector<std::int32_t>& values) {
  for (std::int32_t& value : array(values)) field(value);
}

void Stream::field(std::vector<std::string>& values) {
  for (std::string& value : array(values)) field(value);
}

void Stream::field(std::optional<std::vector<std::string>>& values) {
  for (std::string& value : array(values)) field(value);
}

void Stream::bytes(Bytes& value) { content(value, not_null(length(std::ssize(value), 4))); }
void Stream::records(Bytes& value) { content(value, length(std::ssize(value), 4)); }

void Stream::end_struct(std::initializer_list<TaggedField> known) {
  if (!is_flexible_) return;
  if (input_ != nullptr) {
    read_tagged_fields(known);
  } else {
    write_tagged_fields(known);
  }
}

void Stream::read_tagged_fields(std::initializer_list<TaggedField> known) {
  for (std::uint32_t left = input_->unsigned_varint(); left > 0 && !input_->failed(); --left) {
    const std::uint32_t tag = input_->unsigned_varint();
    ByteReader value(input_->take(input_->unsigned_varint()));
    ByteReader* const outer = std::exchange(input_, &value);
    for (const TaggedField& tagged : known) {
      if (tagged.tag == tag && since(tagged.first_version)) tagged.content();
    }
    input_ = outer;
    if (value.failed()) input_->fail(value.failure());
  }
}

void Stream::write_tagged_fields(std::initializer_list<TaggedField> known) {
  const auto is_sent = [this](const TaggedField& tagged) { return tagged.is_set && since(tagged.first_version); };
  append_unsigned_varint(*output_, static_cast<std::uint64_t>(std::count_if(known.begin(), known.end(), is_sent)));
  for (const TaggedField& tagged : known) {
    if (!is_sent(tagged)) continue;
    Bytes value;
    Bytes* const outer = std::exchange(output_, &value);
    tagged.content();
    output_ = outer;
    append_unsigned_varint(*output_, tagged.tag);
    append_unsigned_varint(*output_, value.size());
    *output_ += value;
  }
}

}  // namespace wire
