// The committed WebAssembly module, as embed_module.py puts it into the program.
#pragma once

#include <string_view>

namespace playground {

struct ModuleAsset {
  std::string_view module;    // compressed with gzip, then encoded in base64
  std::string_view licences;  // of the libraries that the module contains
};
ModuleAsset module_asset();

}  // namespace playground
