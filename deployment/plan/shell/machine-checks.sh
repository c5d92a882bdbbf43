# deployment/plan/shell/machine-checks.sh: what the first step asks of the machine. None of these functions changes a file.

has_tools() {
  local tool
  for tool; do command -v "$tool" >/dev/null || stop "$tool is not on the PATH." || return; done
}

# etcdutl writes the storage version of its own release, and an older etcd refuses newer data.
has_release() {   # MINOR TOOL ARGUMENT
  [[ $("${@:2}" 2>&1) = *[Vv]"ersion: $1."* ]] || stop "$2 does not run, or is not that of etcd $1."
}

# Not every patch release has a tag in each registry, and the operator must not learn that with a stopped member.
has_image() {   # IMAGE ENGINE COMMAND...
  [ "$images" = other ] || "${@:2}" "$1" >/dev/null ||
    stop "the image $1 is not on this machine." "Run: $2 pull $1" 'If you use another one, set images=other.'
}

has_certificates() {
  local file
  for file; do
    openssl x509 -in "$file" -noout -checkend 0 >/dev/null ||
      stop "the certificate $file has expired, or cannot be read." || return
  done
}

has_client_key() {
  local key; key=$(openssl pkey -in "$ETCDCTL_KEY" -pubout) &&
    [ "$key" = "$(openssl x509 -in "$ETCDCTL_CERT" -noout -pubkey)" ] ||
    stop "$ETCDCTL_KEY is not the key of $ETCDCTL_CERT."
}

existing() { local path=$1; until [ -e "$path" ]; do path=$(dirname "$path") || return; done; echo "$path"; }

has_room() {   # FOLDER MIB [FOLDER MIB]
  local place need=$2 free; place=$(existing "$1") || return
  [ $# = 2 ] || [ "$(stat -Lc %d "$place")" != "$(stat -Lc %d "$(existing "$3")")" ] || need=$(($2 + $4))
  [ -w "$place" ] || stop "you cannot write to $place." 'Run the steps as root.' || return
  free=$(df -Pm "$place" | awk 'NR == 2 {print $4}') && [ "$free" -ge "$need" ] ||
    stop "the steps need $need MiB in $place, which has $free." 'Make room, and delete no file of etcd.' || return
  [ $# = 2 ] || has_room "$3" "$4"
}

# A mount point often belongs to root, and what etcd has made in it to etcd's user. Root is only a default, which a
# drop-in that was not given can change.
has_owner() {   # Sets the owner of new files.
  local found; found=$(stat -Lc %u:%g "$dir" "$dir/member" 2>/dev/null | sort -n | tail -n 1)
  [ "${owner:-root}" != root ] || owner=${found:-$owner}
  [ "$owner" ] || stop "$dir does not exist, and no file shows who runs etcd." 'Set owner=USER.' || return
  uid=${owner%:*}; [[ $uid =~ ^[0-9]+$ ]] || uid=$(id -u "$uid") || return
  [ "$EUID" = 0 ] || [ "$EUID" = "$uid" ] || stop "only root can give files to $owner."
}

owns_files() {
  local stray; stray=$(find -L "$dir/member" ${wal:+"$wal"} ! -uid "$uid" -print -quit) || return
  [ ! "$stray" ] || stop "etcd runs as $owner, who does not own $stray." "Run: chown -R $owner $dir $wal"
}
