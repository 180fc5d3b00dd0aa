// The output of `--version`. Stored files get kVersion alone, so that they do not change with every commit.
#pragma once

namespace cli {

// Returns "fencepost VERSION (COMMIT)", or "fencepost VERSION" if the sources were not a Git checkout.
// embed_version.py writes the definition.
const char* version_line();

}  // namespace cli
