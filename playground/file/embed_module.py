#!/usr/bin/env python3
"""Writes the source file that defines module_asset(). Usage: `embed_module.py MODULE LICENCES OUT`."""

import json
import sys
from pathlib import Path

SOURCE = """#include "playground/file/module_asset.h"

#pragma GCC diagnostic ignored "-Woverlength-strings"

playground::ModuleAsset playground::module_asset() {{
  static constexpr char kModule[] = "{module}";
  static constexpr char kLicences[] = {licences};
  return {{{{kModule, sizeof kModule - 1}}, {{kLicences, sizeof kLicences - 1}}}};
}}
"""


def main() -> None:
    module, licences, out = (Path(argument) for argument in sys.argv[1:])
    # JSON writes plain text as a literal that C++ reads in the same way.
    literal = json.dumps(licences.read_text(encoding="utf-8"), ensure_ascii=False)
    _, encoded, _ = module.read_text(encoding="ascii").split('"')  # the script's only string
    out.write_text(SOURCE.format(module=encoded, licences=literal), encoding="utf-8")


if __name__ == "__main__":
    main()
