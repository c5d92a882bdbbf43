# deployment/plan/shell/next.sh: what both forms of the command `next` need. It takes the steps that are due on this machine,
# and names the machine that follows. `route` has a word SCOPE:STEPS:RELEASES for each stage (deployment/plan/route.ts).

is_shown() { [[ " ${shown[*]:-} " = *" $1 "* ]]; }

take_step() {
  (
    choose_step "$1" || exit
    take_values "${given[@]}" || exit
    if ! is_open "$1"; then take_values by_hand=; fi   # Work by hand is confirmed only after a step has shown it.
    "$action"
  ) || return
  if [ "$action" = show_step ]; then shown+=("$1"); fi
}

take_stage() {   # A word of the route. It takes the steps that this machine has left.
  local steps one
  IFS=: read -r _ steps _ <<<"$1"
  for one in $steps; do
    if is_for "$one" "$name" && ! is_shown "$one" && ! is_done "$one"; then take_step "$one" || return; fi
  done
}

begin_next() {   # NAME=VALUE...
  shown=() given=("$@")
  export ETCDCTL_ENDPOINTS=$client
  if [ "$action" = run_step ]; then
    remember_values "$@" || return
    is_alone || return
    : >"$(notes)/next"
  fi
  has_values || return
  log_in
}

go_to() {   # MEMBER [NAME=VALUE]. The file `next` has these arguments for a program, one on each line.
  printf -v next_words ' %q' "$@"
  printf 'Next, on the machine of %s: bash %q next%s\n' "$1" "${0##*/}" "$next_words"
  if [ "$action" = run_step ]; then printf '%s\n' "$@" >"$(notes)/next"; fi
}

end_next() {
  local stage
  if [ "${#shown[@]}" != 0 ]; then
    echo 'Those are the last steps.'
    return
  fi
  echo 'All steps are done, on all machines.'
  for stage in "${route[@]}"; do
    if [[ $stage = later:* ]]; then
      echo "Left for the next time that each member is stopped: step ${stage//[^0-9. ]/}."
    fi
  done
}
