// cli/run/reproduce.ts: the commands that are printed to reproduce a run. They work as printed in the current folder.

import {reproduceLine as lineOf, replayLine as replayLineOf} from '../../reports/reproduce.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import {programName} from '../program-name.ts';

/** The command that reproduces a run from its seed. */
export function reproduceLine(
  {scenario, seed}: {readonly scenario: string; readonly seed: number},
  {plant, overrides}: Pick<RunJob, 'plant' | 'overrides'>,
): string {
  return lineOf({scenario, seed, overrides: [...overrides], ...(plant === undefined ? {} : {plant})}, programName());
}

/** The command that replays a saved record up to an event, with its trace. */
export function replayLine(record: string, untilEvent: number): string {
  return `${replayLineOf({program: programName(), record})} --until-event ${untilEvent} --trace`;
}

/** The options alone: what follows `--seed N`. */
export function optionsLine(base: Pick<RunJob, 'plant' | 'overrides'>): string[] {
  const whole = reproduceLine({scenario: 'x', seed: 0}, base);
  const seed = '--seed 0';
  const options = whole.slice(whole.indexOf(seed) + seed.length).trim();
  return options === '' ? [] : [options];
}
