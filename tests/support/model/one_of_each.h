// Every kind of fact and of message once, with the values that its members begin with.
#pragma once

#include <vector>

#include "model/facts/facts.h"
#include "model/message.h"

namespace tests {

std::vector<model::Fact> one_of_each_fact();
std::vector<model::Body> one_of_each_body();

}  // namespace tests
