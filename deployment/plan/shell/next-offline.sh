# deployment/plan/shell/next-offline.sh: `next` for a recovery or a restore, which has no cluster to report to.
#
# The machines take their steps in a fixed order, and the command that the operator carries to the next one says how far that
# order has come: `reached=4` means that all machines before this one have done step 4. Each step still checks its states.

report_success() { true; }

report_failure() { true; }

every_machine() { echo "$name"; }

# The machine that has ended the step before begins, which saves a visit.
in_order() {   # STEP MACHINE. Sets `members` to the machines of that step.
  local names one
  names=$(machines_of "$1")
  if [ ! "$names" ]; then names=$(every_machine) || return; fi
  members=()
  while IFS= read -r one; do
    if [ "$one" = "$2" ]; then members=("$one" "${members[@]}"); else members+=("$one"); fi
  done <<<"$names"
}

run_next() {   # NAME=VALUE...
  local stage scope steps member last='' is_known=yes
  local -a list members
  if [[ $reached && "${route[*]}" != *":$reached"[:\ ]* ]]; then
    stop "reached=$reached is not what next has printed." 'To begin again, set reached= to nothing.'
    return
  fi
  begin_next "$@" || return
  take_stage "${route[0]}" || return
  for stage in "${route[@]}"; do
    IFS=: read -r scope steps _ <<<"$stage"
    read -ra list <<<"$steps"
    if [ "$scope" = one ]; then members=("$last"); else in_order "${list[0]}" "$last" || return; fi
    if [ ! "$reached" ]; then
      is_known=no
    elif [ "${list[0]}" = "$reached" ] && ! is_among "$name" "${members[@]}"; then
      is_known=no
    fi
    for member in "${members[@]}"; do
      last=$member
      if [ "$member" = "$name" ]; then
        take_stage "$stage" || return
        if [ "${list[0]}" = "$reached" ]; then is_known=no; fi
      elif [ "$is_known" = no ]; then
        go_to "$member" "reached=${list[0]}" || return
        if [[ $mark && ${list[0]} = 1 ]]; then echo 'If it is gone for good, ask recover again with --without.'; fi
        return 0
      fi
    done
  done
  end_next
}
