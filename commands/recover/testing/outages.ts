// commands/recover/testing/outages.ts: directories and backups of simulated clusters, saved as an operator has them.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {onTestFinished} from 'vitest';
import {sizeWithoutZeros} from '../../../base/byte-string.ts';
import {readConfigs} from '../../../deployment/config/read-config.ts';
import {readInputs} from '../../../deployment/examination/inputs/inputs.ts';
import {writeDataFiles} from '../../../deployment/files/data-dir-files.ts';
import type {Member} from '../../../library/run/member.ts';
import {type ClusterOptions, type Context, runCase} from '../../../library/run/simulate.ts';
import type {RecoveryAnswer} from '../../../reports/recover/recovery-answer.ts';
import {answerOf, emptyAnswerOf} from '../answer.ts';
import {type OutageGiven, outageOf} from '../outage.ts';
import {outageStateOf} from '../outage-state.ts';

export type Files = Map<string, Uint8Array>;
/** By name: a directory, or a file. */
export type Saved = Record<string, Files | Uint8Array | string>;

const ROOM_BYTES = 4096;

/** Without most of the zeros that a segment has preallocated. */
export function filesOf({files}: Member): Files {
  const shortened = (path: string, bytes = files.read(path) as Uint8Array): Uint8Array =>
    bytes.slice(0, path.endsWith('.wal') ? sizeWithoutZeros(bytes) + ROOM_BYTES : undefined);
  return new Map(files.list().flatMap((path) => (path.endsWith('.tmp') ? [] : [[path, shortened(path)]])));
}

export async function happen(options: ClusterOptions, body: (context: Context) => Promise<void>): Promise<void> {
  const {failure} = await runCase({...options, endsBroken: 'it is an outage'}, body);
  if (failure !== undefined) throw failure;
}

export const without = (files: Files, end: string): Files =>
  new Map([...files].filter(([path]) => !path.endsWith(end)));

function written(saved: Saved): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-outage-'));
  for (const [name, content] of Object.entries(saved))
    if (content instanceof Map) writeDataFiles(join(folder, name), content);
    else writeFileSync(join(folder, name), content);
  return folder;
}

/** Returns the folder, which is removed after the test. */
export function save(saved: Saved): string {
  const folder = written(saved);
  onTestFinished(() => rmSync(folder, {recursive: true}));
  return folder;
}

/** Texts are configurations. `outage` is undefined if no input can be read. */
export async function outageIn(folder: string, saved: Saved, more: Partial<OutageGiven> = {}) {
  const isConfig = (name: string): boolean => typeof saved[name] === 'string';
  const pathsOf = (names: readonly string[]): string[] => names.map((name) => join(folder, name));
  const names = Object.keys(saved);
  const configs = readConfigs(pathsOf(names.filter(isConfig)), [], {});
  const read = await readInputs(pathsOf(names.filter((name) => !isConfig(name))), configs);
  return {read, outage: outageOf({...read, configs, seenReleases: ['3.6.18', '3.7.5'], ...more})};
}

/** Paths in the answer have only their names. */
export async function answerFor(
  saved: Saved,
  wanted?: string,
  more: Partial<OutageGiven> = {},
): Promise<RecoveryAnswer> {
  const folder = written(saved);
  try {
    const {read, outage} = await outageIn(folder, saved, {wanted, ...more});
    const options = {wanted, onProgress: () => undefined};
    const answer = outage && (await answerOf(outage, outageStateOf(outage), options)).answer;
    return JSON.parse(JSON.stringify(answer ?? emptyAnswerOf(read)).replaceAll(`${folder}/`, ''));
  } finally {
    rmSync(folder, {recursive: true});
  }
}
