# deployment/plan/shell/upgrade/cluster.sh: the health of the cluster.
# During a move to 3.6, a member can list the others without client URLs (#19557), so `all` has them.

on_each() {   # COMMAND...
  local url
  for url in ${all//,/ }; do
    on_url "$url" "$@" || return
  done
}

alarm_is_active() {   # ALARMS
  if [[ $1 = *CORRUPT* ]]; then
    stop "an alarm is active: ${1//$'\n'/; }" 'Copy each data directory, and run: etcdsim recover DIRS'
  else
    stop "an alarm is active: ${1//$'\n'/; }" \
      'To end it, make room with etcdctl compaction REVISION and etcdctl defrag, and run: etcdctl alarm disarm' \
      'Until then, no lock can be written. To roll back without one, on one machine at a time, set alarm=ignore.'
  fi
}

has_no_alarm() {
  local alarms
  alarms=$(etcdctl alarm list) || return
  if [ "$alarms" ]; then alarm_is_active "$alarms"; fi
}

alarm_state() {   # Prints none or ignored.
  local alarms
  alarms=$(etcdctl alarm list) || return
  if [ ! "$alarms" ]; then
    echo none
  elif [[ $alarm = ignore && $alarms != *CORRUPT* ]]; then
    echo ignored
  else
    alarm_is_active "$alarms"
  fi
}

# From 3.5 on, etcdctl also asks for alarms, but only after its read has succeeded. No alarm ends by waiting.
healthy() {
  local said
  if said=$(etcdctl endpoint health 2>&1); then return 0; fi
  if [[ $said = *'Active Alarm'* ]]; then
    alarm_state >/dev/null
  else
    echo "${said%$'\nError: unhealthy cluster'}" >&2
    return 1
  fi
}

others_serve() {   # [URL of a member that is still to be added]
  local url id last=$client list count
  local -a member_ids=()
  for url in ${all//,/ }; do
    if [[ $url = "$client" || $url = "$1" ]]; then continue; fi
    on_url "$url" healthy || return
    id=$(on_url "$url" field MemberID) || return
    if ! is_among "$id" "${member_ids[@]}"; then member_ids+=("$id"); fi
    last=$url
  done
  list=$(on_url "$last" etcdctl member list) || return
  count=$(count_of $'\n' "$list")
  if [ "$count" != $((${#member_ids[@]} + 1)) ]; then
    echo "all= must have one URL for each of the $count members."
    return 1
  fi
}

may_restart() {
  local state alarm=stops
  state=$(own_state) || return
  if [[ $state != closed && $state != unreachable ]]; then
    within 'the other members to be healthy' take_turn claim_turn || return
  fi
  note_turn
}

may_roll_back() {   # A member that does not serve is of no use to the others.
  local state
  state=$(own_state) || return
  if may_serve "$state"; then
    within 'the other members to be healthy' take_turn announce_turn || return
  fi
  note_turn
}

runs_one_of() {   # URL FOUND RELEASE... A minor stands for its patches.
  local one
  for one in "${@:3}"; do
    if [[ $2 = "\"$one"[\".]* ]]; then return 0; fi
  done
  one=${*:3}
  stop "step $now is for members that run ${one// / or }, and $1 runs $2."
}

all_run() {   # RELEASE...
  local url found
  for url in ${all//,/ }; do
    found=$(if_up "$url" field Version) || return
    if [ ! "$found" ]; then
      echo "$url does not answer."
      return 1
    fi
    runs_one_of "$url" "$found" "$@" || return
  done
}

none_runs_other() {   # RELEASE... In its turn, a member can have got a wrong binary, which the steps must correct.
  local url found
  for url in ${all//,/ }; do
    if [ "$url" = "$client" ] && is_in_turn; then continue; fi
    found=$(if_up "$url" field Version) || return
    if [ "$found" ]; then runs_one_of "$url" "$found" "$@" || return; fi
  done
}

lists_members() {   # [TEXT that the client URLs of each must have]
  local list count
  list=$(etcdctl member list) || return
  count=$(count_of , "$all")
  if ! awk -F', ' -v n="$count" -v url="$1" '$2 != "started" || $5 !~ url || $6 == "true" {bad = 1}
    END {exit bad || NR != n}' <<<"$list"; then
    echo "$ETCDCTL_ENDPOINTS must list $count started voters, but has: ${list//$'\n'/; }"
    return 1
  fi
}

write_keys() {   # KEY COUNT
  local i
  for ((i = 1; i <= $2; i++)); do
    within 'a write' etcdctl put "$1" "$i" || return
  done
}

rewrite_peer_url() {
  local id line
  id=$(id_of MemberID) || return
  line=$(listed_as "$id") || return
  if [ ! "$line" ]; then return 1; fi
  etcdctl member update "$id" --peer-urls "$(column_of 4 "$line")"
}
