# deployment/plan/shell/upgrade/v2-keys.sh: saves and deletes the keys of the v2 API.
# The v2 mode of etcdctl has other variables for TLS, and the v2 API has its own users.

v2() {
  ETCDCTL_API=2 ETCDCTL_ENDPOINTS=${http:-$client} ETCDCTL_CA_FILE=$ETCDCTL_CACERT ETCDCTL_CERT_FILE=$ETCDCTL_CERT \
    ETCDCTL_KEY_FILE=$ETCDCTL_KEY etcdctl "$@"
}

save_v2_keys() {
  local url=${http:-$client}
  (umask 077 && fetch "${url%%,*}/v2/keys/?recursive=true" >v2-keys.part) && move_file v2-keys.part v2-keys.json
}

delete_v2_keys() {
  local keys key; [ -s v2-keys.json ] || stop 'v2-keys.json is missing.' || return
  keys=$(v2 ls /) && while IFS= read -r key; do [ ! "$key" ] || v2 rm --recursive "$key" || return; done <<<"$keys"
}
