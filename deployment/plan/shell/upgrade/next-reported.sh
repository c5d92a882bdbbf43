# deployment/plan/shell/upgrade/next-reported.sh: `next` for a cluster that serves. The reports of reports.sh say what is due.

no_answer() { stop 'a question to the cluster has failed.' 'Run the command again.'; }

ask_cluster() {
  within "$name to be healthy" healthy || return
  if [ "$action" = run_step ]; then within 'a write' report || return; fi
  if ! leader_id=$(id_of Leader) || ! read_reports; then no_answer; fi
}

fits_reports() {   # STEP RELEASES. A member that is down keeps the next turn waiting anyway.
  local url status id found
  for url in ${all//,/ }; do
    if ! status=$(if_up "$url" etcdctl endpoint status -w fields); then
      no_answer
      return
    fi
    if [ ! "$status" ]; then continue; fi
    printf -v id %x "$(value_in MemberID "$status")"
    found=$(value_in Version "$status")
    if [[ " $2 " = *" ${found//\"/} "* ]]; then continue; fi
    if has_finished || has_reported "$id" "$1"; then
      stop "$url has done step $1, but runs $found." 'After a rollback, take the steps by their numbers.'
      return
    fi
  done
}

is_on_route() {   # Only the operator knows where a member is to go that a rollback or a restore has stopped.
  local file one database
  local -a begun=()
  if [ -e "$(notes)/turn" ]; then
    begun=("$(<"$(notes)/turn")")
  elif ! database=$(lock_state); then
    stop "it is not known whether $name runs." 'Run the command again.'
    return
  elif [ "$database" = free ]; then
    for file in "$(notes)"/open-* "$(notes)"/step-*; do
      if [ -e "$file" ]; then begun+=("${file##*-}"); fi
    done
  fi
  for one in "${begun[@]}"; do
    if [ ! "$(stage_of "$one")" ]; then
      stop "step $one, which goes back, was begun on $name." 'From here, take the steps by their numbers.'
      return
    fi
  done
}

# Without this member, the cluster may be unable to answer. A step counts only if it was done after the last stop.
end_own_turn() {
  local steps one
  if [ ! -e "$(notes)/turn" ]; then return 0; fi
  IFS=: read -r _ steps _ <<<"$(stage_of "$(<"$(notes)/turn")")"
  for one in $steps; do
    if ! is_done "$one" || [ ! "$(notes)/step-$one" -nt "$(notes)/turn" ]; then take_step "$one" || return; fi
  done
}

is_other() { if [ "$2" = "$own_id" ]; then return 1; else lacks "$@"; fi; }

counts_failures() { [[ $1 = @(one|each) && $failed = stops ]]; }

fails_in() {   # STEPS ID
  local one
  for one in $1; do
    if has_failed "$one" "$2"; then return 0; fi
  done
  return 1
}

is_due() {   # SCOPE STEPS
  if counts_failures "$1" && fails_in "$2" "$own_id"; then return 0; fi
  case $1 in
    one) [[ $reports != *" ${2##* } "* ]] ;;
    each) lacks "$2" "$own_id" "$name" ;;
    turn)
      if [[ $own_id = "$leader_id" && $order != any && $(members_where is_other "$2") ]]; then return 1; fi
      lacks "$2" "$own_id" "$name" ;;
    *) return 1 ;;
  esac
}

follower() {   # SCOPE STEPS. Prints a machine that has them left, if there is one.
  local names=''
  if counts_failures "$1"; then names=$(members_where fails_in "$2"); fi
  if [[ ! $names && $1 = @(each|turn) ]]; then names=$(members_where is_other "$2"); fi
  # The leader has its checks first, so the machine that ends them can take its turn at once.
  if [ "$1" = each ]; then echo "${names##*$'\n'}"; else echo "${names%%$'\n'*}"; fi
}

run_next() {   # NAME=VALUE...
  local stage scope steps releases member
  begin_next "$@" || return
  take_stage "${route[0]%% *}" || return
  is_on_route || return
  end_own_turn || return
  ask_cluster || return
  if is_untouched; then   # Nothing is written before the members were compared, which is the second stage.
    take_stage "${route[1]}" || return
    ask_cluster || return
  fi
  member=$(members_where has_other_turn)
  if [[ $member && $failed = stops ]]; then
    go_to "${member%%$'\n'*}"
    return
  fi
  for stage in "${route[@]}"; do
    IFS=: read -r scope steps releases <<<"$stage"
    if [ "$scope" = turn ]; then fits_reports "${steps##* }" "$releases" || return; fi
    if has_finished; then continue; fi
    if is_due "$scope" "$steps"; then
      take_stage "$stage" || return
      ask_cluster || return
    fi
    member=$(follower "$scope" "$steps")
    if [ "$member" ] && ! has_finished; then
      go_to "$member"
      return
    fi
  done
  if [ "$action" = run_step ]; then within 'a write' end_reports || return; fi
  end_next
}
