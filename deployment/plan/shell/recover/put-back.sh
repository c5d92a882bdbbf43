# deployment/plan/shell/recover/put-back.sh: writes keys again: deleted ones from the history, or those of `saved_keys`.
# `etcdctl txn` reads Go's string literals, and `-w fields` prints them, so a key or a value can have any bytes.

unless_changed() {   # KEY REVISION REQUEST NAME
  local said
  said=$(printf 'mod(%s) = "%s"\n\n%s\n\n\n' "$1" "$2" "$3" | etcdctl txn) || return
  case $said in
    SUCCESS*) echo "Put back: $4" ;;
    FAILURE*) echo "Skipped, because it was written since: $4" ;;
    *) return 1 ;;
  esac
}

put_deleted_keys() {   # REVISION RANGE...
  local keys key said value
  keys=$(slowly etcdctl get --keys-only -w fields --rev "$@") || return
  while IFS= read -r key; do
    if [[ $key != '"Key" : '* ]]; then continue; fi
    key=${key#* : }
    said=$(printf '\nget --rev %s -- %s\n\n\n' "$1" "$key" | etcdctl txn -w fields) || return
    value=$(value_in Value "$said") || return
    unless_changed "$key" 0 "put -- $key $value" "$key" || return
  done <<<"$keys"
}

saved_field() {
  local pattern="\"$1\": *\"?([^\",}]*)"
  if [[ $line =~ $pattern ]]; then
    echo "${BASH_REMATCH[1]}"
  else
    stop "a line of $saved_keys has no $1." 'Only remove whole lines.'
  fi
}

saved_name() {
  local pattern='"name": *"(([^"\]|\\.)*)"'
  if [[ $line =~ $pattern ]]; then printf '%s\n' "${BASH_REMATCH[1]}"; fi
}

saved_bytes() (   # In a subshell.
  set -o pipefail
  saved_field "$1" | base64 -d | od -An -v -tx1 | escaped
)

put_saved_key() {   # That of `line`.
  local key kept fate value
  key=$(saved_bytes key) || return
  kept=$(saved_field keptRevision) || return
  fate=$(saved_field fate) || return
  if [[ $fate = lost || $fate = taken-back ]]; then
    value=$(saved_bytes value) || return
    unless_changed "\"$key\"" "$kept" "put -- \"$key\" \"$value\"" "$(saved_name)"
  elif [ "$fate" = brought-back ]; then
    unless_changed "\"$key\"" "$kept" "del -- \"$key\"" "$(saved_name)"
  fi
}

put_saved_keys() {
  local line
  if [ ! -r "$saved_keys" ]; then
    stop "$saved_keys is missing in $PWD."
    return
  fi
  while read -r line || [ "$line" ]; do
    case $line in
      '') ;;
      *'"lease":'*) echo "Skipped, because it has a lease: $(saved_name)" ;;
      *'"mayBeOlder":'*) echo "Skipped, because its value may be older: $(saved_name)" ;;
      *) put_saved_key || return ;;
    esac
  done <"$saved_keys"
}
