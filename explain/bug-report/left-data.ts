// explain/bug-report/left-data.ts: a script for a member that does not start on the files that a fault has left, such as a power
// cut, or that has wrong keys then. No shell can cause that fault, so the script contains the files.

import {gzipSync} from 'node:zlib';
import {must} from '../../base/assert.ts';
import {Transcript} from '../../cluster/control/members/transcript.ts';
import {virtualEngineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {playRecord} from '../repeat/repeat-record.ts';
import type {Action, LeftFile} from '../script/script.ts';
import {portable} from '../script/write-script.ts';
import {endOf} from '../story/seen.ts';
import {crashSignOf} from './crash-sign.ts';
import {actionsOf, correctRuns, type FailingScript, referenceFor} from './failing-script.ts';
import {playScript} from './play-script.ts';
import {readOfAllKeys} from './probes.ts';
import {commonResult, firstWrongResult} from './wrong-result.ts';

/** An exit so long after a start has other reasons than the files. */
const START_US_MAX = 3_000_000;
const PACKED_LENGTH_MAX = 4_000_000;
const DONE = {kind: 'ok', facts: []} as const;

/** Undefined: the failure is neither an exit of a binary at a restart, nor a wrong state of a single member after a power cut. */
export function leftDataScript(record: RunRecord, transcript: Transcript, finding: Finding): FailingScript | undefined {
  const {starts} = transcript;
  const isExit = finding.check === 'panic';
  const endUs = endOf({record, finding});
  const member = isExit ? finding.member : record.members[0];
  const own = starts.filter((one) => one.member === member && one.atUs <= endUs);
  const last = own.at(-1);
  if (own.length < 2 || last === undefined) return undefined;
  const hasLostPower = record.timeline.some(
    (one) => one.kind === 'stop' && one.how === 'power-off' && one.atUs <= last.atUs,
  );
  // With peers, a member on its own serves nothing, and may rightly lack the last writes.
  const isDue = isExit
    ? endUs - last.atUs < START_US_MAX && crashSignOf(finding)
    : record.members.length === 1 && hasLostPower;
  const files = isDue ? filesAt(record, starts.indexOf(last), last.atUs) : undefined;
  if (files === undefined) return undefined;
  const restart: Action[] = [
    {do: 'unpack', member: last.member, files},
    {do: 'start', starts: [{member: last.member, spec: portable(last.spec)}]},
  ];
  return isExit
    ? ofExit(restart, finding)
    : ofState(restart, actionsOf(record, transcript, finding, last.atUs), record, finding);
}

/** Undefined: there are none, or they are too large. */
function filesAt(record: RunRecord, start: number, atUs: number): LeftFile[] | undefined {
  const transcript = new Transcript();
  transcript.keepsFilesOf = start;
  playRecord(record, 'the record', {transcript, untilUs: atUs + 1});
  const files = [...transcript.files].map(([path, bytes]) => packed(path, bytes));
  const length = files.reduce((sum, file) => sum + file.packed.length, 0);
  return length === 0 || length > PACKED_LENGTH_MAX ? undefined : files;
}

function ofExit(actions: readonly Action[], finding: Finding): FailingScript {
  const got = {kind: 'exited', error: `${finding.member} has exited: ${finding.error ?? ''}`} as const;
  const sign = crashSignOf(finding);
  return {actions, correct: [DONE, DONE], expected: DONE, got, sign, needsFixes: false, rate: undefined};
}

/** What is expected is what the model has after the run's requests, with and without those that got no response. */
function ofState(
  restart: readonly Action[],
  before: readonly Action[],
  record: RunRecord,
  finding: Finding,
): FailingScript | undefined {
  const read = readOfAllKeys(must(record.members[0], 'it has one member'), before);
  const answered = before.filter((action) => action.do !== 'call' || action.revision !== undefined);
  const runs = [before, answered].flatMap((one) => [...correctRuns([...one, ...read], referenceFor(record, true))]);
  const actions = [...restart, ...read];
  const correct = [
    DONE,
    DONE,
    ...read.map((_, at) => commonResult(runs.map((results) => results.at(at - read.length)))),
  ];
  const results = playScript(actions, {engine: virtualEngineOf(record)}, 1);
  const wrong = firstWrongResult({actions, correct, results}, finding);
  if (wrong?.index !== actions.length - 1) return undefined;
  return {actions, correct, expected: wrong.expected, got: wrong.got, needsFixes: true, rate: undefined};
}

/** Most of a file of the WAL is space for later. */
function packed(path: string, bytes: Uint8Array): LeftFile {
  const used = bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
  return {path, size: bytes.length, packed: gzipSync(used).toString('base64')};
}
