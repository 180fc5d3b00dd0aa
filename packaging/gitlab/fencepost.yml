# A job template that runs scenarios on a simulated Kafka cluster. Include this file, then add a job:
#
#   scenarios:
#     extends: .fencepost
#     variables:
#       FENCEPOST_URL: 'https://.../fencepost-VERSION-x86_64-linux.tar.gz'
#
# FENCEPOST_URL        The URL of a Fencepost release tarball.
# FENCEPOST_SHA256     The expected SHA-256 of the tarball. By default, it is read from SHA256SUMS next to the tarball.
# FENCEPOST_SCENARIOS  Scenario files and folders, separated by spaces. The default is scenarios.
# FENCEPOST_SEEDS      The range of seeds. Each seed tries another moment. The default is '1:20'.
# FENCEPOST_ARGUMENTS  Extra arguments for `fencepost test`, such as --expect 'writes_stopped <= 15s'.
# FENCEPOST_AUDIT      Arguments for `fencepost audit`, such as --from kafka. The job then fails on avoidable harm, and
#                      runs scenarios only if you set FENCEPOST_SCENARIOS too.
#
# If your job defines its own `script`, the program is on its PATH. Write the JUnit report to junit.xml.
.fencepost:
  image: alpine:3
  before_script:
    - |
      (
      set -- "${FENCEPOST_URL-}" "${FENCEPOST_SHA256-}" "$CI_PROJECT_DIR/.fencepost"
      # packaging/fetch, word for word:
      # fetch URL SHA256 FOLDER: unpacks a released tarball of Fencepost; the program is then FOLDER/bin/fencepost.
      # URL begins with https://, http:// or file://. With an empty SHA256 the file SHA256SUMS beside the tarball has to name
      # it. FOLDER appears when all is well; after an error it is as it was. Exit codes: 64 wrong arguments, 69 the rest.
      # The jobs of GitHub and GitLab run this: any POSIX shell, curl or wget, and what every image has.
      set -eu

      fail() {
        code=$1
        shift
        printf 'fencepost: %s\n' "$*" >&2
        exit "$code"
      }

      download() {
        case $1 in
          file://*) cp "${1#file://}" "$2" ;;
          *)
            if command -v curl >/dev/null; then
              curl --fail --silent --show-error --location --retry 3 --output "$2" "$1"
            elif command -v wget >/dev/null; then
              wget -q -O "$2" "$1"
            else
              fail 69 "needs curl or wget; install one of them first, or take another image"
            fi
            ;;
        esac
      }

      is_sum() {
        case $1 in *[!0-9a-f]*) return 1 ;; esac
        [ ${#1} -eq 64 ]
      }

      url=${1-} sum=${2-} folder=${3-}
      case $url in
        https://?* | http://?* | file:///?*) ;;
        '') fail 64 "which release? The address of its tarball is missing" ;;
        *) fail 64 "\"$url\" is no address: one begins with https://, http:// or file:///" ;;
      esac
      sum=$(printf '%s' "${sum#sha256:}" | tr A-F a-f)
      if [ -n "$sum" ] && ! is_sum "$sum"; then fail 64 "\"$sum\" is no SHA-256: that has 64 digits from 0 to f"; fi
      if [ -z "$folder" ] || { [ -e "$folder" ] && [ ! -e "$folder/bin/fencepost" ]; }; then
        fail 64 "\"$folder\" is no folder to unpack into: name one that does not exist yet"
      fi
      path=${url%%\?*}
      machine=$(uname -m)-$(uname -s | tr '[:upper:]' '[:lower:]')
      case ${path##*/} in
        *-"$machine".tar.gz) ;;
        fencepost-*-linux.tar.gz) fail 69 "${path##*/} is for another machine: this one is $machine" ;;
      esac

      mkdir -p "$(dirname "$folder")"
      part=$(mktemp -d "$folder.XXXXXX")
      trap 'rm -rf "$part"' EXIT
      trap 'exit 130' HUP INT TERM

      download "$url" "$part/tarball" || fail 69 "cannot download $url"
      if [ -z "$sum" ]; then
        download "${path%/*}/SHA256SUMS" "$part/sums" || fail 69 "no SHA256SUMS beside $url; give its SHA-256 yourself"
        while read -r digits name; do
          if [ "${name#\*}" = "${path##*/}" ]; then sum=$digits; fi
        done <"$part/sums"
        if [ -z "$sum" ]; then fail 69 "the SHA256SUMS beside $url does not name it"; fi
      fi
      found=$(sha256sum "$part/tarball")
      found=${found%% *}
      if [ "$found" != "$sum" ]; then fail 69 "$url has the SHA-256 $found, not $sum: it is another file"; fi

      mkdir "$part/tree"
      tar -xzf "$part/tarball" -C "$part/tree" 2>/dev/null || fail 69 "$url is no archive (tar.gz)"
      set -- "$part"/tree/*/bin/fencepost
      [ -f "$1" ] || fail 69 "$url holds no bin/fencepost"
      version=$("$1" --version) || fail 69 "$url holds a program that does not run here"
      rm -rf "$folder"
      mv "${1%/bin/fencepost}" "$folder"
      echo "$version"
      # The end of packaging/fetch.
      )
      export PATH="$CI_PROJECT_DIR/.fencepost/bin:$PATH"
  script:
    - |
      # packaging/words.sh, word for word:
      # with_words TEXT COMMAND...: runs the command with the words of TEXT as further arguments. TEXT is never evaluated.
      # White space separates words, and unquoted globs expand. A quote is special only at the start of a word or after the
      # word's first =, so {"never":"record_lost"} and bob's.json keep their quotes. Returns 64 if a quote is not closed.
      with_words() (
        rest=$1
        shift
        while rest=${rest#"${rest%%[![:space:]]*}"} && [ -n "$rest" ]; do
          literal=${rest%%[[:space:]=\"\']*}
          case $rest in
            [\"\']*) ;;
            "$literal"=[\"\']*) literal=$literal= ;;
            *) literal= ;;
          esac
          rest=${rest#"$literal"}
          while quote=${rest%"${rest#[\"\']}"} && [ -n "$quote" ]; do
            rest=${rest#?}
            if [ "${rest#*"$quote"}" = "$rest" ]; then
              printf 'fencepost: the closing quote is missing: %s\n' "$quote$rest" >&2
              exit 64
            fi
            literal=$literal${rest%%"$quote"*}
            rest=${rest#*"$quote"}
          done
          pattern=${rest%%[[:space:]]*}
          rest=${rest#"$pattern"}
          # shellcheck disable=SC2086  # expands the globs
          set -- "$@" "$literal"$pattern
        done
        "$@"
      )
      # The end of packaging/words.sh.
      run_scenarios() {
        with_words "${FENCEPOST_ARGUMENTS-}" fencepost test "$@" --seeds "${FENCEPOST_SEEDS:-1:20}" --jobs 0 \
          --junit junit.xml
      }
      code=0
      if [ -n "${FENCEPOST_AUDIT-}" ]; then with_words "$FENCEPOST_AUDIT" fencepost audit || code=$?; fi
      if [ -n "${FENCEPOST_SCENARIOS-}" ] || [ -z "${FENCEPOST_AUDIT-}" ]; then
        with_words "${FENCEPOST_SCENARIOS:-scenarios}" run_scenarios || code=$?
      fi
      (exit $code)
  artifacts:
    when: always
    reports:
      junit: junit.xml
