# deployment/plan/shell/upgrade/reports.sh: tells the other machines which steps this one has taken.
#
# No API shows that a backup exists, that a member was checked, or that it was restarted with other flags. So each machine has
# a key in the cluster, whose lease ends after a week: `done MEMBER-ID STEP... failed:STEP... turn`. `turn` is there from the
# stop of its member until the checks after the start have passed. The last step replaces all these keys by `finished`.

reports_prefix() { echo "etcdsim-upgrade-$plan/"; }

on_any() {   # COMMAND...
  local url
  for url in ${all//,/ }; do [ "$(port_state "$url")" != open ] || ! on_url "$url" "$@" || return 0; done
  echo 'No member answers.' >&2; false
}

stage_of() {   # STEP. It prints nothing for a step that goes back.
  local stage; for stage in "${route[@]}"; do [[ ${stage%:*}: != *[:\ ]"$1"[:\ ]* ]] || echo "$stage"; done
}

note_turn() { echo "$now" >"$(notes)/turn"; }

is_in_turn() { [ -e "$(notes)/turn" ] && [ "$(stage_of "$(<"$(notes)/turn")")" = "$(stage_of "$now")" ]; }

own_report() {
  local stage steps one said="done $own_id "
  for stage in "${route[@]}"; do
    IFS=: read -r _ steps _ <<<"$stage"
    for one in $steps; do
      ! { was_done "$one" || is_shown "$one"; } || said+="$one "
      ! is_open "$one" failed || is_shown "$one" || said+="failed:$one "
    done
  done
  [ ! -e "$(notes)/turn" ] || said+='turn '
  echo "$said"
}

# `stored` has them as they are in the cluster, and `reports` with the newest of this machine.
read_reports() {   # Sets own_id, listed, stored and reports.
  own_id=$(wal_owner); [ "$own_id" ] || { own_id=$(field MemberID) && own_id=$(printf %x "$own_id"); } || return
  stored=$(on_any etcdctl get --prefix "$(reports_prefix)") && listed=$(on_any etcdctl member list) &&
    [ "$listed" ] || return
  reports=$(grep -v "^done $own_id " <<<"$stored")$'\n'$(own_report)
}

has_finished() { grep -qx finished <<<"$reports"; }

put_report() {   # KEY SECONDS TEXT
  local old lease; old=$(etcdctl get "$1" -w fields) && lease=$(etcdctl lease grant "$2") || return
  read -r _ lease _ <<<"$lease"; old=$(sed -n 's/^"Lease" : //p' <<<"$old")
  etcdctl put --lease="$lease" "$1" "$3" >/dev/null || return
  [ ! "$old" ] || etcdctl lease revoke "$(printf %x "$old")" >/dev/null 2>&1 || true
}

report() {
  local own; read_reports || return; own=$(own_report)
  grep -qxF "$own" <<<"$stored" || { has_finished && [[ $own != *' turn ' && $stored != *"done $own_id "* ]]; } ||
    on_any put_report "$(reports_prefix)$own_id" 604800 "$own"
}

end_reports() {
  on_any put_report "$(reports_prefix)~" 3600 finished &&
    on_any etcdctl del "$(reports_prefix)0" "$(reports_prefix)g" >/dev/null   # Member ids are hexadecimal.
}

is_last_step() {
  local stage last; for stage in "${route[@]}"; do [[ $stage = later:* ]] || last=$stage; done
  [[ $last = one*[:\ ]"$now": ]]
}

report_success() {   # A member that is down keeps the others waiting anyway.
  [[ $now != 1 && $(stage_of "$now") = @(one|each|turn):* ]] && is_running || return 0
  if is_last_step; then within 'a write' end_reports; else within 'a write' report; fi
}

report_failure() { [[ $now = 1 || $(stage_of "$now") != @(one|each):* ]] || report >/dev/null 2>&1; }

has_reported() { [[ $(grep "^done $1 " <<<"$reports") = *" $2 "* ]]; }

members_where() {   # COMMAND..., which gets the id and the name of each. Prints their names, the leader last.
  local id member last=''
  while IFS=, read -r id _ member _; do
    "$@" "$id" "${member# }" || continue
    if [ "$id" = "${leader_id:-}" ]; then last=${member# }; else echo "${member# }"; fi
  done <<<"$listed"
  [ ! "$last" ] || echo "$last"
}

lacks() {   # STEPS ID NAME
  local one; for one in $1; do ! is_for "$one" "$3" || has_reported "$2" "$one" || return 0; done; false
}

has_other_turn() { [ "$1" != "$own_id" ] && has_reported "$1" turn; }

has_failed() { has_reported "$2" "failed:$1"; }

# A machine that is in its turn has passed these three, and without its member the cluster may be unable to answer.
one_has_done() {   # STEP...
  local one; ! is_in_turn || return 0; read_reports || return
  for one; do
    has_finished || [[ $reports = *" $one "* ]] || stop "no machine has done step $one." 'Run it first.' || return
  done
}

all_have_done() {   # STEP...
  local one names; ! is_in_turn || return 0; read_reports || return
  for one; do
    names=$(members_where lacks "$one")
    has_finished || [ ! "$names" ] ||
      stop "step $one is not reported by ${names//$'\n'/, }." 'Run it there first, or run next there.' || return
  done
}

none_has_failed() {   # STEP...
  local one names; [ "$failed" = stops ] && ! is_in_turn || return 0; read_reports || return
  for one; do
    names=$(members_where has_failed "$one")
    [ ! "$names" ] || stop "step $one has not ended on ${names//$'\n'/, }." \
      'Run it again there. To go on without it, set failed=leave.' || return
  done
}

announce_turn() { note_turn && report; }

claim_turn() {   # Under the lock. A member that is healthy again can still fail the checks of its turn.
  local names; read_reports && names=$(members_where has_other_turn) || return
  [[ ! $names || $failed != stops || -e $(notes)/turn ]] ||
    { echo "The turn of ${names//$'\n'/, } has not ended. To go on without it, set failed=leave."; return 1; }
  announce_turn
}

end_turn() { unlock; [ ! -e "$(notes)/turn" ] || { rm "$(notes)/turn" && { report >/dev/null 2>&1 || true; }; }; }
