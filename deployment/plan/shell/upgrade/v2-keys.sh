# deployment/plan/shell/upgrade/v2-keys.sh: saves and deletes the keys of the v2 API.
# The v2 mode of etcdctl has other variables for TLS, and the v2 API has its own users.

v2() {
  ETCDCTL_API=2 ETCDCTL_ENDPOINTS=${http:-$client} ETCDCTL_CA_FILE=$ETCDCTL_CACERT ETCDCTL_CERT_FILE=$ETCDCTL_CERT \
    ETCDCTL_KEY_FILE=$ETCDCTL_KEY etcdctl "$@"
}

save_v2_keys() (   # In a subshell.
  local url=${http:-$client}
  umask 077
  fetch "${url%%,*}/v2/keys/?recursive=true" >v2-keys.part || exit
  move_file v2-keys.part v2-keys.json
)

delete_v2_keys() {
  local keys key
  if [ ! -s v2-keys.json ]; then
    stop 'v2-keys.json is missing.'
    return
  fi
  keys=$(v2 ls /) || return
  while IFS= read -r key; do
    if [ "$key" ]; then v2 rm --recursive "$key" || return; fi
  done <<<"$keys"
}
