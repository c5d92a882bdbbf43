# deployment/plan/shell/member-checks.sh: the state of a member. None of these functions changes it.
#
# A member that has no quorum at its start accepts connections, and never answers. One that loses its quorum later still
# answers serializable reads. A read without a login adds nothing to the log, and is refused only after the quorum has
# confirmed it (EtcdServer.Range).

newest_wal() {
  local files=("${wal:-$dir/member/wal}"/*.wal)
  if [ -e "${files[-1]}" ]; then echo "${files[-1]}"; fi
}

wal_owner() {   # [cluster]. Prints the id of the member, or of its cluster, if the head of its WAL has one.
  local file bytes byte found=0 bits=0 n='( [89a-f].)* ..' head
  head=" 08 01 10$n 1a .. 08($n) 10($n)"
  file=$(newest_wal)
  if [ ! "$file" ]; then return 0; fi
  bytes=$(od -An -v -tx1 -w64 -N64 "$file") || return
  if [[ ! $bytes =~ $head ]]; then return 0; fi
  for byte in ${BASH_REMATCH[$# ? 4 : 2]}; do
    found=$((found | (0x$byte & 127) << bits)) bits=$((bits + 7))
  done
  printf '%x\n' "$found"
}

lock_state() {   # Prints free or locked.
  local code=0
  if [ -e "$dir/member/snap/db" ]; then
    flock -n -E 75 "$dir/member/snap/db" true
    code=$?
  fi
  case $code in
    0) echo free ;;
    75) echo locked ;;
    *) return 1 ;;
  esac
}

# If one of these two fails, that does not mean the other.
is_stopped() { [ "$(lock_state)" = free ]; }

is_running() { [ "$(lock_state)" = locked ]; }

unless_running() {
  local database
  database=$(lock_state) || return
  if [ "$database" = free ]; then "$@"; fi
}

port_state() {   # URL. Prints closed, silent, open or unreachable.
  local place=${1#*://} host knock said
  host=${place%:*}
  host=${host#[}
  # shellcheck disable=SC2016 # The inner bash expands them.
  knock='echo trying; exec 3<>"/dev/tcp/$0/$1"; echo silent; set +e
    printf "HEAD / HTTP/1.0\r\n\r\n" >&3; read -rn1 <&3; echo open'
  said=$(LC_ALL=C timeout 3 bash -pec "$knock" "${host%]}" "${place##*:}" 2>&1)
  case $said in
    *trying*silent) echo silent ;;
    *trying*silent*) echo open ;;
    *trying*refused*) echo closed ;;
    *trying*) echo unreachable ;;
    *)
      echo "$1 could not be tried: $said" >&2
      return 1 ;;
  esac
}

reads() {   # Without a login.
  local said
  if said=$(ETCDCTL_USER='' etcdctl get @PROBE_KEY@ "$@" 2>&1); then return 0; fi
  if [[ $said =~ etcdserver:\ (user\ name\ is\ empty|permission\ denied) ]]; then return 0; fi
  echo "$said" >&2
  return 1
}

# A read that times out proves nothing. etcdctl asks for a leader with each watch, and a member that has none says so
# before it checks the login (newStreamInterceptor).
says_no_leader() { [[ $(ETCDCTL_USER='' timeout 5 etcdctl watch @PROBE_KEY@ 2>&1) = *'no leader'* ]]; }

member_state() {   # URL. Prints serving, waiting (for a leader), unsure, or the state of its port.
  local port said
  port=$(port_state "$1") || return
  if [[ $port = closed || $port = unreachable ]]; then
    echo "$port"
  elif ! said=$(on_url "$1" reads --consistency=s 2>&1); then
    port=$(port_state "$1") || return
    if [ "$port" != open ]; then
      echo "$port"
    else
      stop "etcdctl cannot talk to $1: ${said##*$'\n'}" \
        'If that stays so, check the certificates. If it keeps restarting, stop it.'
    fi
  elif on_url "$1" reads 2>/dev/null; then
    echo serving
  elif on_url "$1" says_no_leader; then
    echo waiting
  else
    echo unsure
  fi
}

may_serve() { [[ $1 = serving || $1 = unsure ]]; }

own_state() {
  local state database
  state=$(member_state "$client") || return
  database=$(lock_state)
  if [[ $state = @(closed|unreachable) && $database != free ]]; then
    stop "it is not known whether $name serves: $client is $state." 'If that stays so, check client= and dir=.'
  else
    echo "$state"
  fi
}

# Without a quorum, a login fails. That must not hold up the steps that bring the quorum back.
if_up() {   # URL COMMAND... Prints nothing for a member that is down, or that fails for want of a leader.
  local port state
  port=$(port_state "$1") || return
  if [ "$port" != open ] || on_url "$@"; then return 0; fi
  state=$(member_state "$1" 2>/dev/null) || return
  ! may_serve "$state"
}

may_stop() {
  local state
  state=$(own_state) || return
  if [ "$downtime" = yes ]; then return 0; fi
  if [ "$state" = serving ]; then
    stop "$name serves clients, and these steps take the cluster down." \
      'A cluster that serves may need no recovery. If you want the downtime, set downtime=yes.'
  elif [ "$state" = unsure ]; then
    stop "it is not known whether $name serves clients: a read has failed, but it seems to have a leader." \
      'Run the command again. To stop the member whether it serves or not, set downtime=yes.'
  fi
}

reaches_members() {   # Tries the certificates and the password on the first member that serves.
  local url state said
  own_state >/dev/null || return
  for url in ${all//,/ }; do
    state=$(port_state "$url") || return
    if [ "$state" = open ]; then state=$(member_state "$url") || return; fi
    if [ "$state" != serving ]; then continue; fi
    if said=$(on_url "$url" etcdctl get @PROBE_KEY@ 2>&1); then
      return 0
    elif [[ $said = *'invalid user ID or pass'* ]]; then
      wrong_password
    elif [[ $said = *'user name is empty'* ]]; then
      stop "$url needs a login." 'Export ETCDCTL_USER as root, a colon and the password.'
    else
      stop "$url refuses etcdctl: ${said##*$'\n'}"
    fi
    return 1
  done
  if [ "$ETCDCTL_USER" ]; then
    echo 'No member serves, so the password is checked later. A wrong one does no harm.'
  fi
}

are_closed() {   # PEER-URL... Those in $gone need not be reachable.
  local url port open='' unknown=''
  for url; do
    if [[ " $sure " = *" $url "* ]]; then continue; fi
    port=$(port_state "$url") || return
    if [[ $port = silent || $port = open ]]; then
      open+=" $url"
    elif [[ $port != closed && " $gone " != *" $url "* ]]; then
      unknown+=" $url"
    fi
  done
  if [ "$open" ]; then
    stop "a member still runs at$open, and could take writes that are then lost." \
      "Stop it. If it already has the new data, set sure='$sure$open'."
  elif [ "$unknown" ]; then
    stop "it is not known whether a member runs at$unknown." "If you know that none does, set sure='$sure$unknown'."
  fi
}
