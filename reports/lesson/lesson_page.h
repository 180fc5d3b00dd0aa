// A lesson as one page: six boxes, to be printed or filled in. It is made without the answers, so that none can be on
// it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"

namespace reports {

struct PageQuestion {
  std::string id, ask;
  std::string form;  // how an answer is written
};
struct LessonPage {
  int number = 0;
  std::string name;  // "05-unclean"
  std::string title, story, goal;
  std::int64_t minutes = 0;
  const sim::Plan* plan = nullptr;
  std::vector<PageQuestion> questions, switched;
  std::string switch_ask;
  std::vector<std::string> commands;  // of box 3, as they are typed
};

// For people: a line to write on below each question.
std::string text_of_page(const LessonPage& page);
// For `lab check`: the page as comments of a JSON object with a blank for each question.
std::string sheet_of_page(const LessonPage& page);

// The cluster when the scenario begins: who leads and follows what, in which rack, who controls; the clients. Lines
// without a margin.
std::string cluster_picture(const sim::Plan& plan, std::size_t columns);

struct ListedLesson {
  int number = 0, id = 0;
  std::string name, title;
  std::int64_t minutes = 0;
  bool is_topic = false;      // of the first course
  std::int64_t extends = 0;   // the id of a topic, or 0
  std::string mode, version;  // of part 1
};
// Lists each topic with the lessons that extend it, and then the other lessons.
std::string text_of_lessons(const std::vector<ListedLesson>& lessons);
std::string json_of_lessons(const std::vector<ListedLesson>& lessons);

}  // namespace reports
