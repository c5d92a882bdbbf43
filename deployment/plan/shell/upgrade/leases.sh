# deployment/plan/shell/upgrade/leases.sh: the leases of the keys that the steps write.
#
# A grant that times out can have made a lease whose id nobody knows, and that of a report would stay for a week. So the
# leases are listed before each such grant. One that is new afterwards, has our odd time to live and has no key is ours.

week() { echo 604807; }

grant() {   # SECONDS. Prints the id.
  local said
  said=$(etcdctl lease grant "$1") || return
  if [[ $said =~ lease\ ([0-9a-f]+)\ granted ]]; then echo "${BASH_REMATCH[1]}"; else return 1; fi
}

leases_of() {   # KEY [END]. Prints the lease of each key that exists.
  local said line
  said=$(etcdctl get "$@" -w fields) || return
  while IFS= read -r line; do
    if [[ $line = '"Lease" : '[1-9]* ]]; then printf '%x\n' "${line#* : }"; fi
  done <<<"$said"
}

revoke_strays() {
  local list lease said
  local -A is_old=()
  if [ ! -s "$(notes)/leases" ]; then return 0; fi
  while read -r lease; do is_old[_$lease]=yes; done <"$(notes)/leases"
  list=$(etcdctl lease list) || return
  while read -r lease; do
    if [[ ${is_old[_$lease]} || ! $lease =~ ^[0-9a-f]+$ ]]; then continue; fi
    said=$(etcdctl lease timetolive --keys "$lease") || return
    if [[ $said = *"TTL($(week)s)"*'keys([])'* ]]; then etcdctl lease revoke "$lease" >/dev/null || return; fi
  done <<<"$list"
  : >"$(notes)/leases"
}

put_leased() {   # KEY SECONDS TEXT. A key keeps its lease.
  local lease list
  revoke_strays || return
  lease=$(leases_of "$1") || return
  if [ "$lease" ]; then
    etcdctl lease keep-alive --once "$lease" >/dev/null 2>&1   # Without this, it only ends earlier.
    etcdctl put --lease="$lease" "$1" "$3" >/dev/null
    return
  fi
  list=$(etcdctl lease list) || return
  echo "$list" >"$(notes)/leases" || return
  if lease=$(grant "$2") && etcdctl put --lease="$lease" "$1" "$3" >/dev/null; then
    : >"$(notes)/leases"
  else
    revoke_strays
    return 1
  fi
}
