"""The build of the playground's WebAssembly module."""
