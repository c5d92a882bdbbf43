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

is_among() { local one; for one in "${@:2}"; do [ "$one" != "$1" ] || return 0; done; false; }

notes() { echo "$PWD/etcdsim-$plan-${name//\//%}"; }

make_notes() {
  private_folder "$(notes)" && [ -O "$(notes)" ] || stop "you do not own $(notes)." 'Use a folder of your own.'
}

machines_of() { local one; for one in "${only[@]}"; do [ "${one%%:*}" != "$1" ] || echo "${one#*:}"; done; }

is_for() { [ ! "$(machines_of "$1")" ] || is_among "$1:$2" "${only[@]}"; }

is_final() { [ "$mark" ] && [ -e "$dir/recovery-$mark/done-$1" ]; }

was_done() {
  local file; file=$(notes)/step-$1
  is_final "$1" || { [ -e "$file" ] && [ "$(<"$file")" = "$dir $wal $client" ]; }
}

is_open() {   # STEP [begun|failed|left]. Its last try has not ended.
  ! is_final "$1" && [ -s "$(notes)/open-$1" ] && [[ ! $2 || $(<"$(notes)/open-$1") = "$2" ]]
}

is_done() { was_done "$1" && ! is_open "$1"; }

has_done() {   # STEP...
  local one
  for one; do
    ! is_for "$one" "$name" || is_done "$one" || stop "the next step on $name is $one, not $now." || return
  done
}

leave_failures() {
  local file
  for file in "$(notes)"/open-*; do ! is_open "${file##*-}" failed || echo left >"$file" || return; done
}

holds() {   # STATE [and STATE]...
  local word reason; local -a one_state=()
  for word in "$@" and; do
    [ "$word" = and ] || { one_state+=("$word"); continue; }
    [ "${#one_state[@]}" = 0 ] || reason=$("${one_state[@]}" 2>&1) ||
      { echo "${reason:-Not yet: ${one_state[0]//_/ }.}"; return 1; }
    one_state=()
  done
}

# `within` hides what succeeds, so a state prints a warning to 3.
can_start() { within "the state that step $now starts from" holds "${from[@]}" 3>&1; }

starts_from() {
  from=("$@")
  { [ "$failed" = stops ] || leave_failures; } && can_start || return
  phase=begun; echo begun >"$(notes)/open-$now" && { [ "$now" = 1 ] || has_owner; }
}

leaves() { within "the state that step $now leaves" holds "$@"; }

begin() {   # STEP [MEMBER...]
  now=$1 phase=refused work=${mark:+$dir/recovery-$mark}; export ETCDCTL_ENDPOINTS=$client
  [ $# = 1 ] || is_among "$name" "${@:2}" || stop "these commands are for ${*:2}, and not for $name." || return
  make_notes || return
  ! is_final "$now" || { phase=over; return 1; }
}

note_done() {
  if [[ $now != 1 && $mark && -d $work && $(machines_of "$now") ]]; then : >"$work/done-$now"
  else echo "$dir $wal $client" >"$(notes)/step-$now"; fi && : >"$(notes)/open-$now"
}

end() {
  local code=$? was=$phase; phase=''
  case $was/$code in
    begun/0) note_done && report_success || return ;;
    begun/*)
      echo failed >"$(notes)/open-$now"; report_failure
      stop "step $now has not ended on $name." 'Correct what is named above, and run it again.'; return ;;
    over/*) ;;
    *) return 1 ;;
  esac
  echo "Step $now is done on $name."
}
