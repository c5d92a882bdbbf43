# deployment/plan/shell/upgrade/replacing.sh: replaces a machine. The functions run in the shell of the old member.
# `new_name`, `new_peer` and `new_client` describe the one that takes its place.

old_id() { local member; read -r _ member _ <"$(state_file)" && printf %x "$member"; }

add_new() {   # A cluster of one answers no request until the new member runs, so the list is read first.
  local list url=$client; [ "$(port_state "$new_client")" != open ] || url=$new_client
  list=$(on_url "$url" etcdctl member list) && note_turn || return
  grep -Fwv -- "$new_peer" <<<"$list" | cluster_in >"$(state_file).cluster" || return
  grep -Fwq -- "$new_peer" <<<"$list" || { others_serve "$new_client" && add_member "$new_name" "$new_peer"; }
}

show_cluster() { echo "--initial-cluster=$(<"$(state_file).cluster"),$new_name=$new_peer"; }

on_new() { on_url "$new_client" "$@"; }

move_leader() {
  local old new leader; old=$(old_id) && new=$(field MemberID) && leader=$(field Leader) || return
  [ "$(printf %x "$leader")" != "$old" ] || hand_over "$client" "$new"
}

remove_old() { local old; old=$(old_id) && on_each healthy && remove_member "$old"; }

cluster_in() { awk -F', ' '{gsub(",", "," $3 "=", $4); print $3 "=" $4}' | paste -sd, -; }
