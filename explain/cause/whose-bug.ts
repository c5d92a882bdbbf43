// explain/cause/whose-bug.ts: who is at fault for a wrong answer that has come through a client or proxy of etcd. It is a
// member if the plan fails in the same way without that process, and a package of the client if it passes without that package.

import {isDeepStrictEqual} from 'node:util';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent, isSeenThrough} from '../../history/findings/independent.ts';
import {identityOf, isAlike} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {clientPackageOf, withoutClientPackage, withoutThrough} from '../../scenarios/plan/without-through.ts';
import {type Budget, costOf, spend} from '../repeat/budget.ts';
import {type Experiment, runExperiment} from '../repeat/experiments.ts';
import {type Diagnosis, type FailedRun, findingLike, lastPhaseOfPass} from './failure.ts';

/** Without the process, the timing is another, so a race in a member needs further seeds. */
const SEED_COUNT = 3;
/** Half of the runs through grpc-proxy fail by its own fault, and a race in a member shows in all other runs too. */
const SEED_COUNT_OF_PROXY = 1;

const seedCountFor = ({program}: Finding): number => (program === 'grpc-proxy' ? SEED_COUNT_OF_PROXY : SEED_COUNT);

/** One run through a client or proxy often has several findings, and each of them needs the same experiments. */
let last = {ofDigest: '', records: new Map<string, RunRecord>()};

/** `name` stands for the changes. The experiment ends with the phase that has shown the failure. */
function recordWith(run: FailedRun, name: string, changes: Partial<Experiment>): RunRecord {
  if (last.ofDigest !== run.record.digest) last = {ofDigest: run.record.digest, records: new Map()};
  const experiment = {engine: run.engine, plan: run.plan, seed: run.seed, plant: run.plant, ...changes};
  const lastPhase = lastPhaseOfPass(run);
  const key = JSON.stringify([name, experiment.seed, experiment.engine.only, lastPhase]);
  const saved = last.records.get(key);
  // No answer may depend on what this thread has done before.
  if (saved !== undefined) spend(costOf(saved));
  return last.records.getOrInsertComputed(key, () => runExperiment({...experiment, lastPhase}).record);
}

function requestsIn({operations, watches = []}: RunRecord, finding: Finding): unknown[] {
  const named = operations.filter(({id}) => finding.operations?.includes(id));
  return [...named, ...watches.filter(({id}) => id === finding.watch)].map(({request}) => request);
}

/** The checks know more about a call that went to a member directly, so another rule can notice the same wrong answer. */
function isSameWithout({record: through, finding: like}: FailedRun, direct: RunRecord, finding: Finding): boolean {
  if (finding.kind !== 'violation') return false;
  if (finding.rule === like.rule) return true;
  if (isIndependent(finding) || !isAlike({...like, program: undefined}, finding)) return false;
  const [request] = requestsIn(direct, {...finding, operations: finding.operations?.slice(0, 1)});
  return requestsIn(through, like).some((one) => isDeepStrictEqual(one, request));
}

/** A run without the intermediary that has the failure. Undefined: no seed has shown one, or it has another kind of finding. */
export function failureOfMember(
  run: FailedRun,
  budget: Budget,
  seedCount = seedCountFor(run.finding),
): FailedRun | undefined {
  if (!isSeenThrough(run.finding)) return undefined;
  const {seed, plant} = run;
  const {only: _, ...engine} = run.engine;
  const plan = withoutThrough(run.plan);
  for (let at = 0; at < seedCount && (at === 0 || !budget.isSpent); at++) {
    const record = recordWith(run, 'direct', {engine, plan, seed: seed + at});
    const finding = record.findings.find((one) => isSameWithout(run, record, one));
    if (finding !== undefined) return {engine, plan, seed: record.seed, plant, record, finding};
  }
  return undefined;
}

const failsWith = (run: FailedRun, name: string, changes: Partial<Experiment>): boolean =>
  findingLike(run.finding, recordWith(run, name, changes)) !== undefined;

export function whoseBug(run: FailedRun, budget: Budget): Pick<Diagnosis, 'isOfMember' | 'memberFinding' | 'package'> {
  const {finding, plan, seed} = run;
  if (!isSeenThrough(finding)) return {};
  const direct = failureOfMember(run, budget);
  if (direct?.finding.rule === finding.rule) return {isOfMember: true};
  if (direct !== undefined) return {isOfMember: true, memberFinding: identityOf(direct.finding)};
  // The gateway only copies bytes. Runs that pass without it prove nothing if other seeds also pass with it.
  if (finding.program === 'gateway')
    return [1, 2].some((at) => failsWith(run, 'same plan', {seed: seed + at})) ? {} : {isOfMember: true};
  const used = clientPackageOf(plan);
  return used === undefined || failsWith(run, 'plain client', {plan: withoutClientPackage(plan)})
    ? {}
    : {package: used};
}
