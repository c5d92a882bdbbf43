// explain/bug-report/left-data.ts: a script for a member that does not start on the files that a fault has left, such as a power
// cut. No shell can cause that fault, so the script contains the files.

import {gzipSync} from 'node:zlib';
import {Transcript} from '../../cluster/control/members/transcript.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {playRecord} from '../repeat/repeat-record.ts';
import type {Action, LeftFile} from '../script/script.ts';
import {portable} from '../script/write-script.ts';
import {crashSignOf} from './crash-sign.ts';
import type {FailingScript} from './failing-script.ts';

/** An exit so long after a start has other reasons than the files. */
const START_US_MAX = 3_000_000;
const PACKED_LENGTH_MAX = 4_000_000;

/** Undefined: the failure is no exit of a binary after a restart. */
export function leftDataScript(record: RunRecord, {starts}: Transcript, finding: Finding): FailingScript | undefined {
  const {member, atUs = 0, error = ''} = finding;
  const own = starts.filter((one) => one.member === member && one.atUs <= atUs);
  const last = own.at(-1);
  const sign = crashSignOf(finding);
  const isAtRestart = own.length > 1 && last !== undefined && atUs - last.atUs < START_US_MAX;
  if (finding.check !== 'panic' || !isAtRestart || sign === undefined) return undefined;
  const transcript = new Transcript();
  transcript.keepsFilesOf = starts.indexOf(last);
  playRecord(record, 'the record', {transcript});
  const files = [...transcript.files].map(([path, bytes]) => packed(path, bytes));
  const length = files.reduce((sum, file) => sum + file.packed.length, 0);
  if (length === 0 || length > PACKED_LENGTH_MAX) return undefined;
  const spec = portable(last.spec);
  const actions: Action[] = [
    {do: 'unpack', member: last.member, files},
    {do: 'start', starts: [{member: last.member, spec}]},
  ];
  const got = {kind: 'exited', error: `${member} has exited: ${error}`} as const;
  const expected = {kind: 'ok', facts: []} as const;
  return {actions, correct: [expected, expected], expected, got, sign, needsFixes: false, rate: undefined};
}

/** Most of a file of the WAL is space for later. */
function packed(path: string, bytes: Uint8Array): LeftFile {
  const used = bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
  return {path, size: bytes.length, packed: gzipSync(used).toString('base64')};
}
