// commands/upgrade/plan/functions.ts: the functions of bash that only an upgrade needs. deployment/plan/shell/functions.ts has their rules.
//
// `http` has the URLs that answer HTTP requests, if those in `all` serve only gRPC.
import {PROBE_KEY} from '../../../deployment/plan/shell/checks.ts';
import type {Functions} from '../../../deployment/plan/shell/functions.ts';
import {backupFunctions} from './backup-functions.ts';
import {LOCK_FUNCTIONS} from './lock-functions.ts';

const OF_MEMBER: Functions = {
  field: `# NAME, in the status of the member.
  local status; status=$(etcdctl endpoint status -w fields) &&
    sed -n "s/^\\"$1\\" : //p" <<<"$status" | head -1 | grep .`,
  mib_of: `if [ -e "$1" ]; then du -Lm --apparent-size "$1" | cut -f1 | grep .; else echo 0; fi`,
  fits_variables: `
  [ "$name" ] && [ "$dir" ] && [[ $client && ,$all, = *,"$client",* ]] ||
    stop 'name, dir and client must be set, and client must be among the URLs in all.'`,
  is_local: `
  local state id found; state=$(own_state) || return
  [ "$state" = serving ] || return 0
  id=$(field MemberID) && found=$(wal_owner) || return
  is_running && [[ ! $found || $found = "$(printf %x "$id")" ]] ||
    stop "$client serves, but not from $dir." 'Check the name of the member, client= and dir=.'`,
  can_check_v2_store: `# RELEASE
  [[ $(etcdutl check --help 2>&1) = *v2store* ]] ||
    stop 'this etcdutl cannot check the v2 store.' "Put that of $1 on the PATH."`,
  runs_release: `# RELEASE
  local found; found=$(field Version) || return
  [ "$found" = "\\"$1\\"" ] || stop "the member runs $found, not $1." 'Repeat the previous step, and its change.'`,
  state_file: `echo "etcd-state-\${client//[^[:alnum:]]/-}"`,
  state: 'local c m r; c=$(field ClusterID) && m=$(field MemberID) && r=$(field Revision) && echo "$c $m $r"',
  unharmed: `# same|new. A member that has lost its data is healthy too. A new member has another id.
  local cluster member revision c m r found; found=$(state) || return
  read -r cluster member revision <"$(state_file)" || stop "$PWD/$(state_file) is missing." || return
  read -r c m r <<<"$found"
  [ "$c" = "$cluster" ] && [[ $m = "$member" || $1 = new ]] && [ "$r" -ge "$revision" ] ||
    stop "cluster id, member id and revision were $cluster $member $revision, and are $found." \\
      "Leave the other members alone, and check the data directory of this one." \\
      "If $(state_file) is from an earlier upgrade, delete it."`,
  note_state: `# A member that is down keeps its earlier note.
  local state file; file=$(state_file) && state=$(own_state) || return
  [[ $state != @(closed|unreachable) ]] || return 0
  { [ ! -e "$file" ] || unharmed same; } && state >"$file.part" && mv "$file.part" "$file"`,
};

/** During a move to 3.6, a member can list the others without client URLs (#19557), so `all` has them. */
const OF_CLUSTER: Functions = {
  on_each: `local url; for url in \${all//,/ }; do on_url "$url" "$@" || return; done`,
  healthy: 'etcdctl endpoint health',
  others_serve: `# [URL of a member that is still to be added]
  local url last=$client ids='' list
  for url in \${all//,/ }; do
    [[ $url != @("$client"|"$1") ]] || continue
    on_url "$url" healthy && ids+=$(on_url "$url" field MemberID)$'\\n' && last=$url || return
  done
  list=$(on_url "$last" etcdctl member list) || return
  [ "$(wc -l <<<"$list")" = $(($(sort -u <<<"$ids" | grep -c .) + 1)) ] ||
    { echo "all= must have one URL for each of the $(wc -l <<<"$list") members."; false; }`,
  may_restart: `
  local state; state=$(own_state) || return
  [[ $state = @(closed|unreachable) ]] || within 'the other members to be healthy' take_turn`,
  may_roll_back: `# A member that does not serve is of no use to the others.
  local state; state=$(own_state) || return
  [ "$state" != serving ] || within 'the other members to be healthy' take_turn`,
  has_no_alarm: `
  local alarms; alarms=$(etcdctl alarm list) && { [ ! "$alarms" ] || stop "an alarm is active: $alarms"; }`,
  lists_members: `# [TEXT that the client URLs of each must have]
  local list count; list=$(etcdctl member list) && count=$(tr , '\\n' <<<"$all" | wc -l) || return
  awk -F', ' -v n="$count" -v url="$1" '$2 != "started" || $5 !~ url || $6 == "true" {bad = 1}
    END {exit bad || NR != n}' <<<"$list" ||
    { echo "$ETCDCTL_ENDPOINTS must list $count started voters, but has: \${list//$'\\n'/; }"; false; }`,
  write_keys: `local i; for i in $(seq "$2"); do within 'a write' etcdctl put "$1" "$i" || return; done`,
  rewrite_peer_url: `
  local id line; id=$(field MemberID) && id=$(printf %x "$id") && line=$(listed_as "$id") && [ "$line" ] &&
    etcdctl member update "$id" --peer-urls "$(awk -F', ' '{print $4}' <<<"$line")"`,
};

