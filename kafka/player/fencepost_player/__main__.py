"""`python -m fencepost_player`. calls.py describes the arguments."""

import importlib
import sys

from fencepost_player import bytecode

if __name__ == "__main__":
    bytecode.use_cache()
    sys.exit(importlib.import_module("fencepost_player.calls").main())
