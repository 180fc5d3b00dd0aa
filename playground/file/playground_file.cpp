#include "playground/file/playground_file.h"

#include <string_view>
#include <utility>

#include "playground/catalogue.h"
#include "playground/file/module_asset.h"
#include "reports/page/page.h"
#include "reports/text/json_writer.h"

namespace playground {
namespace {

void write_embedded(reports::JsonWriter& json, const EmbeddedScenario& scenario) {
  json.begin_object();
  json.member("name", scenario.name);
  json.member("title", scenario.title);
  json.member("text", scenario.text);
  if (scenario.is_own) json.member("own", true);
  if (!scenario.translations.empty()) {
    json.key("translations");
    json.begin_array();
    for (const EmbeddedTranslation& translation : scenario.translations) {
      json.begin_object();
      json.member("language", translation.language);
      json.member("title", translation.title);
      json.member("text", translation.text);
      json.end_object();
    }
    json.end_array();
  }
  json.end_object();
}

void write_embedded_list(reports::JsonWriter& json, std::string_view key, const std::vector<EmbeddedScenario>& list) {
  json.key(key);
  json.begin_array();
  for (const EmbeddedScenario& scenario : list) write_embedded(json, scenario);
  json.end_array();
}

}  // namespace

std::string playground_html(const FileContents& contents) {
  std::string data;
  reports::JsonWriter json(data);
  json.begin_object();
  json.key("catalogue");
  json.begin_object();
  write_catalogue(json);
  json.end_object();
  write_embedded_list(json, "library", contents.library);
  write_embedded_list(json, "lessons", contents.lessons);
  if (contents.opening) {
    json.key("opening");
    write_embedded(json, *contents.opening);
  }
  json.member("licences", module_asset().licences);
  json.member("module", module_asset().module);
  json.end_object();
  return reports::html_of({.title = "Fencepost playground",
                           .fallback = "<h1>Fencepost playground</h1>\n<noscript>The playground simulates a Kafka "
                                       "cluster in your browser, so it needs JavaScript.</noscript>\n",
                           .data_id = "playground",
                           .data = std::move(data),
                           .runs_engine = true});
}

}  // namespace playground
