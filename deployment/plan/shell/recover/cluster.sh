# deployment/plan/shell/recover/cluster.sh: checks and cleans a cluster that serves again.

answers() { etcdctl get @PROBE_KEY@ >/dev/null; }

all_answer() {   # URLS
  local url
  for url in ${1//,/ }; do
    if ! on_url "$url" answers; then
      echo "$url does not answer."
      return 1
    fi
  done
}

may_stop_all() {
  local url state
  if [ "$downtime" = yes ]; then return 0; fi
  for url in ${all//,/ }; do
    state=$(member_state "$url") || return
    if may_serve "$state"; then
      stop "$url may serve clients, and this step stops every pod." 'If you want that, set downtime=yes.'
      return
    fi
  done
}

revision() { revision_from etcdctl endpoint status; }

has_revision() {
  local found
  found=$(revision) || return
  if [ "$found" -lt "$1" ]; then
    stop "$name is at revision $found, and $1 was expected." 'Ask again with new copies.'
  fi
}

agree() {   # URLS
  local alarms written hashes hash first=''
  all_answer "$1" || return
  alarms=$(etcdctl alarm list) || return
  if [ "$alarms" ]; then
    echo "An alarm is active: $alarms"
    return 1
  fi
  written=$(revision_from etcdctl put @PROBE_KEY@ ok) || return
  etcdctl del @PROBE_KEY@ >/dev/null || return
  hashes=$(on_url "$1" slowly etcdctl endpoint hashkv --rev "$written") || return
  while IFS=, read -r _ hash _; do
    first=${first:-$hash}
    if [[ ! $hash || $hash != "$first" ]]; then
      echo 'Their hashes differ.'
      return 1
    fi
  done <<<"$hashes"
}

disarm() { within 'the alarms to end' etcdctl alarm disarm; }

compact() {
  local at said
  at=$(revision) || return
  if said=$(slowly etcdctl compaction --physical "$at" 2>&1); then return 0; fi
  if [[ $said != *@ERR_COMPACTED@* ]]; then
    echo "$said"
    return 1
  fi
}

free_space() {
  within 'the compaction' compact || return
  slowly etcdctl defrag || return
  disarm
}
