name: toolchain
description: Puts the releases that tests/install-toolchain installs first on the PATH.

runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - shell: bash
      run: |
        apt-get update && apt-get install -y --no-install-recommends libc6-dev
        tests/install-toolchain /opt/toolchain >>"$GITHUB_PATH"
