// cli/run/demo-command.ts: `npm start`: a deliberate defect found and explained, a few healthy runs, and the command for the user's release.

import {findPlant} from '../../cluster/plants.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {Explanation} from '../../reports/run/stale-read.ts';
import {explainStaleRead} from '../../reports/run/stale-read.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {runJob} from '../../runs/jobs/run-job.ts';
import type {SavedRun} from '../../runs/output/result-store.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {EXIT_ERROR} from '../exit-code.ts';
import {programName} from '../program-name.ts';
import {reproduceLine} from './reproduce.ts';
import {runCommand} from './run-command.ts';
import {saveRecord} from './save.ts';

const DEFECT = findPlant('stale-read');
/** A member that is cut off serves old values at once; in a healthy cluster, few seeds show the defect. */
const DEFECT_SCENARIO = 'partition-leader';
/** Seeds that are tried until the defect shows itself in a way that is easy to explain. */
const DEFECT_SEEDS_MAX = 50;
const SCENARIOS = ['healthy', 'power-loss', 'partition-leader', 'swarm'];
const SEEDS = '1..1';
const OUT = 'etcdsim-out';

/** Returns the exit code: 0 if the defect is found and the healthy cluster passes. */
export async function demoCommand({jobs = 'auto'}: {readonly jobs?: string} = {}): Promise<number> {
  console.log(`1. A cluster with a deliberate defect: ${DEFECT.summary}.\n`);
  const found = await findDefect();
  if (found === undefined) {
    console.error(`etcdsim failed: the deliberate defect was not found in ${DEFECT_SEEDS_MAX} runs`);
    return EXIT_ERROR;
  }
  for (const line of defectLines(found, saveRecord(found.result, OUT))) console.log(line);
  console.log('\n2. The same etcd without the defect, with power cuts, network partitions and other faults:\n');
  const code = await runCommand(SCENARIOS, {seeds: SEEDS, jobs, set: []});
  console.log(`\n3. Now try your release, or your upgrade:\n`);
  console.log(`  ${programName()} run swarm --release 3.5 --seeds 1..100`);
  console.log(`  ${programName()} upgrade --from ${newestOf('3.5')} --to 3.6`);
  return code;
}

interface FoundDefect {
  readonly result: JobResult;
  readonly explanation: Explanation;
  /** The verdict of the same seed without the defect. */
  readonly isOkWithout: boolean;
}

async function findDefect(): Promise<FoundDefect | undefined> {
  const plant = DEFECT.name;
  const commands = {program: programName(), out: OUT};
  const base = {scenario: DEFECT_SCENARIO, overrides: [], twice: false, wantRecord: false, commands};
  for (let seed = 1; seed <= DEFECT_SEEDS_MAX; seed++) {
    const result = await runJob({...base, seed, plant});
    throwIfError(result);
    if (result.verdict !== 'violation' || result.record === undefined) continue;
    const explanation = explainStaleRead(decodeRunRecord(result.record, 'the record of this run').operations);
    if (explanation === undefined) continue;
    const without = await runJob({...base, seed});
    throwIfError(without);
    return {result, explanation, isOkWithout: without.verdict === 'ok'};
  }
  return undefined;
}

/** A run in which etcdsim itself failed ends the command, with the message and the stack trace of that failure. */
function throwIfError({findings}: JobResult): void {
  const failure = findings.find(({kind}) => kind === 'error');
  if (failure === undefined) return;
  throw Object.assign(new Error(failure.message), failure.stack === undefined ? {} : {stack: failure.stack});
}

function defectLines({result, explanation, isOkWithout}: FoundDefect, saved: SavedRun | undefined): string[] {
  const {title, events, guarantee} = explanation;
  return [
    `FAILED  ${title}`,
    '',
    ...events.map((event) => `  ${event}`),
    '',
    `etcd guarantees: ${guarantee}`,
    ...(isOkWithout ? ['The same run without the defect: ok.'] : []),
    '',
    ...(saved?.page === undefined ? [] : [`  open       ${saved.page}`]),
    `  reproduce  ${reproduceLine(result, {plant: DEFECT.name, overrides: []})}`,
  ];
}
