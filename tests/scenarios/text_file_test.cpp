#include "scenarios/json/text_file.h"

#include <doctest/doctest.h>

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/dice.h"

namespace text_file_test {

using namespace scenarios;

namespace {

const std::string kMark(kByteOrderMark);

// The text in UTF-16, as Windows PowerShell writes it.
std::string utf16(std::u16string_view text, bool is_big_endian = false) {
  std::string bytes = is_big_endian ? "\xFE\xFF" : "\xFF\xFE";
  for (const char16_t unit : text) {
    const char low = static_cast<char>(unit & 0xFFU), high = static_cast<char>(unit >> 8U);
    bytes += is_big_endian ? std::string{high, low} : std::string{low, high};
  }
  return bytes;
}

std::string read(std::string bytes, Unmarked unmarked = Unmarked::refused) {
  const Result<std::string> text = text_of_bytes("a.json", std::move(bytes), unmarked);
  REQUIRE(text.ok() == text.errors.empty());
  return text.ok() ? *text.value : headline_of(text.errors.front());
}

std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_of(std::string_view bytes) {
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::tmpfile(), &std::fclose);
  REQUIRE(file != nullptr);
  REQUIRE(std::fwrite(bytes.data(), 1, bytes.size(), file.get()) == bytes.size());
  std::rewind(file.get());
  return file;
}

// Each line; what stopped them, if something did.
std::vector<std::string> lines_of(std::string_view bytes) {
  const auto file = file_of(bytes);
  LineStream stream(file.get(), "walk.txt");
  std::vector<std::string> lines;
  while (auto line = stream.next()) lines.push_back(std::move(*line));
  if (stream.problem()) lines.push_back(headline_of(*stream.problem()));
  return lines;
}

using Lines = std::vector<std::string>;

}  // namespace

TEST_CASE("a text is the same in UTF-8 and in UTF-16 of either order; a byte-order mark stays in front") {
  CHECK(read("{\"a\": \"é 🙂\"}\n") == "{\"a\": \"é 🙂\"}\n");
  CHECK(read(kMark + "é 🙂") == kMark + "é 🙂");
  for (const bool is_big_endian : {false, true})
    CHECK(read(utf16(u"é 🙂\r\n→", is_big_endian)) == kMark + "é 🙂\r\n→");
  CHECK(without_mark(kMark + "a") == "a");
  CHECK(without_mark("a") == "a");
  CHECK(read("") == "");
}

TEST_CASE("a line ends in LF, CR LF or CR alone") {
  CHECK(read("a\r\nb\rc\n\r") == "a\r\nb\nc\n\n");
  CHECK(read("a\r\r\nb") == "a\n\r\nb");
}

TEST_CASE("what is no UTF-8 and has no mark is refused where it stands, with the cause") {
  CHECK(read("{\n  \"é\": \"caf\xE9\"}") ==
        "a.json:2:12: error[encoding]: this is not UTF-8; saved as Latin-1 or Windows-1252? save it as UTF-8");
  CHECK(read(utf16(u"{ }").substr(2)) ==
        "a.json:1:2: error[encoding]: a zero byte: this is not a text file; saved as UTF-16 without a byte-order mark? "
        "save it as UTF-8");
  CHECK(read(std::string("ab\0c", 4)) == "a.json:1:3: error[encoding]: a zero byte: this is not a text file");
  CHECK(read(std::string("\xFF\xFE\0\0a\0\0\0", 8)) ==
        "a.json:1:1: error[encoding]: this text is saved as UTF-32; save it as UTF-8");
  CHECK(read(utf16(u"a\nbc") + "d") == "a.json:2:3: error[encoding]: half a character of UTF-16: the file is damaged");
  const char16_t alone[] = {u'a', 0xD83D, u'b'};
  CHECK(read(utf16({alone, 3})) == "a.json:1:2: error[encoding]: half a character of UTF-16: the file is damaged");
}

