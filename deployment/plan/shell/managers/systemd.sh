# deployment/plan/shell/managers/systemd.sh: a member that is the systemd unit `unit`.
#
# systemd stops a unit together with one that it names in Requires=, Requisite=, BindsTo=, PartOf= or StopPropagatedFrom=,
# and does not start it again (systemd.unit(5)). So the stop notes those that run. The note is not among those of one
# script, because a recovery or a rollback can have to end what another script has begun.

knows_member() {
  systemctl cat "$unit" >/dev/null || return
  would_stay_stopped
}

# While a unit with Upholds= is active, systemd starts the member again at once, also in the middle of a restore.
would_stay_stopped() {
  local found one state
  local -a upholders
  found=$(related_units "$unit" UpheldBy) || return
  read -ra upholders <<<"$found"
  for one in "${upholders[@]}"; do
    state=$(unit_state "$one") || return
    if [ "$state" = up ]; then
      stop "$one upholds $unit, so systemd would start it again as soon as it is stopped." \
        "Stop $one, or remove $unit from its Upholds, until the last step is done."
      return
    fi
  done
}

member_log() { journalctl -u "$unit" -n @LOG_LINES@ -o cat --no-pager; }

has_stopped() { is_stopped; }

dependents_file() { echo "$PWD/etcdsim-stopped-with-${unit%.service}"; }

noted_dependents() {   # Sets `dependents`.
  dependents=()
  if [ -O "$(dependents_file)" ]; then mapfile -t dependents <"$(dependents_file)"; fi
}

related_units() {   # UNIT PROPERTY... Prints the units that these properties name.
  local shown line property
  local -a options=()
  for property in "${@:2}"; do options+=(-p "$property"); done
  shown=$(systemctl show "${options[@]}" "$1") || return
  while IFS= read -r line; do
    if is_among "${line%%=*}" "${@:2}"; then
      # systemd quotes a name that has a backslash.
      line=${line//\"/} line=${line//\\\\/\\}
      printf '%s ' "${line#*=}"
    fi
  done <<<"$shown"
}

unit_state() {   # UNIT. Prints up, down or failed.
  local said
  if said=$(systemctl is-active -- "$1"); then said=${said:-active}; fi
  case $said in
    active | activating | reloading | refreshing) echo up ;;
    inactive | deactivating | maintenance | unknown) echo down ;;
    failed) echo failed ;;
    *) return 1 ;;
  esac
}

note_dependents() {
  local at found one state
  local -a dependents direct units=("$unit")
  noted_dependents || return
  for ((at = 0; at < ${#units[@]}; at++)); do
    found=$(related_units "${units[at]}" RequiredBy RequisiteOf BoundBy ConsistsOf PropagatesStopTo) || return
    read -ra direct <<<"$found"
    for one in "${direct[@]}"; do
      if is_among "$one" "${units[@]}" "$unit.service"; then continue; fi
      units+=("$one")
      state=$(unit_state "$one") || return
      if [ "$state" != up ] || is_among "$one" "${dependents[@]}"; then continue; fi
      echo "systemd stops $one together with $unit."
      printf '%s\n' "$one" >>"$(dependents_file)" || return
    done
  done
}

stop_member() {
  would_stay_stopped || return
  note_dependents || return
  systemctl stop "$unit" || return
  within "$name to stop" has_stopped
}

start_dependents() {   # Once the member serves.
  local one state
  local -a dependents
  noted_dependents || return
  if [ "${#dependents[@]}" = 0 ]; then return 0; fi
  echo "Starting what systemd has stopped together with $unit: ${dependents[*]}"
  if ! systemctl start -- "${dependents[@]}"; then
    dependent_fails "${dependents[*]}"
    return
  fi
  for one in "${dependents[@]}"; do
    state=$(unit_state "$one") || return
    if [ "$state" = failed ]; then
      dependent_fails "$one"
      return
    fi
  done
  : >"$(dependents_file)"
}

dependent_fails() {   # UNITS
  stop "what ran before $unit was stopped does not run again: $1" "For the reason, run: systemctl status $1" \
    "To leave a unit stopped, remove its line from $(dependents_file)."
}

name_dependents() {   # Of a member that was removed. Their start would start it too.
  local -a dependents
  noted_dependents || return
  if [ "${#dependents[@]}" != 0 ]; then
    echo "These units need the etcd of this machine, and stay stopped: ${dependents[*]}"
  fi
}

# After a crash loop, systemd's start limit also refuses a manual start, and --no-block would hide that. The reset
# fails for a unit that is not loaded, so only the wait for the member decides.
start_member() {
  systemctl reset-failed "$unit" 2>/dev/null
  systemctl start --no-block "$unit"
}

# systemd must read a changed unit also while the member runs, or its next start has the old one.
start_changed() {
  systemctl daemon-reload || return
  start_member
}

# Only systemd knows what specifiers and drop-ins make of a unit. It shows what it has loaded, and also succeeds for a unit
# that does not exist.
own_settings() {
  local shown
  systemctl daemon-reload || return
  shown=$(systemctl show -p ExecStart -p Environment -p EnvironmentFiles "$unit") || return
  if [[ $shown = *ExecStart=* ]]; then echo "$shown"; else return 1; fi
}
