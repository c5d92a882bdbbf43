// commands/recover/plan/functions.ts: the functions of bash that only a recovery needs. deployment/plan/shell/functions.ts has their rules.
import {word} from '../../../deployment/plan/lines.ts';
import {PROBE_KEY} from '../../../deployment/plan/shell/checks.ts';
import {type Functions, IN_SUBSHELL} from '../../../deployment/plan/shell/functions.ts';
import {ERR_COMPACTED} from '../../../server-core/rpctypes/errors.ts';

export const GIVEN = 'given.db';
/** Sockets in its own folder, so no client or member can reach the temporary member. */
const ALONE = {client: 'unix://alone:1', peer: 'unix://alone:2'};

const OF_CLUSTER: Functions = {
  answers: `etcdctl get ${PROBE_KEY} >/dev/null`,
  all_answer: `local url; for url in \${1//,/ }; do on_url "$url" answers || { echo "$url does not answer."; return 1; }; done`,
  may_stop_all: `
  local url state; [ "$downtime" != yes ] || return 0
  for url in \${all//,/ }; do
    state=$(member_state "$url") || return
    [ "$state" != serving ] ||
      stop "$url serves clients, and this step stops every pod." 'If you want that, set downtime=yes.' || return
  done`,
  revision: 'etcdctl endpoint status -w fields | revision_in',
  has_revision: `
  local now; now=$(revision) || return
  [ "$now" -ge "$1" ] || stop "$name is at revision $now, and $1 was expected." 'Ask again with new copies.'`,
  agree: `# URLS
  local alarms written hashes; all_answer "$1" && alarms=$(etcdctl alarm list) || return
  [ ! "$alarms" ] || { echo "An alarm is active: $alarms"; return 1; }
  written=$(etcdctl put ${PROBE_KEY} ok -w fields | revision_in) && etcdctl del ${PROBE_KEY} >/dev/null &&
    hashes=$(on_url "$1" slowly etcdctl endpoint hashkv --rev "$written") || return
  [ "$(cut -d, -f2 <<<"$hashes" | sort -u | wc -l)" = 1 ] || { echo 'Their hashes differ.'; false; }`,
  disarm: `within 'the alarms to end' etcdctl alarm disarm`,
  compact: `
  local said; said=$(slowly etcdctl compaction --physical "$(revision)" 2>&1) ||
    [[ $said = *${word(ERR_COMPACTED.message)}* ]] || { echo "$said"; false; }`,
  free_space: `within 'the compaction' compact && slowly etcdctl defrag && disarm`,
};

const OF_MEMBERS: Functions = {
  is_removed: 'local line; line=$(listed_as "$1") && echo "The cluster still lists $1." && [ ! "$line" ]',
  promote: `
  local line; line=$(listed_as "$peer") && [ "$line" ] &&
    { [[ $line != *', true' ]] || etcdctl member promote "\${line%%,*}"; }`,
  move_leader: `# URLS
  local url ids leader other
  for url in \${1//,/ }; do
    ids=$(on_url "$url" etcdctl endpoint status -w fields) || return
    ids=$(awk -F' : ' '/^"(MemberID|Leader)"/ {print $2}' <<<"$ids")
    if [ "\${ids%%$'\\n'*}" = "\${ids##*$'\\n'}" ]; then leader=$url; else other=\${ids%%$'\\n'*}; fi
  done
  [ "$leader" ] && [ "$other" ] && hand_over "$leader" "$other"`,
  // raft's commitTo panics if the leader takes it for granted that a member has an entry. A new leader asks first.
  serves_or_moves_leader: `# URLS
  answers && return
  [[ $(last_error) = *tocommit* ]] && is_stopped && move_leader "$1" && start_member; false`,
  // A member serves only after the cluster has its name, and the read makes sure that the list is as new.
  has_joined: `# URLS
  local state line url=\${1%%,*}; state=$(member_state "$client" 2>/dev/null)
  on_url "$url" answers && line=$(on_url "$url" listed_as "$peer") || return
  [[ $line != *', started,'* ]] || return 0
  [ "$state" = serving ] && stop_member && stop "$name has founded a cluster of its own." 'Do the lines with #.'`,
  // A start with wrong settings leaves files that must go. A member that has joined must never lose its own.
  join_cluster: `# URLS [--learner]
  local line; line=$(on_url "$1" listed_as "$peer") || return
  [[ $line != *', started,'* ]] || { start_member; return; }
  stop_member && make_folders && empty_checked &&
    on_url "$1" within "the cluster to add $name" add_member "$name" "$peer" "\${@:2}" && start_changed`,
};

