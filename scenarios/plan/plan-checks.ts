// scenarios/plan/plan-checks.ts: what a schema cannot see: settings that do not go together. Each check reads some sections of a plan and runs if
// those are correct, so that all mistakes of a plan are reported at once.

import {InputError} from '../../base/input-error.ts';
import {requestProblems} from '../../cluster/clients/requests/request-problems.ts';
import {tlsProblems} from '../../cluster/clients/tls/tls-problems.ts';
import {faultProblems} from '../../cluster/control/faults/fault-problems.ts';
import {experimentProblems} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {Problem} from '../../cluster/setup/problems.ts';
import type {StepKind} from '../../cluster/setup/steps/steps.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {FlagOutcome, Flags} from '../../server-core/server/qualify-flags.ts';
import {isInScope, qualifyFlags, scopesOf} from '../../server-core/server/qualify-flags.ts';
import {auditProblems} from '../audits.ts';
import {checkPast} from '../operations/histories.ts';
import {stepProblems} from '../operations/step-problems.ts';
import {impossibleSettings} from './feasibility.ts';
import type {Plan} from './plan-schema.ts';
import {initialNames, releasesOf} from './plan-schema.ts';
import {sizeProblems} from './plan-size.ts';

/** How the name of a history starts that names an older release. */
const CAME_FROM = 'came-from:';

/** In a plan with discovery no fault starts before: the discovery service must run. Microseconds. */
export const REGISTRY_READY_US = 1_000_000;

/** Settings of a plan that do not go together. Sections with mistakes of their own are absent. */
export function settingProblems(plan: Partial<Plan>): Problem[] {
  const {cluster, steps, faults, history} = plan;
  if (cluster === undefined) return [];
  const problems: Problem[] = [];
  if (history !== undefined) problems.push(...historyProblems({history, cluster}));
  if (faults !== undefined) problems.push(...faultProblems(faults), ...bootstrapProblems({cluster, faults, steps}));
  if (plan.requests !== undefined) problems.push(...requestProblems(plan.requests));
  if (plan.experiments !== undefined) problems.push(...experimentProblems(plan.experiments));
  if (steps !== undefined) {
    problems.push(...flagProblems({cluster, steps}));
    const ofSteps = stepProblems(initialNames({cluster}), steps);
    problems.push(...ofSteps.map(({index, message}) => ({at: `steps.${index}`, message})));
    problems.push(...v2Problems({...plan, cluster, steps}));
    if (plan.tls !== undefined)
      problems.push(...tlsProblems(plan.tls, releasesOf({cluster, steps}), {...cluster.flags, ...cluster.binaryFlags}));
  }
  return problems;
}

/** Steps that use the v3 API, or what only releases with it have. */
const V3_STEPS: readonly StepKind[] = [
  'promote',
  'update-peer-url',
  'defragment',
  'compact',
  'downgrade',
  'wait-downgrade-ready',
  'snapshot-save',
  'snapshot-restore',
  'spend-revisions',
  'damage-value',
  'wait-corrupt-alarm',
  'raise-alarm',
  'disarm-alarms',
  'read-history',
  'send',
];

/** A cluster that begins with 2.x has only the v2 API for a part of the run, or all of it. */
function v2Problems({
  cluster,
  steps,
  traffic,
  requests = [],
}: Partial<Plan> & Pick<Plan, 'cluster' | 'steps'>): Problem[] {
  const old = releasesOf({cluster, steps}).find(isV2Only);
  if (old === undefined) return [];
  const problems = steps.flatMap(({kind}, index): Problem[] =>
    V3_STEPS.includes(kind) ? [{at: `steps.${index}`, message: `${kind}: not in a plan with etcd ${old}`}] : [],
  );
  if (requests.length > 0) problems.push({at: 'requests', message: `etcd ${old} has only the v2 API; remove them`});
  if (traffic === undefined) return problems;
  const {watcherCount, leaseHolderCount, workloads} = traffic;
  const {v2Users = 0, ...others} = workloads;
  const isOfV2 = watcherCount + leaseHolderCount + Object.keys(others).length === 0;
  const isTested = v2Users > 0 || releasesOf({cluster, steps}).some((release) => !isV2Only(release));
  if (isOfV2 && isTested) return problems;
  const message =
    `etcd ${old} has only the v2 API; set watcherCount and leaseHolderCount to 0, and workloads to {"v2Users": 2}, ` +
    'or run the scenario upgrade-from-2';
  return [...problems, {at: 'traffic', message}];
}

