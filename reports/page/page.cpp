#include "reports/page/page.h"

#include <fmt/format.h>

#include "reports/page/page_asset.h"
#include "reports/page/watched_run.h"
#include "reports/run/verdict.h"
#include "reports/story/narrate.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// The page shows this before the script runs, and without a script: the story as text.
std::string story(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::string text = fmt::format("<h1>{}</h1>\n<p>{}</p>\n<p>{}: {}</p>\n<ol>\n", xml_text(plan.title),
                                 xml_text(plan.story), word_of(outcome), joined(findings_of(outcome), " · "));
  for (const Line& line : narrate(plan, outcome)) {
    text += fmt::format("<li>{} s {}: {}{}</li>\n", seconds_text(line.at.us), xml_text(line.who), xml_text(line.what),
                        line.why.empty() ? "" : " (" + xml_text(line.why) + ")");
  }
  return text + "</ol>\n";
}

}  // namespace

Page page_of(const sim::Plan& plan, const std::string& repeat) {
  WatchedRun watched = watched_run(plan, {.repeat = repeat, .with_causes = true, .times = {}});
  sim::CausalRun& run = watched.run;
  Page page;
  const PageAsset asset = page_asset();
  const std::string title = plan.title.empty() ? plan.file : plan.title;
  page.html = fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; script-src '{}'; style-src '{}'; "
      "img-src data:; base-uri 'none'; form-action 'none'\">\n"
      "<meta name=\"viewport\" content=\"width=device-width\">\n<meta name=\"color-scheme\" content=\"light dark\">\n"
      "<link rel=\"icon\" href=\"data:,\">\n<title>{} · seed {} · Fencepost</title>\n<style>",
      asset.script_hash, asset.style_hash, xml_text(title), run.outcome.seed);
  page.html += asset.style;
  page.html += "</style>\n</head>\n<body>\n<div id=\"page\">\n";
  page.html += story(plan, run.outcome);
  page.html += "</div>\n<script type=\"application/json\" id=\"run\">";
  page.html += watched.data;
  page.html += "</script>\n<script>";
  page.html += asset.script;
  page.html += "</script>\n</body>\n</html>\n";
  page.outcome = std::move(run.outcome);
  return page;
}

}  // namespace reports
