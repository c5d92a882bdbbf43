// upgrade/walk.ts: one upgrade of one cluster, and the first thing that goes wrong. Its steps are those of cases, so they also run on
// real servers.

import {must} from '../base/assert.ts';
import type {MemberData} from '../cluster/simulated/simulated-options.ts';
import {isExit, signatureOf} from '../history/findings/same-failure.ts';
import type {Flags} from '../library/api/member.ts';
import {outcomeOf} from '../library/case/outcome.ts';
import {runCase} from '../library/case/simulate.ts';
import type {UserFlags} from './flags.ts';
import {flagsOnRoute} from './flags.ts';
import type {Way} from './operator.ts';
import {Operator} from './operator.ts';
import type {Setting} from './setting.ts';

/** A release on the way, and what is done on it before the next one. */
export interface Stage {
  readonly release: string;
  /** Restart every member once more. */
  readonly again?: boolean;
  /** Start every member once so that it takes a snapshot soon, and write enough for that. */
  readonly snapshot?: boolean;
  /** Remove all keys of the v2 API, and take snapshots, so that the log has no request of that API either. */
  readonly emptiesV2?: boolean;
  /** Write the peer URLs of all members again. */
  readonly urls?: boolean;
}

/** The index of the release that the members run now. */
export const currentStage = (route: readonly Stage[], now: string | undefined): number =>
  Math.max(
    0,
    route.findIndex(({release}) => release === now),
  );

/** The stages that are still to come, and the current one in front. */
export const stagesFrom = (route: readonly Stage[], now: string | undefined): readonly Stage[] =>
  route.slice(currentStage(route, now));

export interface Walk {
  /** The first stage is what the cluster was created with. */
  readonly route: readonly Stage[];
  readonly setting: Setting;
  readonly by: Way;
  /** The release that the members run now; those before it are their past. Default: the first one. */
  readonly now?: string;
  /** The user's flags. Each release gets what has the same meaning there. */
  readonly flags: UserFlags;
  /** The operator does not change the flags. */
  readonly keepsFlags?: boolean;
  /** The members start on these data directories instead of new ones. */
  readonly data?: readonly MemberData[];
  /** Receives each step, as text. With large data, one takes many seconds. */
  readonly onStep?: (text: string) => void;
}

/** The first thing that a user notices. */
export interface Failure {
  /** The index of the stage to which the members were going. */
  readonly stage: number;
  /** How many members had its release already. */
  readonly done: number;
  /** If a member exited: its release and the last line of its log. */
  readonly exit?: {readonly release: string; readonly message: string};
  readonly message: string;
  /** Of the finding, if no member exited. */
  readonly signature?: string;
  /** A check has no result, or the step does not exist in this world: it says nothing about etcd. */
  readonly isUndecided?: true;
}

/**
 * With these flags a few writes are enough for a snapshot, as in a cluster that was used for long. Real servers have the second one under different
 * names, and only from 3.5.14 on. Without it, new members get log entries instead of a snapshot.
 */
const SNAPSHOTS: Flags = {'snapshot-count': 20};
const FEW_ENTRIES: Flags = {...SNAPSHOTS, 'experimental-snapshot-catchup-entries': 5};

export interface WalkOptions {
  readonly seed?: number;
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[];
  /** Real binaries by release. */
  readonly etcd?: Readonly<Record<string, string>>;
}

/** Runs the upgrade. Undefined: nothing went wrong. Throws an Error if etcdsim itself failed. */
export async function failureOf(
  {route, now, setting, by, flags, keepsFlags = false, data = [], onStep}: Walk,
  options: WalkOptions = {},
): Promise<Failure | undefined> {
  const position = {stage: 0, done: 0};
  const current = currentStage(route, now);
  const [first] = route;
  const cluster = {
    members: data.length || Number(setting.members),
    release: must(first, 'a route has a stage').release,
    flags: {
      ...(setting.writes === 'few' ? {} : options.etcd === undefined ? FEW_ENTRIES : SNAPSHOTS),
      ...flagsOnRoute(
        route.map(({release}) => release),
        flags,
        keepsFlags,
      ),
    },
    ...(data.length === 0 ? {} : {data}),
    ...options,
  };
  const run = await runCase(cluster, async (context) => {
    const operator = new Operator(context.cluster, setting);
    const {length} = context.cluster.members;
    onStep?.(`all members run ${cluster.release}`);
    await operator.makePast();
    for (const [stage, {release, again, snapshot, emptiesV2, urls}] of route.entries()) {
      Object.assign(position, {stage, done: 0});
      const onDone = (): void => {
        position.done++;
        onStep?.(`${position.done} of ${length} members run ${release}`);
      };
      if (stage > 0) await operator.moveTo(release, {by, isPast: stage <= current, onDone});
      if (again === true) await operator.restartAll();
      if (emptiesV2 === true) await operator.emptyV2();
      if (snapshot === true || emptiesV2 === true) await operator.takeSnapshots();
      if (urls === true) await operator.repeatUrls();
    }
    // The next restart reads what the upgrade has left on the disks.
    await operator.restartAll();
    await operator.changeMembers();
  });
  const {verdict, findings} = outcomeOf(run, {});
  if (verdict === 'ok') return undefined;
  if (position.stage > 0 && position.stage <= current) {
    const message = `no simulated cluster comes to ${route[current]?.release} on the way of --was, so the next upgrade was not tried`;
    return {...position, message, isUndecided: true};
  }
  const finding = must(
    findings.find(({kind}) => kind === verdict),
    'a failed run has a finding',
  );
  if (verdict === 'error') throw new Error(`${finding.check}: ${finding.message}`);
  if (verdict === 'unknown') return {...position, message: finding.message, isUndecided: true};
  const {message, release = cluster.release, error = ''} = finding;
  return isExit(finding) ? {...position, message, exit: {release, message: error}} : {...position, message, signature: signatureOf(finding)};
}
