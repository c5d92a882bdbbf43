// explain/cause/public-bug.ts: which known bug the failure of a binary is. No experiment can switch a bug off in a binary,
// so the bug's own plan is run on it.
// Guarantee: a failure gets the number of a bug only if that plan fails on the same binary in the same way.
// If other bugs have that symptom too, the failure must also need the triggers of this one.

import {readText} from '../../base/host/files.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {parseJson} from '../../base/parse-json.ts';
import {onBuilds, virtualEngineOf} from '../../history/engine.ts';
import {exactSymptomOf, type Identity} from '../../history/findings/same-failure.ts';
import type {Build, PlanOverride} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {shippedPlanFile} from '../../library/file/named-case.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {missingIntermediary} from '../../scenarios/plan/setup-problem.ts';
import {planForBuilds} from '../fix/other-build.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {failedRunIn} from './failure.ts';
import {needsTriggers, type Trigger} from './triggers.ts';

/** The ids of the bugs that can name a failure of this rule. Every binary has the open ones, so of two with one symptom they come last. */
export const publicBugsWith = ({rule}: Pick<Identity, 'rule'>): string[] =>
  [...KNOWN_BUGS]
    .filter(([, {onBinaries}]) => onBinaries?.rule === rule && onBinaries.triggers?.length !== 0)
    .sort(([, a], [, b]) => Number(a.isOpen === true) - Number(b.isOpen === true))
    .map(([id]) => id);

/** Of the findings of a bug's own plan, is this the one that the bug causes? */
export function showsPublicBug(id: string, finding: Identity): boolean {
  const {rule, says = ''} = KNOWN_BUGS.get(id)?.onBinaries ?? {};
  return finding.rule === rule && exactSymptomOf(finding).includes(says);
}

/** By bug and build. A cause is asked about for its entry, its first page and its explanation. */
const remembered = new Map<string, readonly string[]>();
/** The same by bug and failed run. */
const triggered = new Map<string, boolean>();

/** Of a bug that has one for binaries. */
export function publicPlanOf(id: string): Plan {
  const path = shippedPlanFile(KNOWN_BUGS.get(id)?.onBinaries?.plan ?? '');
  return parseRecordedPlan(Object(parseJson(readText(path), path)), path);
}

/** How the plan of the bug fails on the build. Empty: it passes, or the build lacks its client or proxy. */
export function symptomsOfPlan(id: string, release: string, build: Build): readonly string[] {
  const {seedCount = 1} = KNOWN_BUGS.get(id)?.onBinaries ?? {};
  const shipped = publicPlanOf(id);
  const builds = {[release]: build};
  const plan = planForBuilds(shipped, new Map([[shipped.cluster.release, release]]), builds);
  const engine = onBuilds(builds);
  if (missingIntermediary(plan, engine) !== undefined) return [];
  for (let seed = 1; seed <= seedCount; seed++) {
    const {findings, warnings = []} = runExperiment({plan, engine, seed}).record;
    const own = [...findings, ...warnings].filter((one) => showsPublicBug(id, one));
    if (own.length > 0) return own.map(exactSymptomOf);
  }
  return [];
}

export interface FailedOn {
  readonly releases: readonly string[];
  readonly overrides?: readonly PlanOverride[] | undefined;
}

const triggersOfBug = (id: string): readonly Trigger[] | undefined => KNOWN_BUGS.get(id)?.onBinaries?.triggers;

/** Can only the record of the run say which bug this failure is? */
export const needsRecord = (finding: Identity): boolean =>
  publicBugsWith(finding).some((id) => triggersOfBug(id) !== undefined && showsPublicBug(id, finding));

function hasTriggersOf(id: string, record: RunRecord | undefined): boolean {
  const triggers = triggersOfBug(id);
  if (triggers === undefined) return true;
  if (record === undefined || isCasePlan(record.plan)) return false;
  const run = failedRunIn(record, parseRecordedPlan(record.plan, 'the record'));
  if (run === undefined) return false;
  const key = fingerprintOf([id, record.digest, record.plan, exactSymptomOf(run.finding)]);
  return triggered.getOrInsertComputed(key, () => needsTriggers(run, triggers));
}

/** `finding`: with the program that is to blame. Undefined: no plan fails like it, or the run has no binaries. */
export function publicBugOf(
  finding: Identity,
  {releases, overrides = []}: FailedOn,
  record?: RunRecord,
): string | undefined {
  const engine = virtualEngineOf({overrides});
  if (engine.program === 'model') return undefined;
  const builds = Object.entries(engine.binaries).filter(([release]) => releases.includes(release));
  const fails = (id: string, release: string, build: Build): boolean => {
    const key = JSON.stringify([id, build]);
    const symptoms = remembered.getOrInsertComputed(key, () => symptomsOfPlan(id, release, build));
    return symptoms.includes(exactSymptomOf(finding));
  };
  // Nothing says which build of an upgrade has failed, and a bug of the old one must not excuse the new one.
  return publicBugsWith(finding).find(
    (id) =>
      showsPublicBug(id, finding) &&
      builds.length > 0 &&
      builds.every(([release, build]) => fails(id, release, build)) &&
      hasTriggersOf(id, record),
  );
}
