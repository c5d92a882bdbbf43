# deployment/plan/shell/recover/put-back.sh: writes keys again: deleted ones from the history, or those of `saved_keys`.
# `etcdctl txn` reads Go's string literals, and `-w fields` prints them, so a key or a value can have any bytes.

unless_changed() {   # KEY REVISION REQUEST NAME
  local said; said=$(printf 'mod(%s) = "%s"\n\n%s\n\n\n' "$1" "$2" "$3" | etcdctl txn) || return
  if [[ $said = SUCCESS* ]]; then echo "Put back: $4"; else echo "Skipped, because it was written since: $4"; fi
}

put_deleted_keys() {   # REVISION RANGE...
  local keys key value; keys=$(slowly etcdctl get --keys-only -w fields --rev "$@") || return
  while IFS= read -r key; do
    [[ $key = '"Key" : '* ]] || continue; key=${key#* : }
    value=$(printf '\nget --rev %s -- %s\n\n\n' "$1" "$key" | etcdctl txn -w fields | grep -a '^"Value" : ') &&
      unless_changed "$key" 0 "put -- $key ${value#* : }" "$key" || return
  done <<<"$keys"
}

saved_field() {
  local pattern="\"$1\": *\"?([^\",}]*)"
  [[ $line =~ $pattern ]] || stop "a line of $saved_keys has no $1." 'Only remove whole lines.' || return
  echo "${BASH_REMATCH[1]}"
}

saved_name() {
  local pattern='"name": *"(([^"\]|\\.)*)"'
  [[ $line =~ $pattern ]] && printf '%s\n' "${BASH_REMATCH[1]}"
}

saved_bytes() (   # In a subshell.
  set -o pipefail; saved_field "$1" | base64 -d | od -An -v -tx1 | escaped
)

put_saved_keys() {
  local line key kept request; [ -r "$saved_keys" ] || stop "$saved_keys is missing in $PWD." || return
  while read -r line || [ "$line" ]; do
    case $line in
      '') continue ;;
      *'"lease":'*) echo "Skipped, because it has a lease: $(saved_name)"; continue ;;
      *'"mayBeOlder":'*) echo "Skipped, because its value may be older: $(saved_name)"; continue ;;
    esac
    key=$(saved_bytes key) && kept=$(saved_field keptRevision) || return
    case $(saved_field fate) in
      lost | taken-back) request="put -- \"$key\" \"$(saved_bytes value)\"" || return ;;
      brought-back) request="del -- \"$key\"" ;;
      *) continue ;;
    esac
    unless_changed "\"$key\"" "$kept" "$request" "$(saved_name)" || return
  done <"$saved_keys"
}
