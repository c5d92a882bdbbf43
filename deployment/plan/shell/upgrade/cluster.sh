# deployment/plan/shell/upgrade/cluster.sh: the health of the cluster.
# During a move to 3.6, a member can list the others without client URLs (#19557), so `all` has them.

on_each() { local url; for url in ${all//,/ }; do on_url "$url" "$@" || return; done; }

healthy() { etcdctl endpoint health; }

others_serve() {   # [URL of a member that is still to be added]
  local url last=$client ids='' list
  for url in ${all//,/ }; do
    [[ $url != @("$client"|"$1") ]] || continue
    on_url "$url" healthy && ids+=$(on_url "$url" field MemberID)$'\n' && last=$url || return
  done
  list=$(on_url "$last" etcdctl member list) || return
  [ "$(wc -l <<<"$list")" = $(($(sort -u <<<"$ids" | grep -c .) + 1)) ] ||
    { echo "all= must have one URL for each of the $(wc -l <<<"$list") members."; false; }
}

may_restart() {
  local state; state=$(own_state) || return
  [[ $state = @(closed|unreachable) ]] || within 'the other members to be healthy' take_turn claim_turn || return
  note_turn
}

may_roll_back() {   # A member that does not serve is of no use to the others.
  local state; state=$(own_state) || return
  [ "$state" != serving ] || within 'the other members to be healthy' take_turn announce_turn || return
  note_turn
}

runs_one_of() {   # URL FOUND RELEASE... A minor stands for its patches.
  local one
  for one in "${@:3}"; do [[ $2 != "\"$one"[\".]* ]] || return 0; done
  one=${*:3}; stop "step $now is for members that run ${one// / or }, and $1 runs $2."
}

all_run() {   # RELEASE...
  local url found
  for url in ${all//,/ }; do
    [ "$(port_state "$url")" = open ] || { echo "$url does not answer."; return 1; }
    found=$(on_url "$url" field Version) || return
    runs_one_of "$url" "$found" "$@" || return
  done
}

none_runs_other() {   # RELEASE... In its turn, a member can have got a wrong binary, which the steps must correct.
  local url found
  for url in ${all//,/ }; do
    { [ "$url" != "$client" ] || ! is_in_turn; } && [ "$(port_state "$url")" = open ] || continue
    found=$(on_url "$url" field Version) || continue
    runs_one_of "$url" "$found" "$@" || return
  done
}

has_no_alarm() {
  local alarms; alarms=$(etcdctl alarm list) && { [ ! "$alarms" ] || stop "an alarm is active: $alarms"; }
}

lists_members() {   # [TEXT that the client URLs of each must have]
  local list count; list=$(etcdctl member list) && count=$(tr , '\n' <<<"$all" | wc -l) || return
  awk -F', ' -v n="$count" -v url="$1" '$2 != "started" || $5 !~ url || $6 == "true" {bad = 1}
    END {exit bad || NR != n}' <<<"$list" ||
    { echo "$ETCDCTL_ENDPOINTS must list $count started voters, but has: ${list//$'\n'/; }"; false; }
}

write_keys() { local i; for i in $(seq "$2"); do within 'a write' etcdctl put "$1" "$i" || return; done; }

rewrite_peer_url() {
  local id line; id=$(field MemberID) && id=$(printf %x "$id") && line=$(listed_as "$id") && [ "$line" ] &&
    etcdctl member update "$id" --peer-urls "$(awk -F', ' '{print $4}' <<<"$line")"
}
