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
std::string story(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Line>& lines) {
  std::string text = fmt::format("<h1>{}</h1>\n<p>{}</p>\n<p>{}: {}</p>\n<ol>\n", xml_text(plan.title),
                                 xml_text(plan.story), word_of(outcome), joined(findings_of(outcome), " · "));
  for (const Line& line : lines) {
    text += fmt::format("<li>{} s {}: {}{}</li>\n", seconds_text(line.at.us), xml_text(line.who), xml_text(line.what),
                        line.why.empty() ? "" : " (" + xml_text(line.why) + ")");
  }
  return text + "</ol>\n";
}

// A '<' could end the script element. JSON has this character only inside strings, where an escape means the same.
void append_without_markup(std::string& html, std::string_view json) {
  for (std::size_t at = json.find('<'); at != std::string_view::npos; at = json.find('<')) {
    html.append(json.substr(0, at)).append("\\u003c");
    json.remove_prefix(at + 1);
  }
  html += json;
}

}  // namespace

std::string html_of(const PageParts& parts) {
  const PageAsset asset = page_asset();
  std::string html = fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; script-src '{}'{}; style-src '{}'; "
      "img-src data:; base-uri 'none'; form-action 'none'\">\n"
      "<meta name=\"viewport\" content=\"width=device-width\">\n<meta name=\"color-scheme\" content=\"light dark\">\n"
      "<link rel=\"icon\" href=\"data:,\">\n<title>{}</title>\n<style>",
      asset.script_hash, parts.runs_engine ? " 'wasm-unsafe-eval'; worker-src blob:" : "", asset.style_hash,
      xml_text(parts.title));
  html += asset.style;
  html += fmt::format("</style>\n</head>\n<body>\n<div id=\"page\"{}>\n", parts.has_curtain ? " data-curtain" : "");
  html += parts.fallback;
  html += fmt::format("</div>\n<script type=\"application/json\" id=\"{}\">", parts.data_id);
  append_without_markup(html, parts.data);
  html += "</script>\n<script>";
  html += asset.script;
  html += "</script>\n</body>\n</html>\n";
  return html;
}

Page page_of(const sim::Plan& plan, const std::string& repeat, bool has_curtain, const std::string& range) {
  WatchedRun watched = watched_run(plan, {.repeat = repeat, .with_causes = true, .times = {}, .range = range});
  sim::Outcome& outcome = watched.run.outcome;
  std::string html = html_of(
      {.title = fmt::format("{} · seed {} · Fencepost", plan.title.empty() ? plan.file : plan.title, outcome.seed),
       .fallback = story(plan, outcome, watched.lines) + (range.empty() ? "" : "<p>" + xml_text(range) + "</p>\n"),
       .data_id = "run",
       .data = std::move(watched.data),
       .has_curtain = has_curtain});
  return {std::move(html), std::move(outcome)};
}

}  // namespace reports
