# deployment/plan/shell/machine-checks.sh: what the first step asks of the machine. None of these functions changes a file.

has_tools() {
  local tool
  for tool; do
    if ! command -v "$tool" >/dev/null; then
      stop "$tool is not on the PATH."
      return
    fi
  done
}

# BusyBox and BSD have programs of these names without the options that a step needs when its member is already stopped.
has_gnu_tools() {
  local tool said
  if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 402)); then
    stop "the steps need bash 4.2 or newer, and this is $BASH_VERSION."
    return
  fi
  has_tools awk || return
  for tool in chown cp df du find flock grep head mkdir mktemp mv od sed sha256sum stat sync tail timeout tr; do
    has_tools "$tool" || return
    if ! said=$("$tool" --version 2>&1) || [[ ${said,,} =~ busybox|toybox|not\ gnu ]]; then
      stop "$tool does not run, or is that of BusyBox or BSD." \
        'Install GNU coreutils, findutils, grep and sed, and flock of util-linux, and put them first on the PATH.'
      return
    fi
  done
}

# etcdutl writes the storage version of its own release, and an older etcd refuses newer data.
has_release() {   # MINOR TOOL ARGUMENT
  if [[ $("${@:2}" 2>&1) != *[Vv]"ersion: $1."* ]]; then stop "$2 does not run, or is not that of etcd $1."; fi
}

# Not every patch release has a tag in each registry, and the operator must not learn that with a stopped member.
has_image() {   # IMAGE ENGINE COMMAND...
  if [ "$images" != other ] && ! "${@:2}" "$1" >/dev/null; then
    stop "the image $1 is not on this machine." "Run: $2 pull $1" 'If you use another one, set images=other.'
  fi
}

has_certificates() {
  local file
  for file; do
    if ! openssl x509 -in "$file" -noout -checkend 0 >/dev/null; then
      stop "the certificate $file has expired, or cannot be read."
      return
    fi
  done
}

has_client_key() {
  local key certified
  key=$(openssl pkey -in "$ETCDCTL_KEY" -pubout) || return
  certified=$(openssl x509 -in "$ETCDCTL_CERT" -noout -pubkey) || return
  if [ "$key" != "$certified" ]; then stop "$ETCDCTL_KEY is not the key of $ETCDCTL_CERT."; fi
}

existing() {   # PATH. Prints it, or the nearest folder above it that exists.
  local path=$1
  until [ -e "$path" ]; do
    path=$(dirname "$path") || return
  done
  echo "$path"
}

has_room() {   # FOLDER MIB [FOLDER MIB]
  local place other devices need=$2 table free
  place=$(existing "$1") || return
  if [ $# = 4 ]; then
    other=$(existing "$3") || return
    devices=$(stat -Lc %d "$place" "$other") || return
    if [ "${devices%$'\n'*}" = "${devices#*$'\n'}" ]; then need=$(($2 + $4)); fi
  fi
  if [ ! -w "$place" ]; then
    stop "you cannot write to $place." 'Run the steps as root.'
    return
  fi
  table=$(df -Pm "$place") || return
  read -r _ _ _ free _ <<<"${table#*$'\n'}"
  if ! [ "$free" -ge "$need" ]; then
    stop "the steps need $need MiB in $place, which has $free." 'Make room, and delete no file of etcd.'
  elif [ $# = 4 ]; then
    has_room "$3" "$4"
  fi
}

# A mount point often belongs to root, and what etcd has made in it to etcd's user. Root is only a default, which a
# drop-in that was not given can change.
has_owner() {   # Sets the owner of new files.
  local path one found=''
  for path in "$dir" "$dir/member"; do
    if [ ! -e "$path" ]; then continue; fi
    one=$(stat -Lc %u:%g "$path") || return
    if [[ ! $found || ${one%:*} != 0 ]]; then found=$one; fi
  done
  if [ "${owner:-root}" = root ]; then owner=${found:-$owner}; fi
  if [ ! "$owner" ]; then
    stop "$dir does not exist, and no file shows who runs etcd." 'Set owner=USER.'
    return
  fi
  uid=${owner%:*}
  if [[ ! $uid =~ ^[0-9]+$ ]]; then uid=$(id -u "$uid") || return; fi
  if [[ $EUID != 0 && $EUID != "$uid" ]]; then stop "only root can give files to $owner."; fi
}

owns_files() {
  local stray
  stray=$(find -L "$dir/member" ${wal:+"$wal"} ! -uid "$uid" -print -quit) || return
  if [ "$stray" ]; then stop "etcd runs as $owner, who does not own $stray." "Run: chown -R $owner $dir $wal"; fi
}
