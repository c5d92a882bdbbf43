# deployment/plan/shell/upgrade/member.sh: the member on this machine.

field() {   # NAME, in the status of the member.
  local status; status=$(etcdctl endpoint status -w fields) &&
    sed -n "s/^\"$1\" : //p" <<<"$status" | head -1 | grep .
}

mib_of() { if [ -e "$1" ]; then du -Lm --apparent-size "$1" | cut -f1 | grep .; else echo 0; fi; }

fits_variables() {
  [ "$name" ] && [ "$dir" ] && [[ $client && ,$all, = *,"$client",* ]] ||
    stop 'name, dir and client must be set, and client must be among the URLs in all.'
}

is_local() {
  local state id found; state=$(own_state) || return
  [ "$state" = serving ] || return 0
  id=$(field MemberID) && found=$(wal_owner) || return
  is_running && [[ ! $found || $found = "$(printf %x "$id")" ]] ||
    stop "$client serves, but not from $dir." 'Check the name of the member, client= and dir=.'
}

can_check_v2_store() {   # RELEASE
  [[ $(etcdutl check --help 2>&1) = *v2store* ]] ||
    stop 'this etcdutl cannot check the v2 store.' "Put that of $1 on the PATH."
}

runs_release() {   # RELEASE
  local found; found=$(field Version) || return
  [ "$found" = "\"$1\"" ] || stop "the member runs $found, not $1." 'Repeat the previous step, and its change.'
}

state_file() { echo "etcd-state-${client//[^[:alnum:]]/-}"; }

state() { local c m r; c=$(field ClusterID) && m=$(field MemberID) && r=$(field Revision) && echo "$c $m $r"; }

unharmed() {   # same|new. A member that has lost its data is healthy too. A new member has another id.
  local cluster member revision c m r found; found=$(state) || return
  read -r cluster member revision <"$(state_file)" || stop "$PWD/$(state_file) is missing." || return
  read -r c m r <<<"$found"
  [ "$c" = "$cluster" ] && [[ $m = "$member" || $1 = new ]] && [ "$r" -ge "$revision" ] ||
    stop "cluster id, member id and revision were $cluster $member $revision, and are $found." \
      "Leave the other members alone, and check the data directory of this one." \
      "If $(state_file) is from an earlier upgrade, delete it."
}

note_state() {   # A member that is down keeps its earlier note.
  local state file; file=$(state_file) && state=$(own_state) || return
  [[ $state != @(closed|unreachable) ]] || return 0
  { [ ! -e "$file" ] || unharmed same; } && state >"$file.part" && mv "$file.part" "$file"
}
