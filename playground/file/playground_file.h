// The playground as one HTML file, which has the page, the engine's module and the scenarios to start from.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace playground {

struct EmbeddedTranslation {
  std::string language, title, text;
};

struct EmbeddedScenario {
  std::string name;  // the file name without its extension
  std::string title;
  std::string text;
  bool is_own = false;  // a lesson that the command line named
  std::vector<EmbeddedTranslation> translations{};
};

struct FileContents {
  std::vector<EmbeddedScenario> library, lessons;
  std::optional<EmbeddedScenario> opening;  // without it, the page opens on its first screen
};

// The embedded data has the type `Embedded` of reports/page/src/engine/requests.ts.
std::string playground_html(const FileContents& contents);

}  // namespace playground
