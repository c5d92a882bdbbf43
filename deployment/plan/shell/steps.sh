# deployment/plan/shell/steps.sh: the rule that every step keeps.
#
# A step is one command: `begin NUMBER [NAME...] && starts_from STATES && COMMAND && ... && leaves STATES; end`. It changes
# nothing unless it finds the states that it starts from, and it is done only when it has left the others. A state is a function
# that only reads (deployment/plan/states.ts). The step waits for it, unless that function says STOP.
#
# What no member can show is noted in the current folder, and holds only for the same `dir`, `wal` and `client`. Once a recovery
# has made $work, it notes its steps there, next to the data, and does not run them again. All other steps do run again: a member
# can get its old binary by mistake, and an upgrade can be tried again after its rollback. `mark` names a recovery and its machine.
# `only` has a word STEP:NAME for each machine of a step that is not for all.

is_among() {   # WORD CHOICE...
  local one
  for one in "${@:2}"; do
    if [ "$one" = "$1" ]; then return 0; fi
  done
  return 1
}

notes() { echo "$PWD/etcdsim-$plan-${name//\//%}"; }

make_notes() {
  if ! private_folder "$(notes)" || [ ! -O "$(notes)" ]; then
    stop "$(notes) cannot be made, or you do not own it." 'Use a folder of your own.'
  fi
}

machines_of() {   # STEP. It prints nothing for a step of all machines.
  local one
  for one in "${only[@]}"; do
    if [ "${one%%:*}" = "$1" ]; then echo "${one#*:}"; fi
  done
}

is_for() { if [ "$(machines_of "$1")" ]; then is_among "$1:$2" "${only[@]}"; fi; }

is_final() { [[ $mark && -e $dir/recovery-$mark/done-$1 ]]; }

was_done() {
  local file
  file=$(notes)/step-$1
  if is_final "$1"; then return 0; fi
  [[ -e $file && $(<"$file") = "$dir $wal $client" ]]
}

is_open() {   # STEP [begun|failed|left]. Its last try has not ended.
  local file
  file=$(notes)/open-$1
  if is_final "$1" || [ ! -s "$file" ]; then return 1; fi
  [[ ! $2 || $(<"$file") = "$2" ]]
}

is_done() { if is_open "$1"; then return 1; else was_done "$1"; fi; }

has_done() {   # STEP...
  local one
  for one; do
    if is_for "$one" "$name" && ! is_done "$one"; then
      stop "the next step on $name is $one, not $now."
      return
    fi
  done
}

leave_failures() {
  local file
  for file in "$(notes)"/open-*; do
    if is_open "${file##*-}" failed; then echo left >"$file" || return; fi
  done
}

holds() {   # STATE [and STATE]...
  local word reason
  local -a one_state=()
  for word in "$@" and; do
    if [ "$word" != and ]; then
      one_state+=("$word")
    elif [ "${#one_state[@]}" = 0 ] || reason=$("${one_state[@]}" 2>&1); then
      one_state=()
    else
      echo "${reason:-Not yet: ${one_state[0]//_/ }.}"
      return 1
    fi
  done
}

# `within` hides what succeeds, so a state prints a warning to 3.
can_start() { within "the state that step $now starts from" holds "${from[@]}" 3>&1; }

starts_from() {
  from=("$@")
  if [ "$failed" != stops ]; then leave_failures || return; fi
  can_start || return
  phase=begun
  echo begun >"$(notes)/open-$now" || return
  if [ "$now" != 1 ]; then has_owner; fi
}

leaves() { within "the state that step $now leaves" holds "$@"; }

begin() {   # STEP [MEMBER...]
  now=$1 phase=refused old_log='' work=${mark:+$dir/recovery-$mark}
  export ETCDCTL_ENDPOINTS=$client
  if [ $# != 1 ] && ! is_among "$name" "${@:2}"; then
    stop "these commands are for ${*:2}, and not for $name."
    return
  fi
  make_notes || return
  if is_final "$now"; then
    phase=over
    return 1
  fi
}

note_done() {
  if [[ $now != 1 && $mark && -d $work && $(machines_of "$now") ]]; then
    : >"$work/done-$now" || return
  else
    echo "$dir $wal $client" >"$(notes)/step-$now" || return
  fi
  : >"$(notes)/open-$now"
}

end() {
  local code=$? was=$phase
  phase=''
  case $was/$code in
    begun/0)
      if ! note_done || ! report_success; then
        stop "the end of step $now could not be noted on $name." 'Run the command again.'
        return
      fi ;;
    begun/*)
      echo failed >"$(notes)/open-$now"
      report_failure
      stop "step $now has not ended on $name." 'Correct what is named above, and run it again.'
      return ;;
    over/*) ;;
    *) return 1 ;;
  esac
  echo "Step $now is done on $name."
}
