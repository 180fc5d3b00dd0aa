# shellcheck shell=bash disable=SC2154
# Finds the C++ compiler and the Python interpreter. A script sets `root` to the top of the clone, and reads this file.

python_release=$(<"$root/.python-version")

# Prints the first compiler that has the required features. CXX may hold several words, and leaves no other choice.
find_compiler() {
  local compiler
  for compiler in "${CXX:-c++}" "${CXX:-g++-16}"; do
    if $compiler -std=c++23 -x c++ -E "$root/packaging/required_features.h" >/dev/null 2>&1; then
      echo "$compiler"
      return
    fi
  done
  return 1
}

# Prints the path of the first interpreter that is new enough. It asks in the clone, where pyenv reads .python-version.
find_python() {
  local python
  for python in python3 "python$python_release"; do
    if (cd "$root" && "$python" -c "import sys
sys.exit(1) if sys.version_info < (${python_release/./, }) else print(sys.executable)" 2>/dev/null); then return; fi
  done
  return 1
}

# Prints what a command is, for a message.
describe() {
  local version
  if version=$($1 --version 2>/dev/null); then echo "$1 is ${version%%$'\n'*}"; else echo "$1 was not found"; fi
}

# Ends the script with one message and the exit code 69 if the compiler or Python is missing or too old.
require_toolchain() {
  local needed='' found='' on_mac=''
  if ! find_compiler >/dev/null; then
    needed='GCC 16 (or another compiler with the library of C++23)'
    found=$(describe "${CXX:-c++}")
    on_mac='install the latest Command Line Tools with "xcode-select --install" or Software Update, '
  fi
  if ! find_python >/dev/null; then
    needed="${needed:+$needed and }Python $python_release"
    found="${found:+$found, and }$(describe python3)"
    on_mac="${on_mac}run \"brew install python@$python_release\", "
  fi
  if [[ -z $needed ]]; then return; fi
  echo "fencepost: needs $needed, but $found." >&2
  if [[ $(uname -s) == Darwin ]]; then
    echo "  To continue, ${on_mac}and repeat the command." >&2
  else
    echo "  If your distribution has no such package, install micromamba and run this line. Then repeat the command." >&2
    echo "  ${CXX:+unset CXX; }export PATH=\"\$($(printf %q "$root/tests/install-toolchain") ~/fencepost-toolchain):\$PATH\"" >&2
  fi
  exit 69
}
