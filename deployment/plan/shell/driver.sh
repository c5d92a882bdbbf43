# deployment/plan/shell/driver.sh: how the script reads its arguments, and runs a step. script.ts defines `choose_member`,
# `choose_step`, `meaning_of` and `run_next`, and sets `settable`, `consents` and `default_user`.
#
# The script's comments are also its texts, so that the file reads like the plan: `#:` is the list of steps, `#<` and `#>` come
# before and after a step, and the other comments of a step are done by hand. They are only printed, and decide nothing.

step_text() {   # EDIT, a command of sed for each line of the step.
  if ! sed -n "/^$chosen() {/,/^}/{/^ /{$1;};}" "$0"; then
    stop "$0 could not be read." 'Run the command again.'
  fi
}

is_confirmed() {
  echo "Do this by hand on the machine of $name, unless it is done:"
  step_text '/^ *# /p' || return
  if [ "$by_hand" = 'done' ]; then return 0; fi
  if [ ! -t 0 ]; then
    stop 'this step needs the work above.' 'When it is done, set by_hand=done.'
    return
  fi
  while read -rt 0 && read -r; do :; done   # An Enter that was typed earlier confirms nothing.
  read -rp 'Press Enter when it is done, or Ctrl-C to come back later. ' || return
  can_start
}

take_values() {   # NAME=VALUE...
  local one value
  for one; do
    if [[ $one != *=* || $one = *$'\n'* ]] || ! is_among "${one%%=*}" "${settable[@]}" "${consents[@]}"; then
      stop "${one%%=*} is not a NAME=VALUE of these steps." "The names are: ${settable[*]} ${consents[*]}"
      return
    fi
    value=${one#*=}
    printf -v "${one%%=*}" %s "${value%/}"
  done
}

recall_values() {
  local line file
  file=$(notes)/values
  if [ ! -O "$file" ]; then return 0; fi
  while IFS= read -r line; do
    take_values "$line" || return
  done <"$file"
}

remember_values() {
  local one
  make_notes || return
  for one; do
    if is_among "${one%%=*}" "${consents[@]}"; then continue; fi
    printf '%s\n' "$one" >>"$(notes)/values" || return
  done
}

has_values() {
  local one missing=()
  dir=${dir:-'<DATA-DIR>'}
  for one in "${settable[@]}"; do
    if [[ ${!one} = *'<'*'>' ]]; then missing+=("$one=${!one}: $(meaning_of "$one")"); fi
  done
  if [ "${#missing[@]}" != 0 ]; then
    stop 'no input shows these values. Add them to the command:' "${missing[@]}"
  fi
}

log_in() {
  local user=${ETCDCTL_USER:-$default_user} password=$ETCDCTL_PASSWORD
  unset ETCDCTL_PASSWORD
  if [[ ! $user$password || $user = *:* ]]; then return 0; fi
  if [ ! "$password" ]; then
    if [ ! -t 0 ] || ! IFS= read -rsp "Password of $user: " password; then
      stop "the steps need the password of $user." 'Use a terminal, or export ETCDCTL_PASSWORD.'
      return
    fi
    echo
  fi
  export ETCDCTL_USER=${user:-root}:$password
}

show_functions() {   # Those that the step calls itself.
  local one
  for one in $(declare -f "$chosen" | tail -n +2 | grep -oE '[a-z_0-9]+' | awk '!seen[$0]++'); do
    if is_among "$one" begin starts_from leaves end within is_confirmed stop; then continue; fi
    sed -n "/^$one() {.*; }\$/{p;q;}; /^$one() [{(]/,/^[})]\$/p" "$0" | sed 's/^/  | /'
  done
}

show_step() {
  local one
  step_text 's/^ *#[<>] //; p' || return
  if [ "$wanted" != next ]; then
    echo 'It calls these functions:'
    show_functions
  fi
  echo "All functions are in $0. The values for $name:"
  for one in "${settable[@]}"; do
    if [ "${!one}" ]; then echo "    $one=${!one}"; fi
  done
}

runs_this_script() {   # PROCESS
  local argument
  if [ ! -e "/proc/$1/cmdline" ]; then return 1; fi
  while IFS= read -rd '' argument; do
    if [[ $argument = *"${0##*/}"* ]]; then return 0; fi
  done <"/proc/$1/cmdline"
  return 1
}

is_alone() (   # In a subshell. Of two steps on one machine, one could give up the lock that the other relies on.
  local other
  exec 9>>"$(notes)/process"
  has_tools flock sed || exit
  if ! flock 9; then
    stop "$(notes)/process could not be locked." 'Run the command again.'
    exit
  fi
  other=$(<"$(notes)/process")
  if [[ $other && $other != "$$" ]] && runs_this_script "$other"; then
    stop "another step runs on $name, in process $other." 'Wait for it, or interrupt it.'
    exit
  fi
  echo "$$" >"$(notes)/process"
)

run_step() {   # NAME=VALUE...
  step_text 's/^ *#< //p' || return
  remember_values "$@" || return
  has_values || return
  log_in || return
  is_alone || return
  "$chosen" || return
  step_text 's/^ *#> //p'
}

main() {   # Exit codes: 0 done, 1 STOP, 2 wrong arguments, 3 next goes on on another machine.
  local action=run_step next_words=''
  if [[ ! $1 || $1 = -h || $1 = --help ]]; then
    sed -n 's/^#: \{0,1\}//p' "$0"
    return
  elif [ "$1" = show ]; then
    action=show_step
    shift
  fi
  wanted=$1 name=$2 by_hand=''
  if [[ ! $name || $name = *=* ]]; then
    stop 'name a step, and the member on this machine.' "Run: bash $0 [show] STEP MEMBER [NAME=VALUE...]"
    return 2
  fi
  choose_member || return 2
  recall_values || return 2
  if [ "$wanted" != next ]; then choose_step "$wanted" || return 2; fi
  take_values "${@:3}" || return 2
  how_to_set='To set a value, add NAME=VALUE to the command.'
  if [ "$wanted" != next ]; then
    "$action" "${@:3}" || return 1
  else
    run_next "${@:3}" || return 1
    if [[ $next_words && $action = run_step ]]; then return 3; fi
  fi
}
