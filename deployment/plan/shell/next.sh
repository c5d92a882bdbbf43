# deployment/plan/shell/next.sh: what both forms of the command `next` need. It takes the steps that are due on this machine,
# and names the machine that follows. `route` has a word SCOPE:STEPS:RELEASES for each stage (deployment/plan/route.ts).

is_shown() { [[ " ${shown[*]:-} " = *" $1 "* ]]; }

is_past() { is_shown "$1" || is_done "$1"; }

take_step() {
  (
    choose_step "$1" && take_values "${given[@]}" || exit
    is_open "$1" || take_values by_hand=   # Work by hand is confirmed only after a step has shown it.
    "$action"
  ) || return
  [ "$action" = run_step ] || shown+=("$1")
}

take_steps() {
  local one; for one; do ! is_for "$one" "$name" || is_past "$one" || take_step "$one" || return; done
}

begin_next() {   # NAME=VALUE...
  shown=() given=("$@"); export ETCDCTL_ENDPOINTS=$client
  { [ "$action" = show_step ] || { remember_values "$@" && is_alone; }; } && has_values && log_in
}

go_to() { printf 'Next, on the machine of %s: bash %q next %q%s\n' "$1" "${0##*/}" "$1" "${2:+ $2}"; }

end_next() {
  local stage
  [ "${#shown[@]}" = 0 ] || { echo 'Those are the last steps.'; return; }
  echo 'All steps are done, on all machines.'
  for stage in "${route[@]}"; do
    [[ $stage != later:* ]] || echo "Left for the next time that each member is stopped: step ${stage//[^0-9. ]/}."
  done
}
