# deployment/plan/shell/recover/v2-keys.sh: a snapshot has no keys of the v2 API. A member that still serves them is asked for
# them before it is stopped, because its files may no longer have them.
# The v2 mode of etcdctl has other variables for TLS. It does not list hidden keys.

v2ctl() {
  ETCDCTL_API=2 ETCDCTL_CA_FILE=$ETCDCTL_CACERT ETCDCTL_CERT_FILE=$ETCDCTL_CERT ETCDCTL_KEY_FILE=$ETCDCTL_KEY \
    etcdctl --no-sync "$@"
}

v2_commands() {   # Prints a command for each key, with its time to live.
  local keys key said pattern=$'\nTTL: ([0-9]+)'
  keys=$(v2ctl ls -r -p /) || return
  while IFS= read -r key; do
    if [[ $key != /*[^/] ]]; then continue; fi
    said=$(if v2ctl -o extended get "$key"; then echo .; else exit 1; fi) || return   # The dot keeps line breaks.
    said=${said%$'\n.'}
    if [[ ! ${said%%$'\n\n'*} =~ $pattern ]]; then return 1; fi
    printf '%s %q %q %q || return\n' v2_create "$key" "${said#*$'\n\n'}" "${BASH_REMATCH[1]}"
  done <<<"$keys"
}

v2_create() {   # KEY VALUE SECONDS. A key that exists stays as it is.
  local said
  if ! said=$(v2ctl mk --ttl "$3" -- "$1" "$2" 2>&1) && [[ $said != *'Key already exists'* ]]; then
    echo "$said" >&2
    return 1
  fi
}

save_v2_keys() (   # In a subshell.
  local state commands
  state=$(own_state) || exit
  if [ "$v2_keys" = drop ] || ! may_serve "$state"; then exit 0; fi
  umask 077
  if ! commands=$(v2_commands) || ! echo "$commands" >"$PWD/v2-keys-$id.sh"; then
    stop "$name serves, and its keys of the v2 API could not be saved." 'To go on without them, set v2_keys=drop.'
  fi
)

put_v2_keys() {
  local file="$PWD/v2-keys-$id.sh"
  if [ ! -e "$file" ]; then return 0; fi
  # shellcheck source=/dev/null
  . "$file" || return
  mv -b "$file" "$file.done"
}
