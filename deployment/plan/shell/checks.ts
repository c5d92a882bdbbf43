// deployment/plan/shell/checks.ts: the functions of the first step. None changes a file or a member.

import type {Command} from '../lines.ts';
import {word} from '../lines.ts';
import type {Site} from '../site.ts';
import type {Functions} from './functions.ts';

/** The key that checks read, write and delete. */
export const PROBE_KEY = 'etcdsim-recover';

/** A member does not come back with an expired certificate, whatever its data is. `ofMember`: the paths of its own. */
export function certificateChecks(tls: Site['tls'], ofMember: readonly (string | undefined)[]): Command[] {
  const ofClient = typeof tls === 'object' ? ['"$ETCDCTL_CACERT"', ...(tls.client ? ['"$ETCDCTL_CERT"'] : [])] : [];
  const own = new Set(ofMember.flatMap((path) => (path?.startsWith('/') === true ? [word(path)] : [])));
  if (ofClient.length + own.size === 0) return [];
  return [['has_certificates', ...ofClient, ...own], ...(ofClient.length > 1 ? ['has_client_key'] : [])];
}

export const MACHINE_CHECKS: Functions = {
  has_tools: `
  local tool
  for tool; do command -v "$tool" >/dev/null || stop "$tool is not on the PATH." || return; done`,
  // etcdutl writes the storage version of its own release, and an older etcd refuses newer data.
  has_release: `# MINOR TOOL ARGUMENT
  [[ $("\${@:2}" 2>&1) = *[Vv]"ersion: $1."* ]] || stop "$2 does not run, or is not that of etcd $1."`,
  // Not every patch release has a tag in each registry, and the operator must not learn that with a stopped member.
  has_image: `# IMAGE ENGINE COMMAND...
  [ "$images" = other ] || "\${@:2}" "$1" >/dev/null ||
    stop "the image $1 is not on this machine." "Run: $2 pull $1" 'If you use another one, set images=other.'`,
  has_certificates: `
  local file
  for file; do
    openssl x509 -in "$file" -noout -checkend 0 >/dev/null ||
      stop "the certificate $file has expired, or cannot be read." || return
  done`,
  has_client_key: `
  local key; key=$(openssl pkey -in "$ETCDCTL_KEY" -pubout) &&
    [ "$key" = "$(openssl x509 -in "$ETCDCTL_CERT" -noout -pubkey)" ] ||
    stop "$ETCDCTL_KEY is not the key of $ETCDCTL_CERT."`,
  existing: `local path=$1; until [ -e "$path" ]; do path=$(dirname "$path") || return; done; echo "$path"`,
  has_room: `# FOLDER MIB [FOLDER MIB]
  local place need=$2 free; place=$(existing "$1") || return
  [ $# = 2 ] || [ "$(stat -Lc %d "$place")" != "$(stat -Lc %d "$(existing "$3")")" ] || need=$(($2 + $4))
  [ -w "$place" ] || stop "you cannot write to $place." 'Run the steps as root.' || return
  free=$(df -Pm "$place" | awk 'NR == 2 {print $4}') && [ "$free" -ge "$need" ] ||
    stop "the steps need $need MiB in $place, which has $free." 'Make room, and delete no file of etcd.' || return
  [ $# = 2 ] || has_room "$3" "$4"`,
  // A mount point often belongs to root, and what etcd has made in it to etcd's user. Root is only a default, which a
  // drop-in that was not given can change.
  has_owner: `# Sets the owner of new files.
  local found; found=$(stat -Lc %u:%g "$dir" "$dir/member" 2>/dev/null | sort -n | tail -n 1)
  [ "\${owner:-root}" != root ] || owner=\${found:-$owner}
  [ "$owner" ] || stop "$dir does not exist, and no file shows who runs etcd." 'Set owner=USER.' || return
  uid=\${owner%:*}; [[ $uid =~ ^[0-9]+$ ]] || uid=$(id -u "$uid") || return
  [ "$EUID" = 0 ] || [ "$EUID" = "$uid" ] || stop "only root can give files to $owner."`,
  owns_files: `
  local stray; stray=$(find -L "$dir/member" \${wal:+"$wal"} ! -uid "$uid" -print -quit) || return
  [ ! "$stray" ] || stop "etcd runs as $owner, who does not own $stray." "Run: chown -R $owner $dir $wal"`,
};

/**
 * A member that has no quorum at its start accepts connections, and never answers. One that loses its quorum later still
 * answers serializable reads. A read without a login adds nothing to the log, and is refused only after the quorum has
 * confirmed it (EtcdServer.Range).
 */
