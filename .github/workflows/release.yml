# Builds the packages of a tag such as v0.2.0, and attaches them to a draft release. A maintainer publishes the draft.
name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      # Without git, the checkout has no commit, and the packages take their timestamps from the commit.
      - name: Install git
        run: |
          apt-get update && apt-get install -y --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # action.yml derives the URL of its download from the version in meson.build.
      - name: Compare the tag with the version
        run: |
          if ! grep -qxF "  version: '${GITHUB_REF_NAME#v}'," meson.build; then
            echo "The tag $GITHUB_REF_NAME does not match the version in meson.build." >&2
            exit 1
          fi
      - uses: ./.github/actions/toolchain
      - name: Build the packages
        run: |
          tests/install-packages packages
          packaging/build --arch x86_64
          packaging/build --arch aarch64
      - name: Run a scenario with each program
        run: |
          for tarball in build-packages/dist/*-linux.tar.gz; do tar -xf "$tarball" -C "$RUNNER_TEMP"; done
          cd "$RUNNER_TEMP"
          "./fencepost-${GITHUB_REF_NAME#v}-x86_64-linux/bin/fencepost" run leader-crash
          qemu-aarch64-static "fencepost-${GITHUB_REF_NAME#v}-aarch64-linux/bin/fencepost" run leader-crash
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build-packages/dist
          if-no-files-found: error

  draft:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - name: Create the draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag --title "Fencepost ${GITHUB_REF_NAME#v}" \
            --notes "Upgrade notes: $GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md"
