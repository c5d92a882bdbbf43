// runs/causes/save-causes.ts: writes causes.json, and the seeds of each cause.

import {existsSync, rmdirSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {namesIn, readText, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {WITHHELD_RUNS} from '../../base/withheld-runs.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {failedBy, selectionOf} from '../../history/counted-findings.ts';
import {isDifference} from '../../history/findings/independent.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {counted} from '../../reports/format.ts';
import {smallCaseOf} from '../state/replay.ts';
import type {Found, Group} from './found.ts';
import {runCountOf, writeFound} from './found.ts';
import {printedNameOf} from './names.ts';

const SEEDS_FILE = 'seeds.txt';

/** `groups`: also the causes that have lost their runs. Throws InputError. */
export function saveCauses(
  out: string,
  found: Found,
  groups: Iterable<Group>,
  isRegression: (group: Group) => boolean,
): void {
  for (const group of [...found.causes, ...found.waiting])
    if (!group.runs.some(({finding}) => isDifference(finding)) || isRegression(group))
      group.small ??= wholeRunOf(group, out);
  writeFound(out, found);
  const folder = join(out, CAUSES_FOLDER);
  for (const {name, runs, counts} of found.causes) {
    const dropped = runCountOf(counts) - runs.filter(({replayOf}) => replayOf === undefined).length;
    const rest = dropped > 0 ? [`# ${counted(dropped, 'longer run')} not listed; results.jsonl has all`] : [];
    // The explanation from a shard of etcdsim 0.6 or older has the whole name.
    const own = existsSync(join(folder, name)) ? name : printedNameOf(name);
    writeText(join(folder, own, SEEDS_FILE), `${[...runs.map(({reproduce}) => reproduce), ...rest].join('\n')}\n`);
  }
  // An explanation can give the only run of a cause to another one.
  for (const {name, counts} of groups) {
    const own = join(folder, printedNameOf(name));
    if (counts.length > 0 || !existsSync(own) || namesIn(own).join() !== SEEDS_FILE) continue;
    rmSync(join(own, SEEDS_FILE));
    rmdirSync(own);
  }
}

function wholeRunOf({runs}: Group, out: string): Group['small'] {
  const {encrypted} = runs.find((one) => one.encrypted !== undefined && one.replayOf === undefined) ?? {};
  if (encrypted !== undefined)
    return {scenario: WITHHELD_RUNS, seed: 0, encrypted, releases: [], symptom: '', isReal: false, isSmall: false};
  const run = runs.find(({record, replayOf}) => record !== undefined && replayOf === undefined);
  if (run?.record === undefined) return undefined;
  const path = join(out, run.record);
  try {
    const record = decodeRunRecord(readText(path), path);
    return smallCaseOf(failedBy(record, selectionOf(run.finding)), run.scenario);
  } catch (error) {
    // The report says so if a cause has nothing to replay.
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
