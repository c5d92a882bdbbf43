# deployment/plan/shell/members.sh: changes the list of members, unless that is already done.

listed_as() {   # ID or PEER-URL. Prints its line of the member list, if it has one.
  local list; list=$(etcdctl member list) && { grep -Fw -- "$1" <<<"$list" || [ $? = 1 ]; }
}

remove_member() { local line; line=$(listed_as "$1") && { [ ! "$line" ] || etcdctl member remove "$1"; }; }

add_member() {   # NAME PEER-URL OPTION...
  local line; line=$(listed_as "$2") && { [ "$line" ] || etcdctl member add "$1" --peer-urls "${@:2}"; }
}

# These read their ETCDCTL_ variables twice in move-leader, and exit (verifyEnv in pkg/flags).
can_move_leader() {
  ! [[ $(etcdctl version) =~ ersion:\ 3\.(4\.(1?[0-9]|20)|5\.[0-4])[^0-9] ]] ||
    stop 'this etcdctl cannot move the leader.' 'Put that of the newest patch release on the PATH.'
}

hand_over() {   # LEADER-URL DECIMAL-ID
  can_move_leader && on_url "$1" etcdctl move-leader "$(printf %x "$2")"
}
