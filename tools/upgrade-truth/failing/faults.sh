# shellcheck shell=bash disable=SC2154,SC2329
# tools/upgrade-truth/failing/faults.sh: makes the external commands of a script fail. faults.ts puts it before the
# script's last line, with `programs` and `first_line`, and sets the variables in capitals.
#
# A place is a program, its first word, and the lines of the functions that lead to it from the step. Each place fails
# once in each of two ways. After a fault, the next one comes only when the script begins another step, wait or attempt.

arm() { command rm -f "$FAULTS_OWN/has-fired"; }

create_once() {
  local code
  set -C
  { : >"$1"; } 2>/dev/null
  code=$?
  set +C
  return "$code"
}

choose_fault() {   # PROGRAM WORD. Sets `fault_way`, if this call is to fail.
  local at place=$1 sum=${#1} line way
  if [[ ! $FAULTS_PHASE || -e $FAULTS_OWN/has-fired ]]; then return; fi
  if [[ $2 =~ ^[-a-z]+$ ]]; then place+=" $2"; fi
  for ((at = 3; at < ${#FUNCNAME[@]}; at++)); do
    line=${first_line[${FUNCNAME[at]#real_}]}
    if [[ ! $line || ${FUNCNAME[at]} = @(within|begin|real_*) ]]; then continue; fi
    if [[ $at != 3 && ${FUNCNAME[at]} = @(step_*|run_next) ]]; then break; fi
    line=$((BASH_LINENO[at - 1] - line))
    place+=" ${FUNCNAME[at]}+$line"
    sum=$((sum * 31 % 65521 + line + ${#FUNCNAME[at]}))
    if [[ ${FUNCNAME[at]} = @(step_*|run_next) ]]; then break; fi
  done
  for way in fails times-out; do
    sum=$((sum + 1))
    line="$FAULTS_PHASE, $way, ${place::200}"
    if [[ -e $FAULTS_TRIED/$line ]] || ((sum % FAULTS_SAMPLE != 0)); then continue; fi
    # The commands of a pipeline get here together, and so do the clusters that share the work.
    if create_once "$FAULTS_OWN/has-fired" && create_once "$FAULTS_TRIED/$line"; then
      echo "$line" >>"$FAULTS_OWN/fired"
      fault_way=$way
    fi
    return
  done
}

run_program() {   # PROGRAM ARGUMENT...
  local fault_way=''
  choose_fault "$1" "$2"
  case $fault_way/$1 in
    # `env` starts a temporary member in the background, and the script ends that process by its id.
    /env) exec "$@" ;;
    times-out/env) exec timeout 0.2 "$@" ;;
    /*) command "$@" ;;
    times-out/*)
      command "$@" >/dev/null 2>&1
      echo 'Error: context deadline exceeded' >&2
      return 124 ;;
    # For grep, 1 is an answer.
    fails/grep) return 2 ;;
    fails/*)
      echo "$1: a fault of the test" >&2
      return 1 ;;
  esac
}

for program in "${programs[@]}"; do
  if [ "$(type -t "$program")" = file ]; then eval "$program() { run_program $program \"\$@\"; }"; fi
done

for program in begin within; do
  eval "real_$(declare -f "$program")"
  eval "$program() { arm; real_$program \"\$@\"; }"
done

# An attempt with a fault costs none of the five minutes. A command that must be refused need not wait for them.
sleep() {
  if [ -e "$FAULTS_OWN/has-fired" ]; then
    arm
  elif [ "$FAULTS_IS_REFUSED" ]; then
    exit 1
  else
    SECONDS=$((SECONDS + 4))
    command sleep 0.5
  fi
}

arm
