# deployment/plan/shell/upgrade/lock.sh: steps that start together on several machines stop only one member.
#
# Each would see healthy peers, so the look at them and the stop happen under a lock in the cluster. Once the member is down, that
# look keeps the others waiting. The lease is longer than the stop of a member, and shorter than a step waits. So the lock of an
# operator who has gone away ends in time. The key's value is a digest of the holder's name, because etcdctl txn would need
# quotes for some names.

lock_value() { sha256sum <<<"$name" | cut -c -16; }

lock() {   # It also renews the lock of an earlier try.
  local lease own condition said; own=$(lock_value) && lease=$(etcdctl lease grant 240) || return
  read -r _ lease _ <<<"$lease"
  for condition in 'create("etcdsim-upgrade-lock") = "0"' "value(\"etcdsim-upgrade-lock\") = \"$own\""; do
    said=$(printf '%s\n\nput --lease=%s etcdsim-upgrade-lock %s\n\n\n' "$condition" "$lease" "$own" | etcdctl txn)
    [[ $said != SUCCESS* ]] || return 0
  done
  etcdctl lease revoke "$lease"; echo 'A step on another machine is stopping its member.'; false
}

unlock_at() {
  local said lease; said=$(etcdctl get etcdsim-upgrade-lock -w fields) || return
  [[ $said = *"\"$(lock_value)\""* ]] || return 0
  lease=$(sed -n 's/^"Lease" : //p' <<<"$said") && etcdctl lease revoke "$(printf %x "$lease")"
}

unlock() {   # Without a quorum, a later step does it, or its lease ends.
  local url; [[ $all = *,* ]] || return 0
  for url in ${all//,/ }; do
    [ "$(port_state "$url")" != open ] || ! on_url "$url" unlock_at >/dev/null 2>&1 || break
  done
}

# A member without a quorum cannot take one away, and an alarm rejects the write.
can_lock() { [[ $all = *,* ]] && reads && [ ! "$(etcdctl alarm list)" ]; }

# The states that the step starts from can have ended while it waited.
take_turn() {   # COMMAND, which runs under the lock.
  others_serve || return
  ! can_lock || { lock && { { others_serve && holds "${from[@]}" 3>/dev/null && "$1"; } || { unlock; false; }; }; }
}
