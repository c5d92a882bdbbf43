// campaign/causes/causes.ts: the failed runs of a campaign by their causes. One defect is one group, whatever its symptoms are: the cause is found by
// experiment. Only failures that nothing known explains are grouped by their signature.

import {existsSync} from 'node:fs';
import {groupBy} from '../../base/group-by.ts';
import {readText} from '../../cluster/files/text-file.ts';
import type {Diagnosis, FailedRun} from '../../explain/failure.ts';
import {
  failedRunIn,
  findFailure,
  findingsOf,
  hasSameCause,
  isEnoughFor,
  isExplainedBy,
  mainFinding,
  without,
} from '../../explain/failure.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {signatureOf, symptomOf} from '../../history/findings/same-failure.ts';
import {oldSignatureOf} from '../../history/legacy/findings.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {binariesIn} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {isCasePath} from '../../library/case/run-file.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {runPlan} from '../../scenarios/run-plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import type {FailedSeed} from '../summary.ts';
import {caseFailure} from './case-failure.ts';

/** How the runs of the campaign were started. */
export interface RunsStarted {
  readonly plant?: string | undefined;
  readonly overrides: readonly PlanOverride[];
}

/** `T`: an explanation, which names the cause. */
export interface FailureCause<T = never> {
  /** Undefined: the runs cannot be repeated in the simulation, so nothing was proven. */
  readonly failure: Diagnosis | undefined;
  /** The first one stands for the group; the others by seed. */
  readonly runs: readonly FailedSeed[];
  /** The runs that were repeated with the cure, and passed. */
  readonly passed: ReadonlySet<FailedSeed>;
  /** The finding for which a run is in this group. Its first finding can have another cause. */
  readonly findings: ReadonlyMap<FailedSeed, Finding>;
  /** Undefined: there was no time to explain the first run. */
  readonly explained: T | undefined;
}

export interface Experiments<T> {
  /** How a run was started. */
  readonly startOf: (run: FailedSeed) => RunsStarted;
  /** False ends the experiments; the rest is grouped by signature. */
  readonly hasTime: () => boolean;
  /** Explains the first run of a group. Undefined: there is no time for that. */
  readonly explain?: (run: FailedRun, first: FailedSeed) => Promise<T | undefined>;
}

interface Group<T> {
  failure: Diagnosis | undefined;
  readonly runs: FailedSeed[];
  readonly signatures: Set<string>;
  /** Of the findings that its cause was shown to explain. */
  readonly symptoms: Set<string>;
  readonly passed: Set<FailedSeed>;
  readonly explained: T | undefined;
}

/** Groups the failed runs, the largest group first. */
export async function causesOf<T extends {readonly failure: Diagnosis}>(
  runs: readonly FailedSeed[],
  {startOf, hasTime, explain}: Experiments<T>,
): Promise<FailureCause<T>[]> {
  const groups: Group<T>[] = [];
  const findings = new Map<FailedSeed, Finding>();
  for (const run of cheapestFirst(runs)) {
    const signature = signatureOf(run);
    const failed = hasTime() ? failedRunOf(run, startOf(run)) : undefined;
    if (failed !== undefined) findings.set(run, failed.finding);
    // An experiment that was made decides; without one, the signature does.
    const joined = failed && firstJoined(failed, groups);
    const known =
      joined?.group ??
      groups.find(
        (group) =>
          (failed === undefined || group.failure?.cure === undefined) &&
          group.signatures.has(signature) &&
          // The assertions of two cases can have one message, and two causes.
          (!isCasePath(run.scenario) || group.runs.some(({scenario}) => scenario === run.scenario)),
      );
    if (known !== undefined) {
      add(run, known, joined?.passes === true);
      continue;
    }
    const explained = failed && (await explain?.(failed, run));
    const failure =
      explained?.failure ?? (await (failed === undefined ? caseFailure(run, hasTime) : findFailure(failed, hasTime)));
    const slug = slugOf(failure);
    const same = groups.find(
      (group) => slugOf(group.failure) === slug && (slug !== undefined || group.signatures.has(signature)),
    );
    if (same !== undefined) add(run, same, false);
    else {
      const passes = failed !== undefined && failure?.cure !== undefined && passesWithout(failed, failure);
      const symptoms = new Set([symptomOf(failed?.finding ?? run)]);
      const passed = new Set(passes ? [run] : []);
      groups.push({failure, runs: [run], signatures: new Set([signature]), symptoms, passed, explained});
    }
  }
  return groups
    .map((group) => {
      const [first, ...others] = group.runs as [FailedSeed, ...FailedSeed[]];
      return {...group, findings, runs: [first, ...others.toSorted((a, b) => a.seed - b.seed)]};
    })
    .toSorted((a, b) => b.runs.length - a.runs.length);
}

