# deployment/plan/shell/basics.sh: what all other functions use. They need `member_log`, which prints the end of the member's log.

stop() {   # REASON ADVICE... The script has `how_to_set`.
  echo "STOP: $1" >&2
  shift
  if [ $# != 0 ]; then printf '      %s\n' "$@" >&2; fi
  if [[ $how_to_set && $* =~ [a-z]= ]]; then echo "      $how_to_set" >&2; fi
  return 1
}

wrong_password() { stop 'the password is wrong.' 'Give it again, or correct ETCDCTL_PASSWORD or ETCDCTL_USER.'; }

# port_state causes the failed handshakes of clients. The other messages that are left out do no harm.
last_error() {
  local log line fatal='' error='no error'
  if ! log=$(member_log 2>&1); then
    echo "it cannot be read: ${log##*$'\n'}"
    return
  fi
  while IFS= read -r line; do
    case $line in
      *'use of closed network connection'* | *'Server closed'* | *'simple token is not'*) ;;
      *'"fatal"'* | *'"panic"'* | panic* | *' C | '*) fatal=$line ;;
      *'look like a TLS handshake'*) if [[ $line = *peer* ]]; then error=$line; fi ;;
      *' '[EW]' | '*) error=$line ;;
      *) if [[ ${line,,} =~ error|warn|fail|denied ]]; then error=$line; fi ;;
    esac
  done <<<"$log"
  line=${fatal:-$error}
  line=${line%%,\"stacktrace\"*}
  echo "${line::500}"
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
    printf 'Waiting for %s. %s\n  The log of %s, perhaps of an earlier start: %s\n' "$1" "${said##*$'\n'}" \
      "$name" "$(last_error)"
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
