# deployment/plan/shell/turns.sh: a step runs only on its machines and in its turn, and nothing runs after a failure.
#
# A step is one command: `begin NUMBER [NAME...] && COMMAND && ...; end`. `todo` has the steps that this machine must not skip.
# Progress is noted in the current folder, and holds only for the same `dir`, `wal` and `client`. Once a recovery has made
# $work, it notes its steps there, next to the data, and does not run them again. All other steps do run again: a member can
# get its old binary by mistake, and an upgrade can be tried again after its rollback. `mark` names a recovery and its machine.

is_among() { local one; for one in "${@:2}"; do [ "$one" != "$1" ] || return 0; done; false; }

is_earlier() { ((${1%.*} * 100 + ${1#*.} < ${now%.*} * 100 + ${now#*.})); }

notes() { echo "$PWD/etcdsim-$plan-${name//\//%}"; }

make_notes() {
  private_folder "$(notes)" && [ -O "$(notes)" ] || stop "you do not own $(notes)." 'Use a folder of your own.'
}

note_step() { echo "$2" >"$(notes)/step-$1"; }

is_noted() { [ -e "$(notes)/step-$1" ] && [ "$(<"$(notes)/step-$1")" = "$2" ]; }

is_final() { [ "$work" ] && [ -e "$work/done-$1" ]; }

has_turn() {
  local one
  for one in $todo; do
    ! is_earlier "$one" || is_final "$one" || is_noted "$one" "done $dir $wal $client" ||
      stop "the next step on $name is $one, not $now." || return
  done
  for one in "$(notes)"/step-*; do
    one=${one##*-}; if is_final "$one" || ! is_noted "$one" begun; then continue; fi
    if [ "$failed" != stops ]; then note_step "$one" left; elif is_earlier "$one"; then
      stop "step $one has not ended. Run it again." 'To leave it and go back, set failed=leave.'; return
    fi
  done
  failed=stops
}

begin() {   # STEP [MEMBER...]
  now=$1 turn=refused work=${mark:+$dir/recovery-$mark}; export ETCDCTL_ENDPOINTS=$client
  [ $# = 1 ] || is_among "$name" "${@:2}" || stop "these commands are for ${*:2}, and not for $name." || return
  make_notes && has_turn || return
  ! is_final "$now" || { turn=over; return 1; }
  turn=begun; note_step "$now" begun && { [ "$now" = 1 ] || has_owner; }
}

note_done() {
  if [[ $now != 1 && " $todo " = *" $now "* && -d $work ]]; then : >"$work/done-$now"
  else note_step "$now" "done $dir $wal $client"; fi
}

end() {
  local code=$? was=$turn; turn=''
  case $was/$code in
    begun/0) note_done || return ;;
    begun/*) stop "step $now has not ended on $name." 'Correct what is named above, and run it again.'; return ;;
    over/*) ;;
    *) return 1 ;;
  esac
  echo "Step $now is done on $name."
}
