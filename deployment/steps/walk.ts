// deployment/steps/walk.ts: one upgrade of one cluster, and the first thing that goes wrong. Its steps are those of cases, so they also run on
// real servers.

import {must} from '../../base/assert.ts';
import {bytesOf, type FileData} from '../../base/env/file-image.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {ownCondition} from '../../explain/cause/own-condition.ts';
import {finding} from '../../history/findings/finding.ts';
import type {RuleName} from '../../history/findings/rules.ts';
import {identityOf} from '../../history/findings/same-failure.ts';
import type {LeftOutName} from '../../history/left-out.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import {outcomeOf} from '../../library/run/outcome.ts';
import type {CaseRun, ClusterOptions, Context} from '../../library/run/simulate.ts';
import {runCase} from '../../library/run/simulate.ts';
import {isFailureInMember, UnsimulatedData} from '../files/unsimulated-data.ts';
import {Clients} from './clients.ts';
import {Executor} from './execute.ts';
import type {WalkFailure} from './failure.ts';
import {UpgradeFailed, walkFailureOf} from './failure.ts';
import {flagsOnRoute} from './flags.ts';
import type {DataSetting} from './on-data.ts';
import {OnData} from './on-data.ts';
import {makePast, snapshotFlags, userFlagsIn} from './past.ts';
import {HEALTH_PATH, Probes} from './probes.ts';
import type {Stage} from './route.ts';
import {currentStage, modelFor} from './route.ts';
import type {StepOptions} from './steps.ts';
import {pastStepsOf, stepsOf} from './steps.ts';
import {Trial} from './trial.ts';

export interface Walk extends StepOptions {
  /** The first stage is what the cluster was created with. */
  readonly route: readonly Stage[];
  /** No input shows that the cluster ran the releases before `now`. */
  readonly isPastAssumed?: boolean;
  readonly setting: DataSetting;
  /** The paths that the probes of the user's files request. */
  readonly probes?: readonly string[];
  /** The members start on these data directories instead of new ones. */
  readonly data?: readonly MemberData[];
  /** For a restore with `data`, whose directories are then empty. Without `data`, the generated cluster saves one. */
  readonly backup?: FileData;
  /** Receives each step, as text. With large data, one takes many seconds. */
  readonly onStep?: (text: string) => void;
}

export interface WalkOptions extends Pick<ClusterOptions, 'site' | 'isBare'> {
  readonly seed?: number;
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[];
  /** The members are real binaries in the virtual world. */
  readonly binaries?: Pick<ClusterOptions, 'binary' | 'date' | 'deployment'>;
  /** Called after each section of the plan. What it throws is a failure of the upgrade. */
  readonly afterSection?: (cluster: Cluster) => Promise<void>;
  /** Do the members keep rejecting each other's certificates? Waiting for a timeout would cost minutes of handshakes. */
  readonly rejectsPeers?: () => boolean;
  /** Real binaries by release, in real time. */
  readonly etcd?: Readonly<Record<string, string>>;
}

/** A list can lack the name and client URLs of a member until that one starts again. Only the examination shows whether they return. */
const UNTIL_RESTART: readonly RuleName[] = ['attributes-missing', 'stored-attributes-missing'];

/** How an upgrade ended. */
export interface WalkResult {
  readonly failure: WalkFailure | undefined;
  /** What its checks do not cover. */
  readonly leftOut: readonly LeftOutName[];
}

/** The release that has saved the user's backup never runs, so it needs no binary. */
export const stagesRun = ({route, by, data}: Omit<Walk, 'setting'>): readonly Stage[] =>
  by === 'restoring' && data !== undefined ? route.slice(1) : route;

const backupOf = async ({data, backup}: Walk, cluster: Cluster): Promise<number> =>
  data === undefined
    ? (await cluster.members[0].snapshot()).id
    : cluster.driver.addSnapshot(bytesOf(must(backup, 'a restore of data has a backup')));

const LOOK_EVERY = '250ms';

/** On binaries, it is expensive to let a broken cluster try to recover, and the first failure decides anyway. */
async function endedEarly(
  context: Context,
  steps: (context: Context) => Promise<void>,
  rejectsPeers = () => false,
): Promise<void> {
  const {cluster} = context;
  let isOver = false;
  const watch = async (): Promise<void> => {
    while (!isOver && !rejectsPeers()) await cluster.sleep(LOOK_EVERY);
    if (!isOver) throw new UpgradeFailed(finding('peers-rejected', {}));
  };
  try {
    await Promise.race([steps(context), watch()]);
  } catch (error) {
    for (const member of cluster.members.filter(({isRunning}) => isRunning)) await member.kill();
    throw error;
  } finally {
    isOver = true;
  }
}

