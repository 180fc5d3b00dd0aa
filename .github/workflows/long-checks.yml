# Runs each long check of .ci/run as its own job, with fresh seeds. Each job prints the command that repeats it.
name: long checks

on:
  schedule:
    - cron: '17 2 * * 1'
  workflow_dispatch:
    inputs:
      seed:
        description: The first seed of an earlier run. By default, a new seed is drawn.
        type: string

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      checks: ${{ steps.plan.outputs.checks }}
      seed: ${{ steps.plan.outputs.seed }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: List the checks and draw a seed
        id: plan
        shell: bash
        env:
          SEED: ${{ inputs.seed }}
        run: |
          checks=$(.ci/run --list | python3 -c 'import json, sys; print(json.dumps(sys.stdin.read().split()))')
          printf 'checks=%s\nseed=%s\n' "$checks" "${SEED:-$(shuf -i 1000-999999999 -n 1)}" | tee -a "$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.check }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        check: ${{ fromJSON(needs.plan.outputs.checks) }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # --init reaps orphaned processes. A rehearsal needs namespaces, and debootstrap needs mounts.
      options: --init --privileged
    timeout-minutes: 300
    env:
      CHECK: ${{ matrix.check }}
      FENCEPOST_FIRST_SEED: ${{ needs.plan.outputs.seed }}
    steps:
      - name: Print the command that repeats this job
        run: |
          echo "At $GITHUB_SHA: FENCEPOST_FIRST_SEED=$FENCEPOST_FIRST_SEED .ci/run $CHECK" | tee -a "$GITHUB_STEP_SUMMARY"
      - name: Install git
        run: |
          apt-get update && apt-get install -y --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: .ci/run "$CHECK"
