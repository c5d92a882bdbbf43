# deployment/plan/shell/upgrade/reports.sh: tells the other machines which steps this one has taken.
#
# No API shows that a backup exists, that a member was checked, or that it was restarted with other flags. So each machine has
# a key in the cluster, whose lease ends after a week: `done MEMBER-ID STEP... failed:STEP... turn`. `turn` is there from the
# stop of its member until the checks after the start have passed. The last step replaces all these keys by `finished`.

reports_prefix() { echo "etcdsim-upgrade-$plan/"; }

on_any() {   # COMMAND... While a member is being replaced, `all` has the new one in its place.
  local url urls=$all
  if [[ ,$all, != *,"$client",* ]]; then urls+=,$client; fi
  for url in ${urls//,/ }; do
    if [ "$(port_state "$url")" = open ] && on_url "$url" "$@"; then return 0; fi
  done
  echo 'No member answers.' >&2
  return 1
}

stage_of() {   # STEP. It prints nothing for a step that goes back.
  local stage
  for stage in "${route[@]}"; do
    if [[ ${stage%:*}: = *[:\ ]"$1"[:\ ]* ]]; then echo "$stage"; fi
  done
}

note_turn() { echo "$now" >"$(notes)/turn"; }

is_in_turn() { [[ -e $(notes)/turn && $(stage_of "$(<"$(notes)/turn")") = "$(stage_of "$now")" ]]; }

stop_if_exited() {
  local line
  line=$(last_error "$old_log")
  if is_exit "$line" && is_stopped; then
    stop "$name has exited at its start: $line" 'Leave the other members alone. etcdsim diagnose explains its log.'
  fi
}

# A start does nothing to a member that runs. So after a start with the wrong release, the turn begins again.
came_back_with() {   # RELEASE
  local found
  stop_if_exited || return
  found=$(field Version) || return
  if [ "$found" = "\"$1\"" ]; then return 0; fi
  if is_in_turn; then note_turn; fi
  stop "the member runs $found, not $1." 'It must be stopped again: run next, or the previous step.'
}

own_report() {
  local stage steps one said="done $own_id "
  for stage in "${route[@]}"; do
    IFS=: read -r _ steps _ <<<"$stage"
    for one in $steps; do
      if was_done "$one" || is_shown "$one"; then said+="$one "; fi
      if is_open "$one" failed && ! is_shown "$one"; then said+="failed:$one "; fi
    done
  done
  if [ -e "$(notes)/turn" ]; then said+='turn '; fi
  echo "$said"
}

# `stored` has them as they are in the cluster, and `reports` with the newest of this machine.
read_reports() {   # Sets own_id, listed, stored and reports.
  local line
  own_id=$(wal_owner) || return
  if [ ! "$own_id" ]; then own_id=$(id_of MemberID) || return; fi
  stored=$(on_any etcdctl get --prefix "$(reports_prefix)") || return
  listed=$(on_any etcdctl member list) || return
  if [ ! "$listed" ]; then return 1; fi
  reports=$(own_report)
  while IFS= read -r line; do
    if [[ $line != "done $own_id "* ]]; then reports+=$'\n'$line; fi
  done <<<"$stored"
}

has_finished() { [[ $reports$'\n' = *$'\nfinished\n'* ]]; }

# A write to members that differ would make it harder to tell which of them has the right data.
is_untouched() { [[ ! $stored && $(own_report) =~ ^done\ [0-9a-f]+\ (1\ |failed:[0-9.]+\ )*$ ]]; }

put_report() {   # KEY SECONDS TEXT
  local said
  if said=$(on_any put_leased "$@" 2>&1); then return 0; fi
  if [[ $said = *'database space exceeded'* ]]; then alarm_is_active NOSPACE; else echo "$said" >&2; fi
  return 1
}

report() {
  local own
  read_reports || return
  own=$(own_report)
  if is_untouched; then
    return 0
  elif [[ $stored$'\n' = *$'\n'"$own"$'\n'* ]]; then
    on_any revoke_strays
  elif ! has_finished || [[ $own = *' turn ' || $stored = *"done $own_id "* ]]; then
    put_report "$(reports_prefix)$own_id" "$(week)" "$own"
  fi
}

end_reports() {
  local leases lease
  read_reports || return
  if ! has_finished; then put_report "$(reports_prefix)~" 3600 finished || return; fi
  leases=$(on_any leases_of "$(reports_prefix)0" "$(reports_prefix)g") || return   # Member ids are hexadecimal.
  for lease in $leases; do
    on_any etcdctl lease revoke "$lease" >/dev/null || return
  done
}

is_last_step() {
  local stage last
  for stage in "${route[@]}"; do
    if [[ $stage != later:* ]]; then last=$stage; fi
  done
  [[ $last = one*[:\ ]"$now": ]]
}

report_success() {   # A member that is down keeps the others waiting anyway.
  local database
  if [[ $now = 1 || $(stage_of "$now") != @(one|each|turn):* ]]; then return 0; fi
  database=$(lock_state) || return
  if [ "$database" = free ]; then
    return 0
  elif is_last_step; then
    within 'a write' end_reports
  else
    within 'a write' report
  fi
}

report_failure() {
  if [[ $now != 1 && $(stage_of "$now") = @(one|each):* ]] && ! report >/dev/null 2>&1; then
    echo 'The other machines could not be told that this step has failed.' >&2
  fi
}

has_reported() {   # ID WORD
  local rest=${reports#*"done $1 "}
  [[ $rest != "$reports" && " ${rest%%$'\n'*}" = *" $2 "* ]]
}

members_where() {   # COMMAND..., which gets the id and the name of each. Prints their names, the leader last.
  local id member last=''
  while IFS=, read -r id _ member _; do
    if ! "$@" "$id" "${member# }"; then continue; fi
    if [ "$id" = "${leader_id:-}" ]; then last=${member# }; else echo "${member# }"; fi
  done <<<"$listed"
  if [ "$last" ]; then echo "$last"; fi
}

lacks() {   # STEPS ID NAME
  local one
  for one in $1; do
    if is_for "$one" "$3" && ! has_reported "$2" "$one"; then return 0; fi
  done
  return 1
}

has_other_turn() { if [ "$1" = "$own_id" ]; then return 1; else has_reported "$1" turn; fi; }

has_failed() { has_reported "$2" "failed:$1"; }

# A machine that is in its turn has passed these three, and without its member the cluster may be unable to answer.
one_has_done() {   # STEP...
  local one
  if is_in_turn; then return 0; fi
  read_reports || return
  for one; do
    if ! has_finished && [[ $reports != *" $one "* ]]; then
      stop "no machine has done step $one." 'Run it first.'
      return
    fi
  done
}

all_have_done() {   # STEP...
  local one names
  if is_in_turn; then return 0; fi
  read_reports || return
  for one; do
    names=$(members_where lacks "$one")
    if [ "$names" ] && ! has_finished; then
      stop "step $one is not reported by ${names//$'\n'/, }." 'Run it there first, or run next there.'
      return
    fi
  done
}

none_has_failed() {   # STEP...
  local one names
  if [ "$failed" != stops ] || is_in_turn; then return 0; fi
  read_reports || return
  for one; do
    names=$(members_where has_failed "$one")
    if [ "$names" ]; then
      stop "step $one has not ended on ${names//$'\n'/, }." \
        'Run it again there. To go on without it, set failed=leave.'
      return
    fi
  done
}

announce_turn() {
  note_turn || return
  report
}

claim_turn() {   # Under the lock. A member that is healthy again can still fail the checks of its turn.
  local names
  read_reports || return
  names=$(members_where has_other_turn)
  if [[ $names && $failed = stops && ! -e $(notes)/turn ]]; then
    echo "The turn of ${names//$'\n'/, } has not ended. To go on without it, set failed=leave."
    return 1
  fi
  announce_turn
}

end_turn() {
  if [[ $all = *,* ]]; then within 'the lock to be given up' on_any give_up_lock || return; fi
  rm -f "$(notes)/turn" || return
  if [ "$alarm" != ignore ]; then within 'a write' report; fi
}
