# deployment/plan/shell/upgrade/member.sh: the member on this machine.

field() {   # NAME, in the status of the member.
  local status
  status=$(etcdctl endpoint status -w fields) || return
  value_in "$1" "$status"
}

id_of() {   # NAME of a field. Prints it as the member list does.
  local id
  id=$(field "$1") || return
  printf '%x\n' "$id"
}

mib_of() {
  local size=0
  if [ -e "$1" ]; then size=$(du -Lm --apparent-size "$1") || return; fi
  echo "${size%%$'\t'*}"
}

fits_variables() {
  if [[ ! $name || ! $dir || ! $client || ,$all, != *,"$client",* ]]; then
    stop 'name, dir and client must be set, and client must be among the URLs in all.'
  fi
}

is_local() {
  local state id found database
  state=$(own_state) || return
  if ! may_serve "$state"; then return 0; fi
  id=$(id_of MemberID) || return
  found=$(wal_owner) || return
  database=$(lock_state) || return
  if [[ $database = free || ($found && $found != "$id") ]]; then
    stop "$client serves, but not from $dir." 'Check the name of the member, client= and dir=.'
  fi
}

can_check_v2_store() {   # RELEASE
  if [[ $(etcdutl check --help 2>&1) != *v2store* ]]; then
    stop 'this etcdutl does not run, or cannot check the v2 store.' "Put that of $1 on the PATH."
  fi
}

runs_release() {   # RELEASE
  local found
  found=$(field Version) || return
  if [ "$found" != "\"$1\"" ]; then
    stop "the member runs $found, not $1." 'Correct its binary or its image, and restart it.'
  fi
}

state_file() { echo "etcd-state-${client//[^[:alnum:]]/-}"; }

identity() {   # Prints the cluster id, the member id and the revision.
  local status one
  local -a values=()
  status=$(etcdctl endpoint status -w fields) || return
  for one in ClusterID MemberID Revision; do
    one=$(value_in "$one" "$status") || return
    values+=("$one")
  done
  echo "${values[*]}"
}

unharmed() {   # same|new. A member that has lost its data is healthy too. A new member has another id.
  local cluster member revision c m r found
  found=$(identity) || return
  if ! read -r cluster member revision <"$(state_file)"; then
    stop "$PWD/$(state_file) is missing."
    return
  fi
  read -r c m r <<<"$found"
  if [[ $c != "$cluster" || ($m != "$member" && $1 != new) ]] || [ "$r" -lt "$revision" ]; then
    stop "cluster id, member id and revision were $cluster $member $revision, and are $found." \
      "Leave the other members alone, and check the data directory of this one." \
      "If $(state_file) is from an earlier upgrade, delete it."
  fi
}

note_state() {   # A member that is down keeps its earlier note.
  local state file
  file=$(state_file)
  state=$(own_state) || return
  if [[ $state = closed || $state = unreachable ]]; then return 0; fi
  if [ -e "$file" ]; then unharmed same || return; fi
  identity >"$file.part" || return
  mv "$file.part" "$file"
}
