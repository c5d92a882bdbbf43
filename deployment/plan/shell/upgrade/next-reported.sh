# deployment/plan/shell/upgrade/next-reported.sh: `next` for a cluster that serves. The reports of reports.sh say what is due.

ask_cluster() {
  within "$name to be healthy" healthy && leader_id=$(field Leader) && leader_id=$(printf %x "$leader_id") &&
    { [ "$action" = show_step ] || within 'a write' report; } && read_reports
}

fits_reports() {   # STEP RELEASES. A member that is down keeps the next turn waiting anyway.
  local url id found
  for url in ${all//,/ }; do
    [ "$(port_state "$url")" = open ] || continue
    id=$(on_url "$url" field MemberID) || continue
    found=$(on_url "$url" field Version) || continue
    ! { has_finished || has_reported "$(printf %x "$id")" "$1"; } || [[ " $2 " = *" ${found//\"/} "* ]] ||
      stop "$url has done step $1, but runs $found." 'After a rollback, take the steps by their numbers.' || return
  done
}

is_on_route() {   # Only the operator knows where a member is to go that a rollback or a restore has stopped.
  local file one; local -a begun=()
  if [ -e "$(notes)/turn" ]; then begun=("$(<"$(notes)/turn")")
  elif ! is_running; then
    for file in "$(notes)"/open-* "$(notes)"/step-*; do [ ! -e "$file" ] || begun+=("${file##*-}"); done
  fi
  for one in "${begun[@]}"; do
    [ "$(stage_of "$one")" ] ||
      stop "step $one, which goes back, was begun on $name." 'From here, take the steps by their numbers.' || return
  done
}

# Without this member, the cluster may be unable to answer. A step counts only if it was done after the last stop.
end_own_turn() {
  local steps one; [ -e "$(notes)/turn" ] || return 0
  IFS=: read -r _ steps _ < <(stage_of "$(<"$(notes)/turn")")
  for one in $steps; do
    { is_done "$one" && [ "$(notes)/step-$one" -nt "$(notes)/turn" ]; } || take_step "$one" || return
  done
}

is_other() { [ "$2" != "$own_id" ] && lacks "$@"; }

counts_failures() { [[ $1 = @(one|each) && $failed = stops ]]; }

fails_in() { local one; for one in $1; do ! has_failed "$one" "$2" || return 0; done; false; }

is_due() {   # SCOPE STEPS
  ! { counts_failures "$1" && fails_in "$2" "$own_id"; } || return 0
  case $1 in
    one) [[ $reports != *" ${2##* } "* ]] ;;
    each) lacks "$2" "$own_id" "$name" ;;
    turn) lacks "$2" "$own_id" "$name" &&
      [[ $own_id != "$leader_id" || $order = any || ! $(members_where is_other "$2") ]] ;;
    *) false ;;
  esac
}

follower() {   # SCOPE STEPS. Prints a machine that has them left, if there is one.
  local names=''; ! counts_failures "$1" || names=$(members_where fails_in "$2")
  [[ $names || $1 != @(each|turn) ]] || names=$(members_where is_other "$2")
  # The leader has its checks first, so the machine that ends them can take its turn at once.
  if [ "$1" = each ]; then echo "${names##*$'\n'}"; else echo "${names%%$'\n'*}"; fi
}

run_next() {   # NAME=VALUE...
  local stage scope steps releases member; local -a list
  begin_next "$@" && is_on_route && take_steps 1 && end_own_turn && ask_cluster || return
  member=$(members_where has_other_turn)
  [[ ! $member || $failed != stops ]] || { go_to "${member%%$'\n'*}"; return; }
  for stage in "${route[@]}"; do
    IFS=: read -r scope steps releases <<<"$stage"; read -ra list <<<"$steps"
    [ "$scope" != turn ] || fits_reports "${list[-1]}" "$releases" || return
    ! has_finished || continue
    ! is_due "$scope" "$steps" || { take_steps "${list[@]}" && ask_cluster; } || return
    member=$(follower "$scope" "$steps")
    has_finished || [ ! "$member" ] || { go_to "$member"; return; }
  done
  [ "$action" = show_step ] || has_finished || within 'a write' end_reports || return
  end_next
}
