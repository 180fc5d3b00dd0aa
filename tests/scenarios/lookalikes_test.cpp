#include "scenarios/json/lookalikes.h"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace lookalikes_test {

using namespace scenarios;

TEST_CASE("a placeholder is found as the usual tools write them") {
  for (const std::string_view text :
       {"${BROKER_ID}", "${env:BROKER_ID}", "{{ broker_id }}", "<id>", "<your broker id>", "@broker.id@", "%ID%",
        "$BROKER_ID", "$(BROKER_ID)", "__BROKER_ID__", "#{BrokerId}", "<%= id %>"}) {
    CAPTURE(text);
    CHECK(placeholder_in(text) == text);
    CHECK(placeholder_in("rack-" + std::string(text) + "-a") == text);
    CHECK(advice_on_text(text) == std::string(text) + " is a placeholder that is not filled in");
  }
}

TEST_CASE("what has signs of its own is no placeholder") {
  for (const std::string_view text : {"",
                                      "1@host1:9093,2@host2:9093",
                                      "PLAINTEXT://:9092",
                                      "50%",
                                      "10% to 20%",
                                      "a < b > c",
                                      "<3",
                                      "$5",
                                      "{}",
                                      "${}",
                                      "us-east",
                                      "a@b.c",
                                      "b@c@d",
                                      "__",
                                      "x__y__z",
                                      "leader(t-0)",
                                      "100$",
                                      "%",
                                      "@",
                                      "<",
                                      "{{",
                                      "$(",
                                      "-> b2"}) {
    CAPTURE(text);
    CHECK(placeholder_in(text).empty());
    CHECK(advice_on_text(text) == "");
  }
}

TEST_CASE("quotes of word processors and of other languages are seen, also where they are mixed") {
  for (const std::string_view text :
       {"“none”", "”none”", "„none“", "“none\"", "'none'", "`none`", "«none»", "’none’"}) {
    CAPTURE(text);
    const auto quoted = foreign_quotes_at(std::string(text) + ", 5");
    REQUIRE(quoted);
    CHECK(quoted->end == text.size());
    CHECK(advice_on_text(text) == "write none without the quotes around it");
  }
  CHECK(foreign_quotes_at("'the broker's log'")->end == 18);
  CHECK_FALSE(foreign_quotes_at("none"));
  CHECK_FALSE(foreign_quotes_at("\"none\""));
  CHECK_FALSE(foreign_quotes_at("“none\n”"));
}

TEST_CASE("true and false are known in other words") {
  for (const std::string_view text : {"True", "TRUE", "yes", "on", "1", " true ", "“true”", "\"true\""}) {
    CHECK(advice_on_boolean(text) == "write true");
  }
  for (const std::string_view text : {"False", "no", "off", "0"}) CHECK(advice_on_boolean(text) == "write false");
  CHECK(advice_on_boolean("maybe") == "");
  CHECK(advice_on_boolean("%FLAG%") == "%FLAG% is a placeholder that is not filled in");
}

}  // namespace lookalikes_test
