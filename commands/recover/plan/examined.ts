// commands/recover/plan/examined.ts: how a step finds out whether a directory is still the one that was examined.
//
// Equal bytes would be too strict, because a member without a quorum goes on writing its votes. So the newest segment of
// the WAL must begin as it did, and no request that changes data may follow. Without such a segment, the database decides.

import {sizeWithoutZeros} from '../../../base/byte-string.ts';
import {bytesOf, type FileData, imageOf} from '../../../base/env/file-image.ts';
import {DATABASE, type Input} from '../../../deployment/examination/inputs/inputs.ts';
import type {Machine} from '../../../deployment/examination/stored/members.ts';
import {sha256Of} from '../../../deployment/files/snapshot-file.ts';
import {word} from '../../../deployment/plan/lines.ts';
import type {Functions} from '../../../deployment/plan/shell/functions.ts';
import {fileTool} from '../../../deployment/plan/shell/restore.ts';
import type {Variables} from '../../../deployment/plan/variables.ts';
import {nameOf} from '../../../server-core/datadir/wal-dump.ts';
import type {Outage} from '../outage.ts';

/** The checksum of each record depends on all records before it, so the end of a segment stands for the whole. */
const END_SIZE = 65_536;
const SUM_LENGTH = 12;
/** If the new records are longer, they count as writes. od prints three characters for each byte. */
const WINDOW_SIZE = 1_000_000;

/** A member that serves always has more than its copy. */
const AGAIN_WITH_ALL = 'If you get here again, accept the downtime: stop all members, copy them, and then ask.';
const AGAIN_WITH_ONE = 'If you get here again, stop this member before you copy it.';

const sumOf = (data: FileData): string => sha256Of(data).toString('hex').slice(0, SUM_LENGTH);

function segmentOf({survey: {wal}, files}: Input): {readonly size: number; readonly text: string}[] {
  const last = wal?.segments.at(-1);
  const file = last && files.get(last.file);
  if (last === undefined || file === undefined) return [];
  const size = wal?.damage === undefined ? last.usedBytes : sizeWithoutZeros(bytesOf(file));
  const from = Math.max(0, size - END_SIZE);
  return [{size, text: `${nameOf(last.file)}:${size}:${sumOf(imageOf(file).read(from, size - from))}`}];
}

/** The loss counts what any input has, so a machine may have any of them. An old copy is the beginning of a newer one, and comes last. */
export function examinedWords({inputs}: Outage): string[] {
  const directories = inputs.filter(({kind}) => kind === 'directory');
  const segments = directories.flatMap(segmentOf).sort((a, b) => b.size - a.size);
  const databases = directories.flatMap(({log, files}) => (log === undefined ? (files.get(DATABASE) ?? []) : []));
  return [...new Set([...segments.map(({text}) => text), ...databases.map(sumOf)])];
}

/** A directory whose WAL does not say whose it is can be that of any machine. */
export function examinedVariables({inputs}: Outage, {input, foreign}: Machine): Variables {
  const own = input ?? foreign;
  const examined =
    own === undefined ? inputs.filter(({kind, log}) => kind === 'directory' && log === undefined) : [own];
  return {
    own_wal: word((own === undefined ? [] : segmentOf(own))[0]?.text ?? ''),
    own_revision: `${Math.max(1, ...examined.map(({survey}) => survey.db?.revision ?? 0))}`,
  };
}

/**
 * The patterns are protobuf, with `n` for a number: walpb.Record, raftpb.Entry, and then the requests that change no data.
 * These are Range, Compaction, Alarm and LeaseCheckpoint; Authenticate and the cluster's attributes; QGET, SYNC and PUT
 * below /0 of the v2 API.
 */
export const examinedFunctions = (release: string, stopsAll: boolean): Functions => ({
  checksum: `sha256sum | cut -c -${SUM_LENGTH}`,
  is_this_machine: `
  local found; found=$(wal_owner)
  [ "$found" = "$id" ] || [[ ,$ids, != *,$found,* ]] ||
    stop "$dir belongs to the member $found, which is not $name." 'Name the member of this machine.' \\
      "If it is that of $name, and has a copy of other files, stop etcd here and move $dir/member away."`,
  has_one_wal: `
  [ ! "$(wal='' newest_wal)" ] || stop "$name has --wal-dir, and a WAL in $dir/member/wal, which etcd ignores." \\
    'If the setting is new, remove it, and ask again. If not, ask again with that folder too.'`,
  has_own_wal: `
  [ "$(wal_owner)" = "$id" ] ||
    stop "$dir does not have the WAL of $name that was examined." \\
    'Check dir=. If that folder is empty, put your copy there. If not, ask again with it.'`,
  seen_size: `# FILE EXAMINED... Prints how many bytes of it were examined.
  local one file size sum
  for one in "\${@:2}"; do
    IFS=: read -r file size sum <<<"$one"
    [ "$file" = "\${1##*/}" ] && [ "$sum" = "$(head -c "$size" "$1" | tail -c ${END_SIZE} | checksum)" ] &&
      { echo "$size"; return; }
  done
  echo 0`,
  has_no_write: `# FILE OFFSET. Votes, reads, logins and alarms are no writes.
  local bytes entry harmless n='( [89a-f].)* [0-7].'; entry=" 08 02 10$n 1a$n( 08 00)? 10$n 18$n 22$n"
  harmless="[135]a|52|a2 06 .. 08$n (a2 3f|a[2a] 51)|08$n 12 (04 5[13]|03 50 55 54 1a$n 2f 30 2f)"
  bytes=$(od -An -tx1 -j "$2" -N ${WINDOW_SIZE} "$1") && [ "\${#bytes}" -lt ${2 * WINDOW_SIZE} ] &&
    bytes=$(tr -d '\\n' <<<"$bytes" | LC_ALL=C sed -E "s/$entry ($harmless)//g") && ! [[ $bytes =~ $entry ]]`,
  has_seen_db: `
  local db=$dir/member/snap/db; [ ! -s "$db" ] || [[ " \${seen[*]} " = *" $(checksum <"$db") "* ]] || {
    flock -w 5 "$db" true &&
    [ "$(${fileTool(release)} snapshot status "$db" -w fields | revision_in)" -le "$own_revision" ]; } 2>/dev/null`,
  is_not_newer: `
  local file size=0; file=$(newest_wal)
  { [ ! "$file" ] || { size=$(seen_size "$file" "\${seen[@]}") && has_no_write "$file" "$size"; }; } &&
    { [ "$size" != 0 ] || has_seen_db; } && return
  stop "$name has data that was not examined, and it may be newer." \\
    "Ask again with a new copy of $dir." \\
    '${stopsAll ? AGAIN_WITH_ALL : AGAIN_WITH_ONE}'`,
  // The files of a member that runs change, and it shows by running that they are sound.
  runs_or_is_examined: 'if is_running; then has_own_wal; else is_examined; fi',
  is_examined: `
  is_not_newer && has_own_wal || return
  [ "$(seen_size "$(newest_wal)" "$own_wal")" != 0 ] ||
    stop "$dir is not the copy of $name that these steps need." \\
    "Ask again without the other copies of $name, or move $dir/member away and put that copy there."`,
});
