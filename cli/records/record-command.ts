// cli/records/record-command.ts: `etcdsim run run.json --as-case`: the record of a failing run as a small case for a bug report.

import {stringify} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {Budget, EXPLANATION_EVENTS} from '../../explain/repeat/budget.ts';
import {smallCaseOf} from '../../explain/shrink/small-case.ts';
import {choiceOf} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {optionsFor, shellWord} from '../../reports/reproduce.ts';
import {programName} from '../program-name.ts';
import {exitCodeAfter, repeatAndTell} from './repeat.ts';

const TRIES_MAX = 2_000;
/** A bug report is worth more work than an explanation. */
const SHRINK_EVENTS = 4 * EXPLANATION_EVENTS;

/** Prints the run as a small case; returns the exit code. Throws InputError. */
export async function recordCommand(recorded: RunRecord, path: string): Promise<number> {
  if (recorded.verdict === 'ok') throw new InputError(`${path}: this run found nothing, so there is nothing to shrink`);
  const repetition = await repeatAndTell(recorded, path, {runsCode: true});
  const {record, repeated} = repetition;
  if (!isCasePlan(record.plan)) printPlan(record);
  else if (repeated?.failure !== 'not-found') await printSmallCase(record, path);
  return exitCodeAfter(repetition);
}

async function printSmallCase(record: RunRecord, path: string): Promise<void> {
  const {file} = await smallCaseOf(record, path, {
    triesMax: TRIES_MAX,
    budget: new Budget(SHRINK_EVENTS),
  });
  if (file.text === undefined) throw new InputError(`${path}: ${file.why}; add that file to the report`);
  process.stdout.write(file.text);
  if (!file.isVerified) console.error(`this file does not fail as ${path} does: add that file to the report`);
}

/** The run of a scenario: its plan in YAML, which `etcdsim run` takes like a case. */
function printPlan({plan, seed, findings, plant, overrides = []}: RunRecord): void {
  // The plan has all settings. Only what executes it is missing.
  const ofEngine = overrides.filter((one) => !['setting', 'plan-file'].includes(choiceOf(one).kind));
  const defect = plant === undefined ? [] : [`--plant ${shellWord(plant)}`];
  const command = [programName(), `run FILE --seed ${seed}`, ...defect, ...optionsFor({overrides: ofEngine})].join(' ');
  const [first] = findings;
  const reason = first === undefined ? '' : `# ${first.check}: ${first.message}\n`;
  process.stdout.write(`${reason}# ${command}\n${stringify(plan, {lineWidth: 140})}`);
}