/** As failureOf(), with what its checks omit. */
export async function resultOf(walk: Walk, options: WalkOptions): Promise<WalkResult> {
  const leftOut: LeftOutName[] = [];
  const failure = await failureOf(walk, options, (run) => leftOut.push(...run.leftOut.map(({name}) => name)));
  // The operator judges the responses to its own requests for directories.
  return {failure, leftOut: leftOut.filter((name) => name !== 'v2-directories')};
}

/** Runs the upgrade. Undefined: nothing went wrong. Throws UnsimulatedData, or another Error if etcdsim itself failed. */
export async function failureOf(
  walk: Walk,
  {binaries, afterSection, rejectsPeers, ...options}: WalkOptions = {},
  onRun?: (run: CaseRun) => void,
): Promise<WalkFailure | undefined> {
  const {route, now, setting, keepsFlags = false, data = [], onStep} = walk;
  const flags = userFlagsIn(setting, walk.flags);
  const position = {stage: 0, done: 0};
  const current = currentStage(route, now);
  const [first] = stagesRun(walk);
  const cluster = {
    ...(binaries ?? (options.etcd === undefined && {engine: modelFor(route)})),
    members: data.length || Number(setting.members),
    release: must(first, 'a route has a stage').release,
    flags: {
      ...flagsOnRoute(
        route.map(({release}) => release),
        flags,
        keepsFlags,
      ),
      ...snapshotFlags(setting, route, (options.etcd ?? binaries) !== undefined),
    },
    ...(data.length === 0 ? {} : {data}),
    ...options,
  };
  let isInPast = current > 0;
  const steps = async (context: Context): Promise<void> => {
    const clients = new Clients(context.cluster, setting.use);
    const executor = new Executor(context.cluster, clients, flags);
    executor.firstMember = setting.firstMember;
    const onData = data.length === 0 ? undefined : new OnData(executor, clients, data, setting);
    const trial = new Trial(executor, clients, setting, onData?.life === 'as-it-is');
    const {length} = context.cluster.members;
    if (onData === undefined) await makePast(context.cluster, clients, setting);
    else if (walk.by !== 'restoring') await onData.begin();
    if (context.cluster.members[0].isRunning) onStep?.(`all members run ${cluster.release}`);
    const paths = [...(setting.hasNoHealthChecks === true ? [] : [HEALTH_PATH]), ...(walk.probes ?? [])];
    for (const section of [...pastStepsOf(route, walk), ...stepsOf(route, walk)]) {
      const {stage, release} = section;
      // Whether they have run before the upgrade is part of the setting.
      if (section.purpose === 'before') executor.probes = new Probes(context.cluster, paths);
      if (section.purpose === 'restore') {
        position.stage = stage;
        await executor.restore(section, await backupOf(walk, context.cluster));
        await afterSection?.(context.cluster);
        continue;
      }
      if (section.purpose !== 'move') {
        await executor.execute(section.steps);
        isInPast = false;
        await afterSection?.(context.cluster);
        continue;
      }
      Object.assign(position, {stage, done: 0});
      await trial.move(section, stage <= current, () => {
        position.done++;
        onStep?.(`${position.done} of ${length} members run ${release}`);
      });
      await onData?.checkV2Keys(route.slice(0, stage));
      await afterSection?.(context.cluster);
    }
    if (setting.skipsExamination !== true) await trial.examine();
  };
  const run = await runCase(
    cluster,
    binaries === undefined ? steps : (context) => endedEarly(context, steps, rejectsPeers),
  );
  onRun?.(run);
  const findings = run.findings.filter(({rule}) => setting.skipsExamination !== true || !UNTIL_RESTART.includes(rule));
  const outcome = outcomeOf({...run, findings}, {});
  if (outcome.verdict === 'ok') return undefined;
  if (outcome.verdict !== 'error' && isInPast && (position.stage > 0 || walk.isPastAssumed === true)) {
    const unreached = finding('past-not-reached', {release: route[current]?.release});
    return {...position, ...identityOf(unreached), isUndecided: true};
  }
  const own = outcome.findings.find(({kind}) => kind === 'error');
  if (own !== undefined && isFailureInMember(own) && data.length > 0 && (binaries ?? options.etcd) === undefined) {
    // This throws if the model also fails on a cluster of our own.
    const {data: _data, backup: _backup, onStep: _onStep, ...withoutData} = walk;
    await failureOf(withoutData, options);
    throw new UnsimulatedData(own);
  }
  const failure = walkFailureOf(outcome, run.failure, position);
  // What a step has thrown has its rule only in the failure.
  const all = outcome.findings.map((one) => (one.rule === 'case-failed' ? {...one, rule: failure.rule} : one));
  const acted = [...new Set(run.acts.map(({change}) => change))].filter((id) =>
    all.some((one) => ownCondition(id, one, run.acts, run.evidence).kind !== 'absent'),
  );
  return acted.length === 0 ? failure : {...failure, acted};
}
