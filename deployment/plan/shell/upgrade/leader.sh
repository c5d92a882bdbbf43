# deployment/plan/shell/upgrade/leader.sh: the leader goes last.

name_leader() {   # The member on this machine may have been removed.
  local id line; id=$(on_url "$all" field Leader) && line=$(on_url "$all" listed_as "$(printf %x "$id")")
  awk -F', ' '{print "The leader is " ($3 ? $3 : $4 ? $4 : "not known") "."}' <<<"$line"
}

name_at() {   # URL. Without a name in the list, it prints the URL.
  local id line; id=$(on_url "$1" field MemberID) && line=$(listed_as "$(printf %x "$id")")
  awk -F', ' -v url="$1" '{print ($3 ? $3 : url)}' <<<"$line"
}

is_in_order() {   # RELEASE. may_restart notices a member that does not answer.
  local state id leader url found waiting=''; ! is_in_turn || return 0; state=$(own_state) || return
  [ "$state" = serving ] || return 0
  id=$(field MemberID) && leader=$(field Leader) && found=$(field Version) || return
  [[ $id = "$leader" && $found != "\"$1\"" ]] || return 0
  for url in ${all//,/ }; do
    [[ $url != "$client" && $(port_state "$url") = open ]] || continue
    found=$(on_url "$url" field Version) || continue
    [ "$found" = "\"$1\"" ] || waiting+=" $(name_at "$url")"
  done
  [ "$waiting" ] || return 0
  [ "$order" = any ] || stop "$name is the leader, and goes last. First take:$waiting" \
    'To accept one more election, set order=any.' || return
  echo "$name is the leader, and does not go last. That can cost one more election." >&3
}
