# deployment/plan/shell/upgrade/next.sh: takes the steps that are due on this machine, and names the machine that follows.
#
# `route` has a word SCOPE:STEPS:RELEASES for each group of steps (deployment/plan/route.ts). A group begins only when all
# earlier ones are done on all their machines. No API shows that a member was checked, or was restarted with other flags. So
# each machine reports its steps in a key, whose lease ends after a week. A reported turn must fit its member's release.

reports_prefix() { echo "etcdsim-upgrade-$plan/"; }

is_done_here() { is_among "$1" "${shown[@]}" || is_noted "$1" "done $dir $wal $client"; }

has_begun_here() { local one; for one; do ! is_noted "$one" begun || is_done_here "$one" || return 0; done; false; }

own_report() {
  local group steps one said="done $own_id "
  for group in "${route[@]}"; do
    IFS=: read -r _ steps _ <<<"$group"
    for one in $steps; do ! is_done_here "$one" || said+="$one "; done
  done
  echo "$said"
}

put_report() {   # KEY SECONDS TEXT
  local old lease; old=$(etcdctl get "$1" -w fields) && lease=$(etcdctl lease grant "$2") || return
  read -r _ lease _ <<<"$lease"; old=$(sed -n 's/^"Lease" : //p' <<<"$old")
  etcdctl put --lease="$lease" "$1" "$3" >/dev/null || return
  [ ! "$old" ] || etcdctl lease revoke "$(printf %x "$old")" >/dev/null 2>&1 || true
}

has_finished() { grep -qx finished <<<"$reports"; }

ask_cluster() {   # Sets own_id, leader_id, listed and reports, and brings the report of this machine up to date.
  local own; within "$name to be healthy" healthy && own_id=$(field MemberID) && leader_id=$(field Leader) &&
    listed=$(etcdctl member list) && reports=$(etcdctl get --prefix "$(reports_prefix)") || return
  own_id=$(printf %x "$own_id") leader_id=$(printf %x "$leader_id"); own=$(own_report)
  [ "$action" = show_step ] || has_finished || grep -qxF "$own" <<<"$reports" ||
    within 'a write' put_report "$(reports_prefix)$own_id" 604800 "$own" || return
  reports=$(grep -v "^done $own_id " <<<"$reports")$'\n'$own
}

has_reported() { [[ $(grep "^done $1 " <<<"$reports") = *" $2 "* ]]; }

lacking() {   # STEP. Prints the names of the other members that have not done it, the leader last.
  local id member last=''
  while IFS=, read -r id _ member _; do
    if [ "$id" = "$own_id" ] || has_reported "$id" "$1"; then continue; fi
    if [ "$id" = "$leader_id" ]; then last=${member# }; else echo "${member# }"; fi
  done <<<"$listed"
  [ ! "$last" ] || echo "$last"
}

fits_reports() {   # STEP RELEASES. A member that is down keeps the next turn waiting anyway.
  local url id found
  for url in ${all//,/ }; do
    [ "$(port_state "$url")" = open ] || continue
    id=$(on_url "$url" field MemberID) || continue
    found=$(on_url "$url" field Version) || continue
    ! has_reported "$(printf %x "$id")" "$1" || [[ " $2 " = *" ${found//\"/} "* ]] ||
      stop "$url has done step $1, but runs $found." 'After a rollback, take the steps by their numbers.' || return
  done
}

is_on_route() {
  local file one
  for file in "$(notes)"/step-*; do
    one=${file##*-}
    [[ ! -e $file || " ${route[*]//:/ } " = *" $one "* ]] ||
      stop "step $one, which goes back, was begun on $name." 'From here, take the steps by their numbers.' || return
  done
}

take_steps() {   # STEP...
  local one
  for one; do
    ! is_done_here "$one" || continue
    (
      choose_step "$one" && take_values "${given[@]}" || exit
      is_noted "$one" begun || take_values by_hand=   # Work by hand is confirmed only after a step has shown it.
      "$action"
    ) || return
    [ "$action" = run_step ] || shown+=("$one")
  done
}

is_stopped_again() {   # FIRST-STEP LAST-STEP, of a turn that was done.
  [ "$action" = run_step ] && [ "$(notes)/step-$1" -nt "$(notes)/step-$2" ] && ! is_running
}

# Without this member, the cluster may be unable to answer. A step that was tried meanwhile cannot end either, so it is left.
end_own_turn() {
  local group scope steps; local -a list given=("${given[@]}" failed=leave)
  for group in "${route[@]}"; do
    IFS=: read -r scope steps _ <<<"$group"; read -ra list <<<"$steps"
    [ "$scope" = turn ] || continue
    if is_done_here "${list[-1]}"; then
      is_stopped_again "${list[0]}" "${list[-1]}" || continue
      note_step "${list[-1]}" left || return
    fi
    is_done_here "${list[0]}" || { has_begun_here "${list[0]}" && ! is_running; } || return 0
    take_steps "${list[@]}"; return
  done
}

is_due() {   # SCOPE STEP...
  local last=${*: -1}
  case $1 in
    one) has_begun_here "${@:2}" || [[ $reports != *" $last "* ]] ;;
    each) has_begun_here "${@:2}" || ! is_done_here "$last" ;;
    turn) ! is_done_here "$last" && [[ $own_id != "$leader_id" || $order = any || ! $(lacking "$last") ]] ;;
    *) false ;;
  esac
}

finish() {
  local group
  [ "$action" = show_step ] || has_finished || {
    etcdctl del --prefix "$(reports_prefix)" >/dev/null &&
      within 'a write' put_report "$(reports_prefix)all" 3600 finished
  } || return
  [ "${#shown[@]}" = 0 ] || { echo 'Those are the last steps.'; return; }
  echo 'All steps are done, on all machines.'
  for group in "${route[@]}"; do
    [[ $group != later:* ]] || echo "Left for the next time that each member is stopped: step ${group//[^0-9. ]/}."
  done
}

run_next() {   # NAME=VALUE...
  local group scope steps releases others member; local -a list shown=() given=("$@")
  export ETCDCTL_ENDPOINTS=$client
  { [ "$action" = show_step ] || remember_values "$@"; } && has_values && log_in && is_on_route || return
  take_steps 1 && end_own_turn && ask_cluster || return
  for group in "${route[@]}"; do
    IFS=: read -r scope steps releases <<<"$group"; read -ra list <<<"$steps"
    ! has_finished || break
    [ "$scope" != turn ] || fits_reports "${list[-1]}" "$releases" || return
    ! is_due "$scope" "${list[@]}" || { take_steps "${list[@]}" && ask_cluster; } || return
    [[ $scope = @(each|turn) ]] && others=$(lacking "${list[-1]}") && [ "$others" ] || continue
    # The leader has its checks first, so the machine that ends them can take its turn at once.
    if [ "$scope" = each ]; then member=${others##*$'\n'}; else member=${others%%$'\n'*}; fi
    printf 'Next, on the machine of %s: bash %q next %q\n' "$member" "${0##*/}" "$member"
    return
  done
  finish
}
