# deployment/plan/shell/members.sh: changes the list of members, unless that is already done.

has_word() { [[ " ${2//,/ } " = *" $1 "* || ", $2," = *", $1,"* ]]; }

listed_as() {   # ID or PEER-URL. Prints its line of the member list, if it has one.
  local list line
  list=$(etcdctl member list) || return
  while IFS= read -r line; do
    if has_word "$1" "$line"; then echo "$line"; fi
  done <<<"$list"
}

column_of() {   # NUMBER LINE of the member list.
  local rest="$2, " count
  for ((count = 1; count < $1; count++)); do rest=${rest#*, }; done
  echo "${rest%%, *}"
}

remove_member() {
  local line
  line=$(listed_as "$1") || return
  if [ "$line" ]; then etcdctl member remove "$1"; fi
}

add_member() {   # NAME PEER-URL OPTION...
  local line
  line=$(listed_as "$2") || return
  if [ ! "$line" ]; then etcdctl member add "$1" --peer-urls "${@:2}"; fi
}

# These read their ETCDCTL_ variables twice in move-leader, and exit (verifyEnv in pkg/flags).
can_move_leader() {
  local said
  said=$(etcdctl version) || return
  if [[ $said =~ ersion:\ 3\.(4\.(1?[0-9]|20)|5\.[0-4])[^0-9] ]]; then
    stop 'this etcdctl cannot move the leader.' 'Put that of the newest patch release on the PATH.'
  fi
}

hand_over() {   # LEADER-URL DECIMAL-ID
  can_move_leader || return
  on_url "$1" etcdctl move-leader "$(printf %x "$2")"
}