TEST_CASE("a properties file without a mark may be ISO-8859-1, and no line of it is shown") {
  CHECK(read("k=caf\xE9", Unmarked::latin1) == "k=café");
  CHECK(read("k=café", Unmarked::latin1) == "k=café");
  const auto damaged = text_of_bytes("a", std::string("ssl.key.password=x\0y", 20), Unmarked::latin1);
  REQUIRE(damaged.errors.size() == 1);
  CHECK(damaged.errors.front().source_line.empty());
}

TEST_CASE("a file above the limit is refused before it is read, whatever it is saved in") {
  const auto read_up_to = [](std::string_view bytes, std::size_t most) {
    const auto file = file_of(bytes);
    const auto text = read_file(file.get(), "large.json", most);
    return text.ok() ? "" : headline_of(text.errors.front());
  };
  const std::string wrong =
      "large.json:1:1: error[too-large]: the file has more than 100 bytes; that is the size limit";
  CHECK(read_up_to(std::string(100, 'x'), 100) == "");
  CHECK(read_up_to(std::string(104, 'x'), 100) == wrong);
  CHECK(read_up_to(utf16(std::u16string(100, u'x')), 100) == "");
  CHECK(read_up_to(utf16(std::u16string(102, u'x')), 100) == wrong);
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> endless(std::fopen("/dev/zero", "rb"), &std::fclose);
  CHECK(read_file(endless.get(), "zeros", 1'000'000).errors.front().code == "too-large");
}

TEST_CASE("what is no file says so") {
  CHECK(headline_of(read_file("tests/none", 10).errors.front()) == "tests/none: error[no-file]: cannot open the file");
  CHECK(headline_of(read_file("tests", 10).errors.front()) ==
        "tests: error[no-file]: this is a folder; name a file in it");
}

TEST_CASE("lines come one by one, decoded as whole files are") {
  CHECK(lines_of("a\r\nb\rc\n\nd") == Lines{"a", "b", "c", "", "d"});
  CHECK(lines_of(kMark + "look\n") == Lines{"look"});
  CHECK(lines_of("\xEFx") ==
        Lines{"walk.txt:1:1: error[encoding]: this is not UTF-8; saved as Latin-1 or Windows-1252? save it as UTF-8"});
  for (const bool is_big_endian : {false, true}) {
    CHECK(lines_of(utf16(u"next 2\r\n\r\nwhy é\r", is_big_endian)) == Lines{"next 2", "", "why é"});
  }
  CHECK(lines_of("a\nb\xE9") ==
        Lines{"a",
              "walk.txt:2:2: error[encoding]: this is not UTF-8; saved as Latin-1 or Windows-1252? save it as UTF-8"});
  CHECK(lines_of("") == Lines{});
  CHECK(lines_of(utf16(u"")) == Lines{});
  CHECK(lines_of("a\n" + std::string(LineStream::kLineBytesMax + 1, 'x')).back() ==
        "walk.txt:2:1: error[too-long]: the line has more than 100000 bytes");
}

TEST_CASE("lines of a stream are those of the whole text, whatever it holds and is saved in") {
  constexpr std::u16string_view kLetters = u"ab\r\n\r\n ;é→";
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    sim::Dice dice(seed);
    std::u16string units;
    for (std::int64_t i = dice.range(0, 20); i > 0; --i) {
      units += kLetters[static_cast<std::size_t>(dice.range(0, static_cast<std::int64_t>(kLetters.size()) - 1))];
    }
    const std::string bytes = utf16(units, seed % 2 == 0), whole = read(bytes);
    Lines lines;
    std::string_view rest = without_mark(whole);
    while (!rest.empty()) {
      const std::size_t end = std::min(rest.find('\n'), rest.size());
      std::string_view line = rest.substr(0, end);
      if (end < rest.size() && line.ends_with('\r')) line.remove_suffix(1);
      lines.emplace_back(line);
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    CAPTURE(seed);
    CHECK(lines_of(bytes) == lines);
    CHECK(lines_of(whole) == lines);
  }
}

}  // namespace text_file_test
