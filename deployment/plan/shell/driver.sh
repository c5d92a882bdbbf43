# deployment/plan/shell/driver.sh: how the script reads its arguments, and runs a step. script.ts defines `choose_member`,
# `choose_step`, `meaning_of` and `run_next`, and sets `settable`, `consents` and `default_user`.
#
# The script prints its own comments: `#:` is the list of steps, `#<` and `#>` come before and after a step, and the other
# comments of a step are done by hand.

step_text() { sed -n "/^$chosen() {/,/^}/{/^ /p;}" "$0"; }

is_confirmed() {
  echo "Do this by hand on the machine of $name, unless it is done:"; step_text | grep '^ *# ' || return
  [ "$by_hand" != 'done' ] || return 0
  [ -t 0 ] || stop 'this step needs the work above.' 'When it is done, set by_hand=done.' || return
  while read -rt 0 && read -r; do :; done   # An Enter that was typed earlier confirms nothing.
  read -rp 'Press Enter when it is done, or Ctrl-C to come back later. '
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

show_step() {
  local one; step_text | sed 's/^ *#[<>] //' && echo "The functions are in $0. The values for $name:" || return
  for one in "${settable[@]}"; do [ ! "${!one}" ] || echo "    $one=${!one}"; done
}

run_step() {   # NAME=VALUE...
  step_text | sed -n 's/^ *#< //p'
  remember_values "$@" && has_values && log_in || return
  "$chosen" || { echo '      To set a value, add NAME=VALUE to the command.' >&2; return 1; }
  step_text | sed -n 's/^ *#> //p'
}

main() {
  local action=run_step
  case $1 in '' | -h | --help) sed -n 's/^#: \{0,1\}//p' "$0"; return ;; show) action=show_step; shift ;; esac
  name=$2 by_hand=''
  [[ $name && $name != *=* ]] ||
    stop 'name a step, and the member on this machine.' "Run: bash $0 [show] STEP MEMBER [NAME=VALUE...]" || return 2
  choose_member && recall_values && { [ "$1" = next ] || choose_step "$1"; } && take_values "${@:3}" || return 2
  if [ "$1" = next ]; then run_next "${@:3}"; else "$action" "${@:3}"; fi
}
