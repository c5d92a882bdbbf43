# deployment/plan/shell/member-checks.sh: the state of a member. None of these functions changes it.
#
# A member that has no quorum at its start accepts connections, and never answers. One that loses its quorum later still
# answers serializable reads. A read without a login adds nothing to the log, and is refused only after the quorum has
# confirmed it (EtcdServer.Range).

newest_wal() { local files=("${wal:-$dir/member/wal}"/*.wal); [ ! -e "${files[-1]}" ] || echo "${files[-1]}"; }

wal_owner() {   # [cluster]. Prints the id of the member, or of its cluster, from the head of its WAL.
  local file byte found=0 bits=0 n='( [89a-f].)* ..' head; file=$(newest_wal)
  head=" 08 01 10$n 1a .. 08($n) 10($n)"
  [ "$file" ] && [[ $(od -An -v -tx1 -N64 "$file" | tr -d '\n') =~ $head ]] || return 0
  for byte in ${BASH_REMATCH[$# ? 4 : 2]}; do found=$((found | (0x$byte & 127) << bits)) bits=$((bits + 7)); done
  printf '%x\n' "$found"
}

lock_state() {   # Prints free or locked.
  [ ! -e "$dir/member/snap/db" ] || flock -n -E 75 "$dir/member/snap/db" true
  case $? in 0) echo free ;; 75) echo locked ;; *) false ;; esac
}

is_stopped() { [ "$(lock_state)" = free ]; }

is_running() { [ "$(lock_state)" = locked ]; }

unless_running() { case $(lock_state) in locked) ;; free) "$@" ;; *) false ;; esac; }

port_state() {   # URL. Prints closed, silent, open or unreachable.
  # shellcheck disable=SC2016 # The inner bash expands them.
  local place=${1#*://} knock='exec 3<>"/dev/tcp/$0/$1"; echo silent; printf "HEAD / HTTP/1.0\r\n\r\n" >&3'
  local host=${place%:*}; host=${host#[}
  case $(LC_ALL=C timeout 3 bash -pec "$knock; read -rn1 <&3 || true; echo open" "${host%]}" "${place##*:}" 2>&1) in
    silent) echo silent ;; silent*) echo open ;; *refused*) echo closed ;; *) echo unreachable ;;
  esac
}

reads() {   # Without a login.
  local said; said=$(ETCDCTL_USER='' etcdctl get @PROBE_KEY@ "$@" 2>&1) ||
    [[ $said =~ etcdserver:\ (user\ name\ is\ empty|permission\ denied) ]] || { echo "$said" >&2; false; }
}

member_state() {   # URL. Prints serving, waiting, or the state of its port.
  local port; port=$(port_state "$1"); [ "$port" = open ] || { echo "$port"; return; }
  on_url "$1" reads --consistency=s || { port=$(port_state "$1"); [ "$port" = open ] || { echo "$port"; return; }
    stop "etcdctl cannot talk to $1." 'Check the certificates. If it keeps restarting, stop it.'; return; }
  if on_url "$1" reads 2>/dev/null; then echo serving; else echo waiting; fi
}

own_state() {
  local state; state=$(member_state "$client") || return
  case $state/$(lock_state) in
    closed/free | unreachable/free | silent/* | waiting/* | serving/*) echo "$state" ;;
    *) stop "it is not known whether $name serves: $client is $state." 'Check client= and dir=.' ;;
  esac
}

may_stop() {
  local state; state=$(own_state) || return
  [ "$state" != serving ] || [ "$downtime" = yes ] ||
    stop "$name serves clients, and these steps take the cluster down." \
    'A cluster that serves may need no recovery. If you want the downtime, set downtime=yes.'
}

reaches_members() {   # Tries the certificates and the password on each member that answers.
  local url state said; own_state >/dev/null || return
  for url in ${all//,/ }; do
    state=$(member_state "$url") || return
    [ "$state" = serving ] || continue
    said=$(on_url "$url" etcdctl get @PROBE_KEY@ 2>&1) && return
    [[ $said != *'invalid user ID or pass'* ]] || wrong_password || return
    stop "$url refuses etcdctl: ${said##*$'\n'}"; return
  done
  [ ! "$ETCDCTL_USER" ] || echo 'No member serves, so the password is checked later. A wrong one does no harm.'
}

are_closed() {   # PEER-URL... Those in $gone need not be reachable.
  local url open='' unknown=''
  for url; do
    [[ " $sure " != *" $url "* ]] || continue
    case $(port_state "$url") in
      closed) ;;
      silent | open) open+=" $url" ;;
      *) [[ " $gone " = *" $url "* ]] || unknown+=" $url" ;;
    esac
  done
  [ ! "$open" ] || stop "a member still runs at$open, and could take writes that are then lost." \
    "Stop it. If it already has the new data, set sure='$sure$open'." || return
  [ ! "$unknown" ] || stop "it is not known whether a member runs at$unknown." \
    "If you know that none does, set sure='$sure$unknown'."
}
