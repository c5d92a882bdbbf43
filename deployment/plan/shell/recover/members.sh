# deployment/plan/shell/recover/members.sh: brings a member back into its cluster.

is_removed() {   # URLS ID
  local line
  line=$(on_url "$1" listed_as "$2") || return
  if [ "$line" ]; then
    echo "The cluster still lists $2."
    return 1
  fi
}

stay_down() {   # PEER-URL... Once this member runs, the others may have had their later steps.
  local url port database
  for url; do
    if [[ " $sure " = *" $url "* ]]; then continue; fi
    port=$(port_state "$url") || return
    if [[ $port = closed || $port = unreachable ]]; then continue; fi
    database=$(lock_state) || return
    if [ "$database" = locked ]; then return 0; fi
    stop "a member runs at $url, which an earlier step stops." \
      "Run that step there. If that member is already further, set sure='$sure $url'."
    return
  done
}

promote() {
  local line
  line=$(listed_as "$peer") || return
  if [ ! "$line" ]; then return 1; fi
  if [[ $line = *', true' ]]; then etcdctl member promote "${line%%,*}"; fi
}

move_leader() {   # URLS
  local url status member leader='' other=''
  for url in ${1//,/ }; do
    status=$(on_url "$url" etcdctl endpoint status -w fields) || return
    member=$(value_in MemberID "$status") || return
    if [ "$member" = "$(value_in Leader "$status")" ]; then leader=$url; else other=$member; fi
  done
  if [[ ! $leader || ! $other ]]; then return 1; fi
  hand_over "$leader" "$other"
}

# raft's commitTo panics if the leader takes it for granted that a member has an entry. A new leader asks first.
serves_or_moves_leader() {   # URLS
  if answers; then return 0; fi
  if [[ $(last_error) = *tocommit* ]] && is_stopped && move_leader "$1"; then start_member; fi
  return 1
}

# A member serves only after the cluster has its name, and the read makes sure that the list is as new.
has_joined() {   # URLS
  local state line url=${1%%,*}
  state=$(member_state "$client" 2>/dev/null)
  on_url "$url" answers || return
  line=$(on_url "$url" listed_as "$peer") || return
  if [[ $line = *', started,'* ]]; then return 0; fi
  if [ "$state" != serving ]; then return 1; fi
  stop_member || return
  stop "$name has founded a cluster of its own." 'Do the lines with #.'
}

# A start with wrong settings leaves files that must go. A member that has joined must never lose its own.
join_cluster() {   # URLS [--learner]
  local line
  line=$(on_url "$1" listed_as "$peer") || return
  if [[ $line = *', started,'* ]]; then
    start_member
    return
  fi
  stop_member || return
  make_folders || return
  empty_checked || return
  on_url "$1" within "the cluster to add $name" add_member "$name" "$peer" "${@:2}" || return
  start_changed
}
