// The functions that the WebAssembly module exports. The host reserves room for a request, copies the request there,
// calls answer_request() and reads the answer from the module's memory. Only the module's build compiles this file.
#include <cstddef>
#include <cstdlib>
#include <new>
#include <string>
#include <typeinfo>

#include "playground/engine.h"

namespace {

constexpr int kOutOfMemory = 12;  // worker.ts knows this exit code

[[noreturn]] void end_without_memory() { std::_Exit(kOutOfMemory); }

struct ModuleState {
  playground::Session session;
  std::string request, answer;
};

// The host calls the module several times, so the module has to keep this state between the calls.
ModuleState& module_state() {
  static ModuleState state;
  return state;
}

}  // namespace

extern "C" {

[[clang::export_name("data_format")]] int data_format() { return playground::kDataFormat; }

[[clang::export_name("reserve_request")]] char* reserve_request(std::size_t bytes) {
  std::set_new_handler(end_without_memory);
  module_state().answer = std::string();
  module_state().request.resize(bytes);
  return module_state().request.data();
}

[[clang::export_name("answer_request")]] const char* answer_request() {
  ModuleState& state = module_state();
  state.answer = playground::answer(state.session, state.request);
  return state.answer.data();
}

[[clang::export_name("answer_bytes")]] std::size_t answer_bytes() { return module_state().answer.size(); }

// Debian's libc++ for WebAssembly has no exceptions, so the module provides the two functions behind `throw`. The
// project's only `throw` reports a lack of memory (SmallVec). A `throw` in a library means a bug, and traps.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): the C++ ABI defines these names.
void* __cxa_allocate_exception(std::size_t bytes) noexcept { return ::operator new(bytes); }

[[noreturn]] void __cxa_throw(void* /*exception*/, void* type, void (* /*destructor*/)(void*)) {
  if (type == &typeid(std::bad_alloc)) end_without_memory();
  std::abort();
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
}
