# deployment/plan/shell/recover/cluster.sh: checks and cleans a cluster that serves again.

answers() { etcdctl get @PROBE_KEY@ >/dev/null; }

all_answer() {
  local url; for url in ${1//,/ }; do on_url "$url" answers || { echo "$url does not answer."; return 1; }; done
}

may_stop_all() {
  local url state; [ "$downtime" != yes ] || return 0
  for url in ${all//,/ }; do
    state=$(member_state "$url") || return
    [ "$state" != serving ] ||
      stop "$url serves clients, and this step stops every pod." 'If you want that, set downtime=yes.' || return
  done
}

revision() { etcdctl endpoint status -w fields | revision_in; }

has_revision() {
  local now; now=$(revision) || return
  [ "$now" -ge "$1" ] || stop "$name is at revision $now, and $1 was expected." 'Ask again with new copies.'
}

agree() {   # URLS
  local alarms written hashes; all_answer "$1" && alarms=$(etcdctl alarm list) || return
  [ ! "$alarms" ] || { echo "An alarm is active: $alarms"; return 1; }
  written=$(etcdctl put @PROBE_KEY@ ok -w fields | revision_in) && etcdctl del @PROBE_KEY@ >/dev/null &&
    hashes=$(on_url "$1" slowly etcdctl endpoint hashkv --rev "$written") || return
  [ "$(cut -d, -f2 <<<"$hashes" | sort -u | wc -l)" = 1 ] || { echo 'Their hashes differ.'; false; }
}

disarm() { within 'the alarms to end' etcdctl alarm disarm; }

compact() {
  local said; said=$(slowly etcdctl compaction --physical "$(revision)" 2>&1) ||
    [[ $said = *@ERR_COMPACTED@* ]] || { echo "$said"; false; }
}

free_space() { within 'the compaction' compact && slowly etcdctl defrag && disarm; }
