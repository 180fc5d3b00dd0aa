name: Fencepost
description: Run scenarios of a simulated Kafka cluster, and mark the lines of what fails
branding:
  icon: git-branch
  color: blue
inputs:
  scenarios:
    description: Folders and files with scenarios, with blanks between them; '' only puts the program on the PATH
    default: scenarios
  seeds:
    description: Each scenario runs with every seed from A to B (A:B)
    default: '1:20'
  arguments:
    description: More arguments of `fencepost test`, such as --never record_lost
    default: ''
  junit:
    description: File for a JUnit report; '' writes none
    default: junit.xml
  audit:
    description: Arguments of `fencepost audit`, such as --from kafka/server.properties; '' audits nothing
    default: ''
  tolerate:
    description: The audit fails if so many failures lose records that were acknowledged with acks=all
    default: '1'
  url:
    description: Address of a tarball to take instead of the release of this action
    default: ''
  sha256:
    description: SHA-256 of the tarball; without it, that of the file SHA256SUMS beside it
    default: ''
runs:
  using: composite
  steps:
    - name: Fetch the program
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
        fencepost test $SCENARIOS ${SEEDS:+--seeds "$SEEDS"} --jobs 0 --format github \
          --summary "$GITHUB_STEP_SUMMARY" ${JUNIT:+--junit "$JUNIT"} $ARGUMENTS
    - name: Audit the cluster
      if: inputs.audit != ''
      shell: sh
      env:
        AUDIT: ${{ inputs.audit }}
        TOLERATE: ${{ inputs.tolerate }}
      run: |
        code=0
        fencepost audit $AUDIT --tolerate "$TOLERATE" >"$RUNNER_TEMP/audit.txt" || code=$?
        cat "$RUNNER_TEMP/audit.txt"
        sed 's/^/    /' "$RUNNER_TEMP/audit.txt" >>"$GITHUB_STEP_SUMMARY"
        exit $code
