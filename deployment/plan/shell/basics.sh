# deployment/plan/shell/basics.sh: what all other functions use. They need `member_log`, which prints the end of the member's log.

stop() {   # REASON ADVICE... The script has `how_to_set`.
  echo "STOP: $1" >&2
  shift
  if [ $# != 0 ]; then printf '      %s\n' "$@" >&2; fi
  if [[ $how_to_set && $* =~ [a-z]= ]]; then echo "      $how_to_set" >&2; fi
  return 1
}

wrong_password() { stop 'the password is wrong.' 'Give it again, or correct ETCDCTL_PASSWORD or ETCDCTL_USER.'; }

# Just before a start, so that the lines of the new process can be told from those of the old one.
note_log() { if ! old_log=$(member_log 2>&1); then old_log=''; fi; }

is_exit() {   # LINE. The last message is systemd's, for a binary that it cannot execute.
  case $1 in
    *'"fatal"'* | *'"panic"'* | panic* | *' C | '*) ;;
    *'flag provided but not defined'* | invalid*' value "'*' for '* | *'failed to verify flags'*) ;;
    *'error verifying flags'* | *'Failed at step EXEC'*) ;;
    *) return 1 ;;
  esac
}

# port_state causes the failed handshakes of clients. The other messages that are left out do no harm.
last_error() {   # [LINES], which it skips.
  local log line fatal='' error='no error'
  if ! log=$(member_log 2>&1); then
    echo "it cannot be read: ${log##*$'\n'}"
    return
  fi
  while IFS= read -r line; do
    if [[ $'\n'$1$'\n' = *$'\n'"$line"$'\n'* ]]; then continue; fi
    if is_exit "$line"; then fatal=$line; fi
    case $line in
      *'use of closed network connection'* | *'Server closed'* | *'simple token is not'*) ;;
      *'look like a TLS handshake'*) if [[ $line = *peer* ]]; then error=$line; fi ;;
      *' '[EW]' | '*) error=$line ;;
      *) if [[ ${line,,} =~ error|warn|fail|denied ]]; then error=$line; fi ;;
    esac
  done <<<"$log"
  line=${fatal:-$error}
  line=${line%%,\"stacktrace\"*}
  echo "${line::500}"
}

# A new process that fails just as an earlier one did can write no new line, so an old exit is still worth showing.
log_hint() {
  local line
  line=$(last_error "$old_log")
  if [[ $old_log && $line != 'no error' ]]; then
    echo "The log of $name, since its start: $line"
  elif line=$(last_error) && [ "$old_log" ] && ! is_exit "$line"; then
    echo "The log of $name has no error since its start."
  else
    echo "The log of $name, perhaps of an earlier start: $line"
  fi
}

within() {   # WHAT COMMAND...
  local said end=$((SECONDS + 300))
  until said=$("${@:2}" 2>&1); do
    if [[ $said = *STOP:* ]]; then
      echo "$said" >&2
      return 1
    elif [[ $said = *'invalid user ID or pass'* ]]; then
      wrong_password
      return
    fi
    printf 'Waiting for %s. %s\n  %s\n' "$1" "${said##*$'\n'}" "$(log_hint)"
    if [ "$SECONDS" -ge "$end" ]; then
      stop "waited 5 minutes for $1."
      return
    fi
    sleep 2
  done
  return 0
}

# The step then waits for the result, so it needs no terminal.
ask_for() {
  echo "Now $1."
  if [ -t 0 ]; then read -rp 'Then press Enter. '; fi
}

private_folder() {
  # shellcheck disable=SC2174 # The folders above it are to be as usual.
  if [ ! -d "$1" ]; then mkdir -p -m 700 "$1"; fi
}

slowly() { ETCDCTL_COMMAND_TIMEOUT=1h "$@"; }

on_url() { ETCDCTL_ENDPOINTS=$1 "${@:2}"; }

count_of() {   # SEPARATOR TEXT. Prints the number of its parts.
  local separators=${2//[^$1]/}
  echo $((${#separators} + 1))
}

value_in() {   # NAME TEXT, which a tool has printed with -w fields.
  local pattern=$'\n"'$1$'" : ([^\n]+)'
  if [[ $'\n'$2 =~ $pattern ]]; then echo "${BASH_REMATCH[1]}"; else return 1; fi
}

revision_from() {   # COMMAND...
  local said
  said=$("$@" -w fields) || return
  value_in Revision "$said"
}
