// explain/cause/whose-bug.ts: a wrong answer that has come through a client or proxy of etcd is a member's if the plan
// breaks the same rule without that process.

import type {Finding} from '../../history/findings/finding.ts';
import {isSeenThrough} from '../../history/findings/independent.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {withoutThrough} from '../../scenarios/plan/without-through.ts';
import {type Budget, costOf, spend} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import type {FailedRun} from './failure.ts';

/** Without the process, the timing is another, so a race in a member needs further seeds. */
const SEED_COUNT = 3;
/** Half of the runs through grpc-proxy fail by its own fault, and a race in a member shows in all other runs too. */
const SEED_COUNT_OF_PROXY = 1;

const seedCountFor = ({program}: Finding): number => (program === 'grpc-proxy' ? SEED_COUNT_OF_PROXY : SEED_COUNT);

/** One run through a proxy often has several findings, and each of them needs the same first experiment. */
let lastFirst: {readonly ofDigest: string; readonly record: RunRecord} | undefined;

/** A run without the intermediary that has the failure. Undefined: no seed has shown one, or it has another kind of finding. */
export function failureOfMember(
  {engine: selecting, plan: whole, seed, plant, record: {digest}, finding: like}: FailedRun,
  budget: Budget,
  seedCount = seedCountFor(like),
): FailedRun | undefined {
  if (!isSeenThrough(like)) return undefined;
  const {only: _, ...engine} = selecting;
  const plan = withoutThrough(whole);
  for (let at = 0; at < seedCount && (at === 0 || !budget.isSpent); at++) {
    const saved = at === 0 && lastFirst?.ofDigest === digest ? lastFirst.record : undefined;
    // No answer may depend on what this thread has done before.
    if (saved !== undefined) spend(costOf(saved));
    const record = saved ?? runExperiment({engine, plan, seed: seed + at, plant}).record;
    if (at === 0) lastFirst = {ofDigest: digest, record};
    const finding = record.findings.find(({kind, rule}) => kind === 'violation' && rule === like.rule);
    if (finding !== undefined) return {engine, plan, seed: record.seed, plant, record, finding};
  }
  return undefined;
}
