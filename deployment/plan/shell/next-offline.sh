# deployment/plan/shell/next-offline.sh: `next` for a recovery or a restore, which has no cluster to report to.
#
# The machines take their steps in a fixed order, and the command that the operator carries to the next one says how far that
# order has come: `reached=4` means that all machines before this one have done step 4. Each step still checks its states.

report_success() { true; }

report_failure() { true; }

every_machine() { echo "$name"; }

# The machine that has ended the step before begins, which saves a visit.
in_order() {   # STEP MACHINE. Prints the machines of that step.
  local names; names=$(machines_of "$1"); names=${names:-$(every_machine)}
  grep -xF -- "$2" <<<"$names"; grep -vxF -- "$2" <<<"$names"; true
}

run_next() {   # NAME=VALUE...
  local stage scope steps member last='' is_known=yes; local -a list members
  [[ ! $reached || "${route[*]}" = *":$reached"[:\ ]* ]] ||
    stop "reached=$reached is not what next has printed." 'To begin again, set reached= to nothing.' || return
  begin_next "$@" && IFS=: read -r _ steps _ <<<"${route[0]}" && read -ra list <<<"$steps" &&
    take_steps "${list[@]}" || return
  for stage in "${route[@]}"; do
    IFS=: read -r scope steps _ <<<"$stage"; read -ra list <<<"$steps"
    mapfile -t members < <(if [ "$scope" = one ]; then echo "$last"; else in_order "${list[0]}" "$last"; fi)
    [ "$reached" ] && { [ "${list[0]}" != "$reached" ] || is_among "$name" "${members[@]}"; } || is_known=no
    for member in "${members[@]}"; do
      last=$member
      if [ "$member" = "$name" ]; then
        take_steps "${list[@]}" || return
        [ "${list[0]}" != "$reached" ] || is_known=no
      elif [ "$is_known" = no ]; then
        go_to "$member" "reached=${list[0]}"
        [[ ! $mark || ${list[0]} != 1 ]] || echo 'If it is gone for good, ask recover again with --without.'
        return
      fi
    done
  done
  end_next
}
