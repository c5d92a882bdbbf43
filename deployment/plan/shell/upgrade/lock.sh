# deployment/plan/shell/upgrade/lock.sh: steps that start together on several machines stop only one member.
#
# Each would see healthy peers, so the look at them and the stop happen under a lock in the cluster. Once the member is down, that
# look keeps the others waiting. The lease is longer than the stop of a member, and shorter than a step waits. So the lock of an
# operator who has gone away ends in time. The key's value is a digest of the holder's name, because etcdctl txn would need
# quotes for some names.

lock_value() {
  local sum
  sum=$(sha256sum <<<"$name") || return
  echo "${sum::16}"
}

give_up_lock() {   # Prints free, or taken if another machine has it.
  local own said lease
  own=$(lock_value) || return
  said=$(etcdctl get etcdsim-upgrade-lock -w fields) || return
  if [ "$(value_in Count "$said")" = 0 ]; then
    echo free
  elif [[ $said = *"\"$own\""* ]]; then
    lease=$(value_in Lease "$said") || return
    etcdctl lease revoke "$(printf %x "$lease")" >/dev/null || return
    echo free
  else
    echo taken
  fi
}

lock_is_free() {   # It gives up the lock of an earlier try.
  local state
  state=$(give_up_lock) || return
  if [ "$state" != free ]; then
    echo 'A step on another machine is stopping its member.'
    return 1
  fi
}

lock() {
  local own lease request said
  lock_is_free || return
  own=$(lock_value) || return
  lease=$(grant 240) || return
  request=$'create("etcdsim-upgrade-lock") = "0"\n\n'"put --lease=$lease etcdsim-upgrade-lock $own"$'\n\n'
  if said=$(etcdctl txn <<<"$request") && [[ $said = SUCCESS* ]]; then return 0; fi
  etcdctl lease revoke "$lease"
  echo 'The lock could not be taken.'
  return 1
}

# The stop can have taken the quorum. The end of the turn then gives up the lock.
unlock() {
  if [[ $all = *,* ]]; then on_any give_up_lock >/dev/null 2>&1; fi
  return 0
}

# The other members serve, so one of them can take the lock whatever the state of this one is. The states that the step
# starts from can have ended while it waited.
take_turn() {   # COMMAND, which runs under the lock.
  local url other='' alarms
  others_serve || return
  for url in ${all//,/ }; do
    if [ "$url" != "$client" ]; then other=$url; fi
  done
  if [ ! "$other" ]; then return 0; fi
  alarms=$(on_url "$other" alarm_state) || return
  if [ "$alarms" = ignored ]; then
    on_url "$other" lock_is_free
    return
  fi
  on_url "$other" lock || return
  if ! others_serve || ! holds "${from[@]}" 3>/dev/null || ! "$1"; then
    unlock
    return 1
  fi
}
