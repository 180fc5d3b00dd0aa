// The entries of "faults" and "expect" that are words. --fault and --expect add such entries too, so words mean the
// same in a file and on the command line.
#pragma once

#include <cstdint>
#include <functional>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

enum class EntryKind : std::uint8_t { fault, expectation };

// Returns the object that a string stands for. All its parts have the string's place, and its `text` keeps the words.
// The problems have no place.
Result<Value> object_of_words(EntryKind kind, const Value& words);
inline bool is_from_words(const Value& entry) { return entry.is_object() && !entry.text.empty(); }

// Replaces the strings in both lists by their objects, so that the code which edits a scenario sees only JSON. Words
// with a mistake stay, and read_entry() reports them.
void expand_words(Value& scenario);

// Reads an object. A trial must leave no trace except for its problems.
enum class EntryUse : std::uint8_t { kept, trial };
using EntryReader = std::function<void(const Value&, EntryUse, Problems&)>;

// Calls `read` with the entry's object. If the entry was written as words, only its first error is kept, and that error
// gets advice in words. The advice offers only words that pass a trial.
void read_entry(EntryKind kind, const Value& entry, const sim::Plan& plan, Problems& problems, const EntryReader& read);

}  // namespace scenarios
