# deployment/plan/shell/recover/v2-keys.sh: a snapshot has no keys of the v2 API. A member that still serves them is asked for
# them before it is stopped, because its files may no longer have them.
# The v2 mode of etcdctl has other variables for TLS. It does not list hidden keys.

v2ctl() {
  ETCDCTL_API=2 ETCDCTL_CA_FILE=$ETCDCTL_CACERT ETCDCTL_CERT_FILE=$ETCDCTL_CERT ETCDCTL_KEY_FILE=$ETCDCTL_KEY \
    etcdctl --no-sync "$@"
}

v2_commands() {   # Prints a command for each key, with its time to live.
  local keys key said; keys=$(v2ctl ls -r -p /) || return
  while IFS= read -r key; do
    [[ $key = /*[^/] ]] || continue
    said=$(v2ctl -o extended get "$key" && echo .) && said=${said%$'\n.'} || return
    printf '%s %q %q %q &&\n' v2_create "$key" "${said#*$'\n\n'}" "$(sed -n 's/^TTL: //p; /^$/q' <<<"$said")"
  done <<<"$keys"
  echo true
}

v2_create() { v2ctl get "$1" >/dev/null 2>&1 || v2ctl mk --ttl "$3" -- "$1" "$2" >/dev/null; }

save_v2_keys() {
  local state commands; state=$(own_state) || return
  [ "$state" = serving ] && [ "$v2_keys" != drop ] || return 0
  commands=$(v2_commands) && (umask 077 && echo "$commands" >"$PWD/v2-keys-$id.sh") ||
    stop "$name serves, and its keys of the v2 API could not be saved." 'To go on without them, set v2_keys=drop.'
}

put_v2_keys() {
  local file="$PWD/v2-keys-$id.sh"
  # shellcheck source=/dev/null
  [ ! -e "$file" ] || { . "$file" && mv -b "$file" "$file.done"; }
}
