# deployment/plan/shell/basics.sh: what all other functions use. They need `member_log`, which prints the end of the member's log.

stop() {   # REASON ADVICE... The script has `how_to_set`.
  echo "STOP: $1" >&2; shift; [ $# = 0 ] || printf '      %s\n' "$@" >&2
  [[ ! $how_to_set || ! $* =~ [a-z]= ]] || echo "      $how_to_set" >&2
  false
}

wrong_password() { stop 'the password is wrong.' 'Give it again, or correct ETCDCTL_PASSWORD or ETCDCTL_USER.'; }

last_error() {
  local log; log=$(member_log 2>&1) || { echo "it cannot be read: ${log##*$'\n'}"; return; }
  log=$(sed '/look like a TLS handshake/{/peer/!d}' <<<"$log")   # port_state causes that.
  log=$(sed '/use of closed network connection/d; /Server closed/d; /simple token is not/d' <<<"$log")   # No harm.
  { grep -E '"(fatal|panic)"|^panic| C \| ' <<<"$log" || grep -Ei 'error|warn|fail|denied| [EW] \| ' <<<"$log" ||
    echo 'no error'; } | tail -n 1 | sed 's/,"stacktrace".*//' | cut -c -500
}

within() {   # WHAT COMMAND...
  local said end=$((SECONDS + 300))
  until said=$("${@:2}" 2>&1); do
    case $said in *STOP:*) echo "$said" >&2; return 1 ;; *'invalid user ID or pass'*) wrong_password; return ;; esac
    printf 'Waiting for %s. %s\n  The log of %s, perhaps of an earlier start: %s\n' "$1" "${said##*$'\n'}" \
      "$name" "$(last_error)"
    [ "$SECONDS" -lt "$end" ] || stop "waited 5 minutes for $1." || return
    sleep 2
  done
}

# The step then waits for the result, so it needs no terminal.
ask_for() { echo "Now $1."; [ ! -t 0 ] || read -rp 'Then press Enter. '; }

private_folder() { [ -d "$1" ] || { mkdir -p "$(dirname "$1")" && mkdir -m 700 "$1"; }; }

slowly() { ETCDCTL_COMMAND_TIMEOUT=1h "$@"; }

on_url() { ETCDCTL_ENDPOINTS=$1 "${@:2}"; }

revision_in() { awk -F' : ' '/^"Revision"/ && !seen++ {print $2}' | grep .; }
