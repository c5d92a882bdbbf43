# deployment/plan/shell/upgrade/replacing.sh: replaces a machine. The functions run in the shell of the old member.
# `new_name`, `new_peer` and `new_client` describe the one that takes its place.

old_id() {
  local member
  read -r _ member _ <"$(state_file)" || return
  printf %x "$member"
}

add_new() {   # A cluster of one answers no request until the new member runs, so the list is read first.
  local port list url=$client
  port=$(port_state "$new_client") || return
  if [ "$port" = open ]; then url=$new_client; fi
  list=$(on_url "$url" etcdctl member list) || return
  note_turn || return
  cluster_in "$list" "$new_peer" >"$(state_file).cluster" || return
  if has_word "$new_peer" "${list//$'\n'/, }"; then return 0; fi
  others_serve "$new_client" || return
  add_member "$new_name" "$new_peer"
}

show_cluster() { echo "--initial-cluster=$(<"$(state_file).cluster"),$new_name=$new_peer"; }

on_new() { on_url "$new_client" "$@"; }

move_leader() {
  local old new leader
  old=$(old_id) || return
  new=$(field MemberID) || return
  leader=$(id_of Leader) || return
  if [ "$leader" = "$old" ]; then hand_over "$client" "$new"; fi
}

remove_old() {
  local old
  old=$(old_id) || return
  on_each healthy || return
  remove_member "$old"
}

cluster_in() {   # LIST of members [PEER-URL of one to leave out]. Prints it as --initial-cluster has it.
  local line member urls url pairs=''
  while IFS= read -r line; do
    if [ "$2" ] && has_word "$2" "$line"; then continue; fi
    member=$(column_of 3 "$line") urls=$(column_of 4 "$line")
    for url in ${urls//,/ }; do pairs+=,$member=$url; done
  done <<<"$1"
  echo "${pairs#,}"
}
