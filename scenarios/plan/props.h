// Stored scenarios may have a client's "config" under the older name "props". The loader renames it, so that the code
// which reads or edits a scenario knows only "config".
#pragma once

#include "scenarios/json/json_value.h"

namespace scenarios {

// A client has both members if the user has applied an edit of `why` to such a file. They are then joined, unless they
// share a key or one of them is no object. In that case "props" stays, and the reader reports it.
void rename_props(Value& scenario);

// Returns the scenario with the names that its file has. A stored campaign's id hashes those names.
Value with_written_props(Value scenario);

}  // namespace scenarios