const OF_LEADER: Functions = {
  name_leader: `# The member on this machine may have been removed.
  local id line; id=$(on_url "$all" field Leader) && line=$(on_url "$all" listed_as "$(printf %x "$id")")
  awk -F', ' '{print "The leader is " ($3 ? $3 : $4 ? $4 : "not known") "."}' <<<"$line"`,
  is_in_order: `# RELEASE. may_restart notices a member that does not answer.
  local state id leader url found waiting=''; state=$(own_state) || return
  [ "$state" = serving ] || return 0
  id=$(field MemberID) && leader=$(field Leader) && found=$(field Version) || return
  [[ $id = "$leader" && $found != "\\"$1\\"" ]] || return 0
  for url in \${all//,/ }; do
    [[ $url != "$client" && $(port_state "$url") = open ]] || continue
    found=$(on_url "$url" field Version) || continue
    [ "$found" = "\\"$1\\"" ] || waiting+=" $url"
  done
  [ "$waiting" ] || return 0
  [ "$order" = any ] || stop "$name is the leader, and goes last. First take:$waiting" \\
    'To accept one more election, set order=any.' || return
  echo "$name is the leader, and does not go last. That can cost one more election."`,
};

/**
 * A busy cluster never shows two members at the same applied index. But a linearizable read waits until its member has applied
 * all that an earlier read has seen, so the revisions of equal members never fall from one read to the next.
 */
const OF_COMPARISON: Functions = {
  differ: `
  stop "the data of the members differs: $1." \\
    'Restart none of them. Copy each data directory, and run: etcdsim recover DIRS'`,
  common_revision: `# Prints one that all members have applied, or 0 if nothing is being written.
  local url found first before last=0
  for url in \${all//,/ } \${all%%,*}; do
    found=$(on_url "$url" etcdctl get ${PROBE_KEY} -w fields | revision_in) || return
    [ "$found" -ge "$last" ] || differ "$url has revision $found, after $before had $last" || return
    first=\${first:-$found} last=$found before=$url
  done
  echo $((first == last ? 0 : first))`,
  // A hash depends on the last compaction. Revision 0 is the newest one, which can be hashed also if it is compacted.
  have_same_data: `
  local at said one scope=compact_revision; at=$(common_revision) || return
  said=$(on_url "$all" slowly etcdctl endpoint hashkv --rev "$at" -w json) || return
  [ "$at" != 0 ] || scope+=' revision'
  for one in $scope; do
    [ "$(distinct "$one" <<<"$said")" -le 1 ] ||
      { echo "Their $one differs. If that stays so, run: etcdsim recover DIRS"; return 1; }
  done
  [ "$(distinct hash <<<"$said")" = 1 ] || differ 'they have other hashes at the same revision'`,
  distinct: `grep -oE "\\"$1\\":-?[0-9]+" | sort -u | wc -l`,
};