/** As settingProblems(), for a plan that was not run before: it must fit into memory, and its cluster must be able to make progress. */
export function newPlanProblems(plan: Partial<Plan>): Problem[] {
  const problems = settingProblems(plan);
  if (!isComplete(plan)) return problems;
  problems.push(...sizeProblems(plan));
  // Whether a cluster can make progress is a question about settings that are right otherwise.
  if (problems.length === 0) problems.push(...impossibleSettings(plan, releasesOf(plan)), ...auditProblems(plan));
  return problems;
}

const SECTIONS = ['cluster', 'world', 'traffic', 'faults', 'steps', 'safetyUs', 'livenessUs'] as const;

const isComplete = (plan: Partial<Plan>): plan is Plan => SECTIONS.every((name) => plan[name] !== undefined);

/** A history without a name, or one that ended with another release than the initial members run. */
function historyProblems({history, cluster}: Pick<Plan, 'history' | 'cluster'>): Problem[] {
  if (history === `${CAME_FROM}${cluster.release}`) return [];
  if (history.startsWith(CAME_FROM)) {
    return [{at: 'history', message: `${history}, but the initial members run ${cluster.release}`}];
  }
  return messagesOf('history', () => checkPast(history, cluster.release, history));
}

/**
 * Flags that are not simulated for a release that members run, that match no member, or that keep the initial members from starting.
 * Later releases may reject them: their members exit then.
 */
function flagProblems(plan: Pick<Plan, 'cluster' | 'steps'>): Problem[] {
  const {cluster} = plan;
  const at = 'cluster.flags';
  const releases = releasesOf(plan);
  const problems: Problem[] = [];
  const isProxy = Object.entries(cluster.flags).some(([key, mode]) => /(^|:)proxy$/.test(key) && mode !== 'off');
  if (isProxy)
    problems.push({at, message: 'with --proxy, every process is a proxy and none is a member; cases can start one'});
  for (const scope of scopesOf(cluster.flags)) {
    if (releases.some((release) => isInScope(release, scope))) continue;
    problems.push({at, message: `no member runs ${scope}; they run ${releases.join(', ')}`});
  }
  for (const release of releases) {
    const together = flagsProblem(release, cluster.flags, cluster.release);
    if (together.length === 0) continue;
    // The flags of one command line are read until the first mistake; one flag at a time shows the others as well.
    const single = Object.entries(cluster.flags).flatMap(([name, value]) =>
      flagsProblem(release, {[name]: value}, cluster.release),
    );
    problems.push(...(single.length > 0 ? single : together));
  }
  return distinct(problems);
}

function flagsProblem(release: string, flags: Flags, initialRelease: string): Problem[] {
  const at = 'cluster.flags';
  let outcome: FlagOutcome | undefined;
  const problems = messagesOf(at, () => {
    outcome = qualifyFlags(release, flags);
  });
  if (outcome?.kind !== 'refused' || release !== initialRelease) return problems;
  return [{at, message: `etcd ${release} does not start: ${outcome.message}`}];
}

/** Discovery needs a moment without faults. */
function bootstrapProblems({
  cluster,
  faults,
  steps = [],
}: Pick<Plan, 'cluster' | 'faults'> & {steps: Plan['steps'] | undefined}): Problem[] {
  if (cluster.bootstrap === 'static') return [];
  const at = 'cluster.bootstrap';
  const problems: Problem[] = [];
  if (faults.some(({atUs}) => atUs < REGISTRY_READY_US)) {
    problems.push({at, message: `with discovery, faults must not start before ${REGISTRY_READY_US} us`});
  }
  if (cluster.bootstrap !== 'discovery-with-proxy') return problems;
  if (!hasFlagNamed(cluster.release, 'proxy'))
    problems.push({at, message: `etcd ${cluster.release} has no proxy; use a release from 2.0 to 3.5`});
  // A proxy repeats a request at another member, so a write could take effect twice. etcd: reverseProxy.ServeHTTP.
  if (faults.length + steps.length > 0)
    problems.push({at, message: 'a plan with a proxy must have no faults and no steps'});
  return problems;
}

/** The message of an InputError as a problem at that place. */
function messagesOf(at: string, check: () => void): Problem[] {
  try {
    check();
    return [];
  } catch (error) {
    if (error instanceof InputError) return [{at, message: error.message}];
    throw error;
  }
}

const distinct = (problems: readonly Problem[]): Problem[] =>
  problems.filter(({at, message}, index) => {
    const first = problems.findIndex((other) => other.at === at && other.message === message);
    return first === index;
  });