const OF_FILES: Functions = {
  has_begun: `
  [ ! -e "$work/done-\${todo##* }" ] || echo "All these steps were already done on $name, and none runs again."
  [ -d "$work" ]`,
  copy_to: `# FOLDER
  private_folder "$1" && { [ ! -e "$dir/member" ] || cp -aLT "$dir/member" "$1/member"; } &&
    { [ ! -e "$wal" ] || { mkdir -p "$1/member" && move_file "$1/member/wal" "$1/unused-wal" &&
      cp -aLT "$wal" "$1/member/wal"; }; } && sync -f "$1"`,
  is_given: `
  [ "$(sha256sum <${GIVEN})" = "$1  -" ] || stop '${GIVEN} is not the file that was examined.' \\
    'Do the line with #. If its member has changed that file since, ask again.'`,
  set_snaps_aside: `# DATA-DIR FOLDER INDEX [db]. It moves the snapshots after that entry.
  local file; private_folder "$1/member/snap" && private_folder "$2" || return
  for file in "$1"/member/snap/*; do
    [[ $file =~ ([0-9a-f]{16})[.]snap([.]db)?$ ]] && ((16#\${BASH_REMATCH[1]} > $3)) ||
      [ "\${file##*/}" = "$4" ] || continue
    move_file "$file" "$2/\${file##*/}" || return
  done`,
  put_database: `# DATA-DIR SIZE, without the checksum that a backup has at its end.
  (umask 077 && head -c "$2" ${GIVEN} >"$1/member/snap/db")`,
  escaped: `tr -d ' \\n' | sed 's/../\\\\x&/g'`,
  // In protobuf, with `n` for a number: walpb.Record, and raftpb.HardState.
  last_commit: `# Prints the commit index of the last hard state in its input, or 0.
  local byte bytes index=0 bits=0 state n='( [89a-f].)* [0-7].'; state=" 08 03 10$n 1a$n 08$n 10$n 18"
  bytes=$(od -An -tx1 | tr -d '\\n' | LC_ALL=C sed -En "s/.*$state($n).*/\\5/p")
  for byte in $bytes; do
    index=$((index + ((16#$byte & 127) << bits))); bits=$((bits + 7))
  done
  echo "$index"`,
  // A member that has run since the copy can have committed more, and its database would be ahead of a WAL that is cut.
  commit_wal: `# SEGMENT OFFSET RECORD. In the copy, it marks the last entries as committed.
  local wanted copy=$part/data/member/wal/$1
  wanted=$(printf %b "$(printf %s "$3" | escaped)" | last_commit)
  [ "$(tail -c "+$(($2 + 1))" "$copy" | head -c 1000000 | last_commit)" -lt "$wanted" ] || return 0
  head -c "$2" "\${wal:-$dir/member/wal}/$1" >"$copy" && printf %b "$(printf %s "$3" | escaped)" >>"$copy"`,
  save: 'slowly etcdctl snapshot save "$saved"',
  // The shell can have the variables of the real member, such as ETCD_WAL_DIR.
  run_alone: `${IN_SUBSHELL} FLAG FUNCTION...
  local one; cd "$part" || exit; unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
  env -i PATH="$PATH" ETCD_UNSUPPORTED_ARCH=arm64 etcd --data-dir data "$1" --quota-backend-bytes -1 \\
    --listen-peer-urls ${ALONE.peer} --listen-client-urls ${ALONE.client} --advertise-client-urls ${ALONE.client} \\
    >etcd.log 2>&1 &
  trap 'kill %% && wait' EXIT
  # shellcheck disable=SC2317,SC2329 # last_error calls it.
  member_log() { tail -n 60 etcd.log; }
  on_url ${ALONE.client} within 'the temporary member' answers || exit
  for one in "\${@:2}"; do on_url ${ALONE.client} "$one" || exit; done`,
};

export const RECOVERY_FUNCTIONS: Functions = {...OF_CLUSTER, ...OF_MEMBERS, ...OF_FILES};
