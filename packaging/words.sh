# shellcheck shell=sh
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
