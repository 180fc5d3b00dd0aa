# Runs .ci/run on Linux. On macOS, it runs the library and compares the fingerprints with those from Linux.
# A pull request must also pass the gate with its base as the baseline.
name: tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init # reaps the processes that tests leave without a parent
    timeout-minutes: 90
    steps:
      - name: Install git
        run: |
          apt-get update && apt-get install -y --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # clang-format reads the history
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: .ci/run
      - run: tests/checks/fingerprints build/cli/fencepost >linux.txt
      - uses: actions/upload-artifact@v7
        with:
          name: fingerprints
          path: linux.txt
          if-no-files-found: error

  gate:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 45
    steps:
      - name: Install git
        run: |
          apt-get update && apt-get install -y --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 2 # HEAD merges the pull request, and its first parent is the base
      - uses: ./.github/actions/toolchain
      - run: tests/gate HEAD^1
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: protocol-found
          path: protocol-found
          if-no-files-found: ignore

  macos:
    needs: linux
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: brew install python@3.15
      - run: brew install ninja pkgconf fmt nlohmann-json cli11 utf8cpp utf8proc libyaml asio lz4 snappy zstd
      - name: Build the program and run the library
        run: /bin/bash ./fencepost test scenarios/library --seeds 1:20
      - uses: actions/download-artifact@v8
        with:
          name: fingerprints
      - name: Compare the fingerprints
        run: |
          tests/checks/fingerprints build/cli/fencepost >macos.txt
          diff linux.txt macos.txt
