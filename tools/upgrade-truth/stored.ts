// tools/upgrade-truth/stored.ts: a disagreement as a test: the directories of the real members in an archive, next to the question and the truth.
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {copyFolder, run} from './machines.ts';
import type {Measured} from './trial.ts';

export const STORED = join(import.meta.dirname, 'stored');
/** In place of the folder of the machines. */
export const FOLDER = '{machines}';

export interface Stored extends Pick<Measured, 'past' | 'question' | 'truth'> {
  /** Not written by store(): the title of a step without which the plan has failed on real servers. */
  readonly step?: string;
}

/** Replaces a path in the configuration files of the question, whose paths begin with FOLDER. */
export function rewrite(question: readonly string[], folder: string, [from, to]: readonly [string, string]): void {
  for (const word of question.filter((_, i) => question[i - 1] === '--config')) {
    const path = word.replace(FOLDER, folder);
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(from, to));
  }
}

/** `kept`: the folder that a trial left. */
export async function store(kept: string, name: string): Promise<void> {
  const {past, truth, folder, ...result} = JSON.parse(readFileSync(join(kept, 'result.json'), 'utf8')) as Measured;
  const question = result.question.map((word) => word.replace(folder, FOLDER));
  const copy = join(kept, 'stored');
  await copyFolder(join(kept, 'machines'), copy);
  rewrite(question, copy, [folder, FOLDER]);
  mkdirSync(STORED, {recursive: true});
  const options = ['--sparse', '--owner=0', '--group=0', '--exclude=*.tmp'];
  await run('tar', [...options, '-czf', join(STORED, `${name}.tar.gz`), '-C', copy, '.']);
  const stored: Stored = {past, question, truth};
  writeFileSync(join(STORED, `${name}.json`), `${JSON.stringify(stored, undefined, 2)}\n`);
}
