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
import {type Functions, readFunctions} from '../../../deployment/plan/shell/functions.ts';
import {fileTool} from '../../../deployment/plan/shell/restore.ts';
import type {Variables} from '../../../deployment/plan/variables.ts';
import {nameOf} from '../../../server-core/datadir/wal-dump.ts';
import type {Outage} from '../outage.ts';

/** The checksum of each record depends on all records before it, so the end of a segment stands for the whole. */
const END_SIZE = 65_536;
const SUM_LENGTH = 12;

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

export const examinedFunctions = (release: string, stopsAll: boolean): Functions =>
  readFunctions(['recover/examined.sh'], {
    SUM_LENGTH: `${SUM_LENGTH}`,
    END_SIZE: `${END_SIZE}`,
    FILE_TOOL: fileTool(release),
    NEXT_TIME: stopsAll ? AGAIN_WITH_ALL : AGAIN_WITH_ONE,
  });