export const MEMBER_CHECKS: Functions = {
  newest_wal: `local files=("\${wal:-$dir/member/wal}"/*.wal); [ ! -e "\${files[-1]}" ] || echo "\${files[-1]}"`,
  wal_owner: `# [cluster]. Prints the id of the member, or of its cluster, from the head of its WAL.
  local file byte found=0 bits=0 n='( [89a-f].)* ..' head; file=$(newest_wal)
  head=" 08 01 10$n 1a .. 08($n) 10($n)"
  [ "$file" ] && [[ $(od -An -v -tx1 -N64 "$file" | tr -d '\\n') =~ $head ]] || return 0
  for byte in \${BASH_REMATCH[$# ? 4 : 2]}; do found=$((found | (0x$byte & 127) << bits)) bits=$((bits + 7)); done
  printf '%x\\n' "$found"`,
  lock_state: `# Prints free or locked.
  [ ! -e "$dir/member/snap/db" ] || flock -n -E 75 "$dir/member/snap/db" true
  case $? in 0) echo free ;; 75) echo locked ;; *) false ;; esac`,
  is_stopped: '[ "$(lock_state)" = free ]',
  is_running: '[ "$(lock_state)" = locked ]',
  port_state: `# URL. Prints closed, silent, open or unreachable.
  # shellcheck disable=SC2016 # The inner bash expands them.
  local place=\${1#*://} knock='exec 3<>"/dev/tcp/$0/$1"; echo silent; printf "HEAD / HTTP/1.0\\r\\n\\r\\n" >&3'
  local host=\${place%:*}; host=\${host#[}
  case $(LC_ALL=C timeout 3 bash -pec "$knock; read -rn1 <&3 || true; echo open" "\${host%]}" "\${place##*:}" 2>&1) in
    silent) echo silent ;; silent*) echo open ;; *refused*) echo closed ;; *) echo unreachable ;;
  esac`,
  reads: `# Without a login.
  local said; said=$(ETCDCTL_USER='' etcdctl get ${PROBE_KEY} "$@" 2>&1) ||
    [[ $said =~ etcdserver:\\ (user\\ name\\ is\\ empty|permission\\ denied) ]] || { echo "$said" >&2; false; }`,
  member_state: `# URL. Prints serving, waiting, or the state of its port.
  local port; port=$(port_state "$1"); [ "$port" = open ] || { echo "$port"; return; }
  on_url "$1" reads --consistency=s || { port=$(port_state "$1"); [ "$port" = open ] || { echo "$port"; return; }
    stop "etcdctl cannot talk to $1." 'Check the certificates. If it keeps restarting, stop it.'; return; }
  if on_url "$1" reads 2>/dev/null; then echo serving; else echo waiting; fi`,
  own_state: `
  local state; state=$(member_state "$client") || return
  case $state/$(lock_state) in
    closed/free | unreachable/free | silent/* | waiting/* | serving/*) echo "$state" ;;
    *) stop "it is not known whether $name serves: $client is $state." 'Check client= and dir=.' ;;
  esac`,
  may_stop: `
  local state; state=$(own_state) || return
  [ "$state" != serving ] || [ "$downtime" = yes ] ||
    stop "$name serves clients, and these steps take the cluster down." \\
    'A cluster that serves may need no recovery. If you want the downtime, set downtime=yes.'`,
  reaches_members: `# Tries the certificates and the password on each member that answers.
  local url state said; own_state >/dev/null || return
  for url in \${all//,/ }; do
    state=$(member_state "$url") || return
    [ "$state" = serving ] || continue
    said=$(on_url "$url" etcdctl get ${PROBE_KEY} 2>&1) && return
    [[ $said != *'invalid user ID or pass'* ]] || wrong_password || return
    stop "$url refuses etcdctl: \${said##*$'\\n'}"; return
  done
  [ ! "$ETCDCTL_USER" ] || echo 'No member serves, so the password is checked later. A wrong one does no harm.'`,
  are_closed: `# PEER-URL... Those in $gone need not be reachable.
  local url open='' unknown=''
  for url; do
    [[ " $sure " != *" $url "* ]] || continue
    case $(port_state "$url") in
      closed) ;;
      silent | open) open+=" $url" ;;
      *) [[ " $gone " = *" $url "* ]] || unknown+=" $url" ;;
    esac
  done
  [ ! "$open" ] || stop "a member still runs at$open, and could take writes that are then lost." \\
    "Stop it. If it already has the new data, set sure='$sure$open'." || return
  [ ! "$unknown" ] || stop "it is not known whether a member runs at$unknown." \\
    "If you know that none does, set sure='$sure$unknown'."`,
};
