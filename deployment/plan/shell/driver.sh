# deployment/plan/shell/driver.sh: how the script reads its arguments, and runs a step. script.ts defines `choose_member`,
# `choose_step`, `meaning_of` and `run_next`, and sets `settable`, `consents` and `default_user`.
#
# The script's comments are also its texts, so that the file reads like the plan: `#:` is the list of steps, `#<` and `#>` come
# before and after a step, and the other comments of a step are done by hand. They are only printed, and decide nothing.

step_text() { sed -n "/^$chosen() {/,/^}/{/^ /p;}" "$0"; }

is_confirmed() {
  echo "Do this by hand on the machine of $name, unless it is done:"; step_text | grep '^ *# '
  [ "$by_hand" != 'done' ] || return 0
  [ -t 0 ] || stop 'this step needs the work above.' 'When it is done, set by_hand=done.' || return
  while read -rt 0 && read -r; do :; done   # An Enter that was typed earlier confirms nothing.
  read -rp 'Press Enter when it is done, or Ctrl-C to come back later. ' && can_start
}

take_values() {   # NAME=VALUE...
  local one value
  for one; do
    [[ $one = *=* && $one != *$'\n'* ]] && is_among "${one%%=*}" "${settable[@]}" "${consents[@]}" ||
      stop "${one%%=*} is not a NAME=VALUE of these steps." "The names are: ${settable[*]} ${consents[*]}" || return
    value=${one#*=}; printf -v "${one%%=*}" %s "${value%/}"
  done
}

recall_values() {
  local values file; file=$(notes)/values
  [ ! -O "$file" ] || { mapfile -t values <"$file" && take_values "${values[@]}"; }
}

remember_values() {
  local one; make_notes || return
  for one; do is_among "${one%%=*}" "${consents[@]}" || printf '%s\n' "$one" >>"$(notes)/values" || return; done
}

has_values() {
  local one missing=(); dir=${dir:-'<DATA-DIR>'}
  for one in "${settable[@]}"; do [[ ${!one} != *'<'*'>' ]] || missing+=("$one=${!one}: $(meaning_of "$one")"); done
  [ "${#missing[@]}" = 0 ] || stop 'no input shows these values. Add them to the command:' "${missing[@]}"
}

log_in() {
  local user=${ETCDCTL_USER:-$default_user} password=$ETCDCTL_PASSWORD; unset ETCDCTL_PASSWORD
  [[ $user$password && $user != *:* ]] || return 0
  [ "$password" ] || { [ -t 0 ] && IFS= read -rsp "Password of $user: " password && echo; } ||
    stop "the steps need the password of $user." 'Use a terminal, or export ETCDCTL_PASSWORD.' || return
  export ETCDCTL_USER=${user:-root}:$password
}

show_functions() {   # Those that the step calls itself.
  local one
  for one in $(declare -f "$chosen" | tail -n +2 | grep -oE '[a-z_0-9]+' | awk '!seen[$0]++'); do
    is_among "$one" begin starts_from leaves end within is_confirmed stop ||
      sed -n "/^$one() {.*; }\$/{p;q;}; /^$one() [{(]/,/^[})]\$/p" "$0" | sed 's/^/  | /'
  done
}

show_step() {
  local one; step_text | sed 's/^ *#[<>] //' || return
  [ "$wanted" = next ] || { echo 'It calls these functions:'; show_functions; }
  echo "All functions are in $0. The values for $name:"
  for one in "${settable[@]}"; do [ ! "${!one}" ] || echo "    $one=${!one}"; done
}

is_alone() (   # In a subshell. Of two steps on one machine, one could give up the lock that the other relies on.
  local other; exec 9>>"$(notes)/process"; flock 9 2>/dev/null; other=$(<"$(notes)/process")
  [[ ! $other || $other = "$$" ]] || ! grep -qsF -- "${0##*/}" "/proc/$other/cmdline" ||
    stop "another step runs on $name, in process $other." 'Wait for it, or interrupt it.' || exit
  echo "$$" >"$(notes)/process"
)

run_step() {   # NAME=VALUE...
  step_text | sed -n 's/^ *#< //p'
  remember_values "$@" && has_values && log_in && is_alone || return
  "$chosen" || return 1
  step_text | sed -n 's/^ *#> //p'
}

main() {
  local action=run_step
  case $1 in '' | -h | --help) sed -n 's/^#: \{0,1\}//p' "$0"; return ;; show) action=show_step; shift ;; esac
  wanted=$1 name=$2 by_hand=''
  [[ $name && $name != *=* ]] ||
    stop 'name a step, and the member on this machine.' "Run: bash $0 [show] STEP MEMBER [NAME=VALUE...]" || return 2
  choose_member && recall_values && { [ "$1" = next ] || choose_step "$1"; } && take_values "${@:3}" || return 2
  how_to_set='To set a value, add NAME=VALUE to the command.'
  if [ "$1" = next ]; then run_next "${@:3}"; else "$action" "${@:3}"; fi
}
