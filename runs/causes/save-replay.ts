// runs/causes/save-replay.ts: the result of a replay as causes.json has it. The record of a failed one goes to its folder.

import {join} from 'node:path';
import {writeText} from '../../base/host/files.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {WITHHELD_RUNS} from '../../base/withheld-runs.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {assertionOf, symptomOf} from '../../history/findings/same-failure.ts';
import {replayLine, reproduceLine} from '../../reports/reproduce.ts';
import {lineOf} from '../output/result-line.ts';
import {vulnerabilityIn, withheldLine} from '../secrecy/withhold.ts';
import type {CampaignSpec} from '../spec.ts';
import type {Replayed, ReplayTask} from '../state/replay.ts';
import type {Replay} from './found.ts';
import {pathInside} from './found.ts';
import {keptRunOf} from './kept-runs.ts';
import {isNameOfFinding, shortNameOf} from './names.ts';

interface Campaign {
  readonly out: string;
  readonly program: string;
  readonly spec: CampaignSpec;
  readonly context: Parameters<typeof keptRunOf>[2];
}

/** Throws InputError. */
export function saveReplay(
  {name, folder, small, encrypted}: ReplayTask,
  replayed: Replayed,
  {out, program, spec, context}: Campaign,
): Replay {
  const {trials, executed} = replayed;
  if (replayed.result === 'passes') return {name, trials, executed, result: 'passes'};
  if (replayed.result === 'not-run')
    return {name, trials, result: 'not-run', why: replayed.why, neededCount: replayed.neededCount};
  const {run, job, release} = replayed;
  const withheld =
    encrypted && withheldLine(lineOf(run, ''), spec, context.accepted, {scenario: WITHHELD_RUNS, seed: 0});
  if (withheld !== undefined) {
    const failed = keptRunOf({...withheld, folder: pathInside(out, folder)}, withheld.findings ?? [], context);
    return {name, trials, result: 'fails', failed: {...failed, replayOf: name}};
  }
  // The failure that was replayed was no vulnerability, so this run says nothing about it.
  if (spec.secrecy !== undefined && vulnerabilityIn(run) !== undefined)
    return {
      name,
      trials,
      result: 'not-run',
      why: 'its run now shows a possible vulnerability, which a public job withholds',
    };
  const record = join(folder, RECORD_FILE);
  if (run.record !== undefined) writeText(record, run.record);
  // Real members cannot be replayed, so their run is made again.
  const isReal = spec.binaries.length > 0;
  const reproduce = isReal
    ? reproduceLine({...job, overrides: [...job.overrides]}, program)
    : replayLine({program, record});
  const line = {...lineOf(run, reproduce), release};
  const {findings = []} = line;
  // Another failure of the same run must not hide an independent one that is still there.
  const sought = findings.filter((one) => isIndependent(one) && symptomOf(one) === small.symptom);
  const failed = keptRunOf({...line, folder: pathInside(out, folder)}, sought.length > 0 ? sought : findings, context);
  // A small case can show what clients notice of a failure that was found in another way.
  const isSame =
    isNameOfFinding(name) && assertionOf(failed.finding) === undefined && symptomOf(failed.finding) === small.symptom;
  // An earlier release has named the cause without its detail.
  const own = isSame && shortNameOf(failed.findingName) !== name ? {findingName: name} : {};
  // `replay` takes no selection. The first page of the cause gets a record that needs none.
  return {name, trials, executed, result: 'fails', failed: {...failed, ...own, reproduce, replayOf: name}};
}