/** One run of each signature, and then the others. Short runs come first: their causes cost little to find, and little to check in long runs. */
function cheapestFirst(runs: readonly FailedSeed[]): FailedSeed[] {
  const violations = runs.filter(({verdict}) => verdict === 'violation');
  const sorted = violations.toSorted((a, b) => (a.eventCount ?? 0) - (b.eventCount ?? 0));
  const firsts = [...groupBy(sorted, signatureOf).values()].flatMap((same) => same.slice(0, 1));
  return [...new Set([...firsts, ...sorted])];
}

const passesWithout = ({plan, seed}: FailedRun, failure: Diagnosis): boolean =>
  mainFinding(findingsOf(plan, {seed, ...without(failure)})) === undefined;

/**
 * The group whose cause the run has, and whether the run passes without that cause. Passing alone is no proof if the run failed in another way than the
 * others: the fix may have moved its random draws.
 */
function firstJoined<T>(run: FailedRun, groups: readonly Group<T>[]) {
  const symptom = symptomOf(run.finding);
  const alike = groups.filter(({symptoms}) => symptoms.has(symptom));
  for (const group of new Set([...alike, ...groups])) {
    const {failure, symptoms} = group;
    if (failure?.cure === undefined) continue;
    const passes = passesWithout(run, failure);
    const isOnlyOne = alike.length === 1 && symptoms.has(symptom);
    if (!(isOnlyOne ? isExplainedBy(run, failure) || isEnoughFor(run, failure) : hasSameCause(run, failure))) continue;
    symptoms.add(symptom);
    return {group, passes};
  }
  return undefined;
}

function add(run: FailedSeed, group: Group<unknown>, passes: boolean): void {
  group.runs.push(run);
  group.signatures.add(signatureOf(run));
  if (passes) group.passed.add(run);
}

/** The run, from its file or made again; undefined: it does not run in the simulation, or it does not fail a second time. */
export function failedRunOf(
  {scenario, seed, saved}: Pick<FailedSeed, 'scenario' | 'seed'> & Partial<Pick<FailedSeed, 'saved'>>,
  {plant, overrides}: RunsStarted,
): FailedRun | undefined {
  if (isCasePath(scenario) || binariesIn(overrides) !== undefined) return undefined;
  const plan = planOf(scenario, {seed, overrides});
  const path = saved?.record;
  if (path !== undefined && existsSync(path)) return failedRunIn(decodeRunRecord(readText(path), path), plan);
  return failedRunIn(runPlan(plan, {seed, plant, overrides}).record, plan);
}

/** What lists call the cause, the same in every campaign: the known bug, the defect, or what failed and how. */
export function titleOf({failure, runs}: Pick<FailureCause, 'failure' | 'runs'>): string {
  const cure = failure?.cure;
  if (cure?.kind === 'no-defect') return `deliberate defect ${failure?.plant}`;
  if (cure?.kind === 'fixes') return cure.ids.map((id) => `known bug ${id}: ${KNOWN_BUGS.get(id)?.title}`).join('; ');
  if (cure?.kind === 'later-release')
    return `fixed in ${cure.release}${cure.change === undefined ? '' : ` by ${cure.change}`}`;
  const [first] = runs;
  if (first === undefined) return '';
  // Two new failures with one title are two causes. The name is in users' JSON and JUnit files, so it keeps its form.
  return `${guaranteeOf(first).title} (${oldSignatureOf(first).slice(0, NAME_LENGTH_MAX)})`;
}

const NAME_LENGTH_MAX = 120;

/** The same name for the same cause in every campaign, for folders: '14370', 'ack-before-fsync'; undefined: a new cause. */
export function slugOf(failure: Diagnosis | undefined): string | undefined {
  const cure = failure?.cure;
  if (cure === undefined) return undefined;
  if (cure.kind === 'later-release') return cure.change ?? `fixed-in-${cure.release}`;
  return cure.kind === 'no-defect' ? failure?.plant : cure.ids.join('-');
}