/** Before 3.6, only `/version` has the cluster version. */
const OF_VERSIONS: Functions = {
  fetch: `
  curl -q --noproxy '*' -fsS -m 5 \${ETCDCTL_CACERT:+--cacert "$ETCDCTL_CACERT"} \\
    \${ETCDCTL_CERT:+--cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY"} "$1"`,
  answers_http: `
  local url urls=\${http:-$all}
  for url in \${urls//,/ }; do
    [ "$(port_state "$url")" != open ] || fetch "$url/version" >/dev/null ||
      stop "$url does not answer /version." 'With --listen-client-http-urls, set http= to those URLs.' || return
  done`,
  has_cluster_version: `# MINOR
  local url said urls=\${http:-$all}
  for url in \${urls//,/ }; do
    said=$(fetch "$url/version") && echo "$url has $said" && [[ $said = *"\\"etcdcluster\\":\\"$1."* ]] || return
  done`,
  // The leader raises it only while all members run the new release, and a majority then applies that.
  is_still: `# MINOR NEW-MINOR. One member of the old minor proves the cluster version, and so does a majority.
  local url said votes=0 count urls=\${http:-$all}; count=$(tr , '\\n' <<<"$all" | wc -l)
  for url in \${urls//,/ }; do
    said=$(fetch "$url/version") || continue
    [[ $said != *"\\"etcdcluster\\":\\"$2."* ]] || stop "too late: the cluster version is $2." || return
    [[ $said != *"\\"etcdcluster\\":\\"$1."* ]] || votes=$((votes + 1))
    [[ $said != *"\\"etcdserver\\":\\"$1."* ]] || votes=$count
  done
  [ $((2 * votes)) -gt "$count" ] || [ "$cluster_version" = "$1" ] ||
    stop 'too few members answer, so the cluster version is not known.' \\
      "If no member has logged that it became $2, set cluster_version=$1."`,
  is_downgraded: `# MINOR. Prints yes or no.
  local status; status=$(etcdctl endpoint status -w json) || return
  if [[ $status = *@(storageVersion|\\"version)\\":\\"$1.* ]]; then echo yes; else echo no; fi`,
  downgrade: `local said; said=$(is_downgraded "$2") && { [ "$said" = yes ] || etcdctl downgrade "$1" "$2"; }`,
  has_storage_version: '[ "$(is_downgraded "$1")" = yes ]',
  // Only members of 3.6 or newer report the job. One of 3.5 would cancel it too, but never answers the request.
  cancel_job: `
  local status; status=$(etcdctl endpoint status -w fields) || return
  [[ $status != *'"DowngradeEnabled" : true'* ]] || { etcdctl downgrade cancel; false; }`,
  if_serving: `
  local state; state=$(member_state "$ETCDCTL_ENDPOINTS") && { [ "$state" != serving ] || "$@"; }`,
};

/** In the shell of the old member. `new_name`, `new_peer` and `new_client` describe the one that takes its place. */
const OF_REPLACING: Functions = {
  old_id: 'local member; read -r _ member _ <"$(state_file)" && printf %x "$member"',
  add_new: `# A cluster of one answers no request until the new member runs, so the list is read first.
  local list url=$client; [ "$(port_state "$new_client")" != open ] || url=$new_client
  list=$(on_url "$url" etcdctl member list) || return
  grep -Fwv -- "$new_peer" <<<"$list" | cluster_in >"$(state_file).cluster" || return
  grep -Fwq -- "$new_peer" <<<"$list" || { others_serve "$new_client" && add_member "$new_name" "$new_peer"; }`,
  show_cluster: 'echo "--initial-cluster=$(<"$(state_file).cluster"),$new_name=$new_peer"',
  on_new: 'on_url "$new_client" "$@"',
  move_leader: `
  local old new leader; old=$(old_id) && new=$(field MemberID) && leader=$(field Leader) || return
  [ "$(printf %x "$leader")" != "$old" ] || hand_over "$client" "$new"`,
  remove_old: 'local old; old=$(old_id) && on_each healthy && remove_member "$old"',
  cluster_in: `awk -F', ' '{gsub(",", "," $3 "=", $4); print $3 "=" $4}' | paste -sd, -`,
};

/** The v2 mode of etcdctl has other variables for TLS, and the v2 API has its own users. */
const OF_V2: Functions = {
  v2: `
  ETCDCTL_API=2 ETCDCTL_ENDPOINTS=\${http:-$client} ETCDCTL_CA_FILE=$ETCDCTL_CACERT ETCDCTL_CERT_FILE=$ETCDCTL_CERT \\
    ETCDCTL_KEY_FILE=$ETCDCTL_KEY etcdctl "$@"`,
  save_v2_keys: `
  local url=\${http:-$client}
  (umask 077 && fetch "\${url%%,*}/v2/keys/?recursive=true" >v2-keys.part) && move_file v2-keys.part v2-keys.json`,
  delete_v2_keys: `
  local keys key; [ -s v2-keys.json ] || stop 'v2-keys.json is missing.' || return
  keys=$(v2 ls /) && while IFS= read -r key; do [ ! "$key" ] || v2 rm --recursive "$key" || return; done <<<"$keys"`,
};

export const upgradeFunctions = (release: string): Functions => ({
  ...{...OF_MEMBER, ...OF_CLUSTER, ...OF_LEADER, ...OF_COMPARISON, ...OF_VERSIONS},
  ...{...OF_REPLACING, ...OF_V2, ...LOCK_FUNCTIONS, ...backupFunctions(release)},
});
