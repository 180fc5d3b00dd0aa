name: Fencepost
description: Run scenarios on a simulated Kafka cluster and annotate the lines that fail
branding:
  icon: git-branch
  color: blue
inputs:
  scenarios:
    description: Scenario files and folders, separated by spaces. '' only adds the program to the PATH.
    default: scenarios
  seeds:
    description: The range of seeds, written as FIRST:LAST. Each seed tries the faults at another moment.
    default: '1:20'
  arguments:
    description: Extra arguments for `fencepost test`, such as --expect 'writes_stopped <= 15s'.
    default: ''
  junit:
    description: The path of the JUnit report. '' disables the report.
    default: junit.xml
  audit:
    description: Arguments for `fencepost audit`, such as --from kafka. It fails on avoidable harm. '' skips the audit.
    default: ''
  tolerate:
    description: If set, the audit fails only if this many failures (0 to 2) can lose records or stop writes.
    default: ''
  accept:
    description: Topics whose findings do not fail the audit, as globs separated by spaces.
    default: ''
  url:
    description: The URL of a Fencepost tarball. By default, the action downloads its own release.
    default: ''
  sha256:
    description: The expected SHA-256 of the tarball. By default, it is read from SHA256SUMS next to the tarball.
    default: ''
runs:
  using: composite
  steps:
    - name: Fetch the program
      id: fetch
      shell: sh
      env:
        # GitHub gives this one to expressions here, but not to the shell.
        REPOSITORY: ${{ github.action_repository }}
        URL: ${{ inputs.url }}
        SHA256: ${{ inputs.sha256 }}
      run: |
        if [ -z "$URL" ] && [ -n "$REPOSITORY" ]; then
          # The action may be called by a commit or a branch; its sources know the release.
          version=$(sed -n "s/^  version: '\(.*\)',$/\1/p" "$GITHUB_ACTION_PATH/meson.build")
          URL=$GITHUB_SERVER_URL/$REPOSITORY/releases/download/v$version/fencepost-$version-$(uname -m)-linux.tar.gz
        fi
        sh "$GITHUB_ACTION_PATH/packaging/fetch" "$URL" "$SHA256" "$RUNNER_TEMP/fencepost"
        echo "$RUNNER_TEMP/fencepost/bin" >>"$GITHUB_PATH"
    - name: Run the scenarios
      if: inputs.scenarios != ''
      shell: sh
      env:
        SCENARIOS: ${{ inputs.scenarios }}
        SEEDS: ${{ inputs.seeds }}
        ARGUMENTS: ${{ inputs.arguments }}
        JUNIT: ${{ inputs.junit }}
      run: |
        . "$GITHUB_ACTION_PATH/packaging/words.sh"
        run_scenarios() {
          with_words "$ARGUMENTS" fencepost test "$@" ${SEEDS:+--seeds "$SEEDS"} --jobs 0 --format github \
            --summary "$GITHUB_STEP_SUMMARY" ${JUNIT:+--junit "$JUNIT"}
        }
        with_words "$SCENARIOS" run_scenarios
    - name: Audit the cluster
      # Without a status function, GitHub would skip this step after a failed scenario.
      if: ${{ !cancelled() && steps.fetch.outcome == 'success' && inputs.audit != '' }}
      shell: sh
      env:
        AUDIT: ${{ inputs.audit }}
        TOLERATE: ${{ inputs.tolerate }}
        ACCEPT: ${{ inputs.accept }}
      run: |
        . "$GITHUB_ACTION_PATH/packaging/words.sh"
        run_audit() {
          # The globs of AUDIT name files, and are expanded by now. Those of ACCEPT name topics.
          set -f
          accepted=$(with_words "$ACCEPT" printf '%s\n')
          for topics in $accepted; do set -- "$@" "--accept=$topics"; done
          indent=
          case " $*" in
            *" --format markdown"* | *" --format=markdown"*) ;;
            *" --format"*) indent='    ' ;;
            *) set -- "$@" --format markdown ;;
          esac
          code=0
          fencepost audit "$@" ${TOLERATE:+--tolerate "$TOLERATE"} >"$RUNNER_TEMP/audit.txt" || code=$?
          cat "$RUNNER_TEMP/audit.txt"
          sed "s/^/$indent/" "$RUNNER_TEMP/audit.txt" >>"$GITHUB_STEP_SUMMARY"
          return $code
        }
        with_words "$AUDIT" run_audit
