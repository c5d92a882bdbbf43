# deployment/plan/shell/recover/members.sh: brings a member back into its cluster.

is_removed() {   # URLS ID
  local line; line=$(on_url "$1" listed_as "$2") && echo "The cluster still lists $2." && [ ! "$line" ]
}

stay_down() {   # PEER-URL... Once this member runs, the others may have had their later steps.
  local url
  for url; do
    [[ " $sure " != *" $url "* && $(port_state "$url") = @(silent|open) ]] || continue
    ! is_running || return 0
    stop "a member runs at $url, which an earlier step stops." \
      "Run that step there. If that member is already further, set sure='$sure $url'."; return
  done
}

promote() {
  local line; line=$(listed_as "$peer") && [ "$line" ] &&
    { [[ $line != *', true' ]] || etcdctl member promote "${line%%,*}"; }
}

move_leader() {   # URLS
  local url ids leader other
  for url in ${1//,/ }; do
    ids=$(on_url "$url" etcdctl endpoint status -w fields) || return
    ids=$(awk -F' : ' '/^"(MemberID|Leader)"/ {print $2}' <<<"$ids")
    if [ "${ids%%$'\n'*}" = "${ids##*$'\n'}" ]; then leader=$url; else other=${ids%%$'\n'*}; fi
  done
  [ "$leader" ] && [ "$other" ] && hand_over "$leader" "$other"
}

# raft's commitTo panics if the leader takes it for granted that a member has an entry. A new leader asks first.
serves_or_moves_leader() {   # URLS
  answers && return
  [[ $(last_error) = *tocommit* ]] && is_stopped && move_leader "$1" && start_member; false
}

# A member serves only after the cluster has its name, and the read makes sure that the list is as new.
has_joined() {   # URLS
  local state line url=${1%%,*}; state=$(member_state "$client" 2>/dev/null)
  on_url "$url" answers && line=$(on_url "$url" listed_as "$peer") || return
  [[ $line != *', started,'* ]] || return 0
  [ "$state" = serving ] && stop_member && stop "$name has founded a cluster of its own." 'Do the lines with #.'
}

# A start with wrong settings leaves files that must go. A member that has joined must never lose its own.
join_cluster() {   # URLS [--learner]
  local line; line=$(on_url "$1" listed_as "$peer") || return
  [[ $line != *', started,'* ]] || { start_member; return; }
  stop_member && make_folders && empty_checked &&
    on_url "$1" within "the cluster to add $name" add_member "$name" "$peer" "${@:2}" && start_changed
}
