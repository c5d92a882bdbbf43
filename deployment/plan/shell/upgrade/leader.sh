# deployment/plan/shell/upgrade/leader.sh: the leader goes last.

name_of() {   # FIELD OTHERWISE. Prints the name of the member with that id. It only goes into a message.
  local id line found=''
  if id=$(id_of "$1") && line=$(listed_as "$id"); then found=$(column_of 3 "$line"); fi
  echo "${found:-$2}"
}

# The member on this machine may have been removed.
name_leader() { echo "The leader is $(on_url "$all" name_of Leader 'not known')."; }

is_in_order() {   # RELEASE. may_restart notices a member that does not answer.
  local state id leader url found waiting=''
  if is_in_turn; then return 0; fi
  state=$(own_state) || return
  if ! may_serve "$state"; then return 0; fi
  id=$(field MemberID) || return
  leader=$(field Leader) || return
  found=$(field Version) || return
  if [[ $id != "$leader" || $found = "\"$1\"" ]]; then return 0; fi
  for url in ${all//,/ }; do
    if [ "$url" = "$client" ]; then continue; fi
    found=$(if_up "$url" field Version) || return
    if [[ $found && $found != "\"$1\"" ]]; then waiting+=" $(on_url "$url" name_of MemberID "$url")"; fi
  done
  if [ ! "$waiting" ]; then
    return 0
  elif [ "$order" = any ]; then
    echo "$name is the leader, and does not go last. That can cost one more election." >&3
  else
    stop "$name is the leader, and goes last. First take:$waiting" 'To accept one more election, set order=any.'
  fi
}
